// Requests to the public HTTP API of the agent that served this page. Each one
// names the datacenter that is shown and carries the user's token.

import { parse_json } from './format.js';

// Shortened if a reverse proxy gives up on blocking queries earlier.
let wait_ms = 300_000;
const WAIT_MIN_MS = 1_000;
// Time between two answers of a view at least, for storms of changes. A change
// that comes alone is shown at once.
const ANSWERS_APART_MS = 250;
const POLLS_APART_MS = 2_000;
const RETRY_FIRST_MS = 500;
const RETRY_LAST_MS = 10_000;
// Pause between requests for something that is missing and has no index to wait
// for.
const MISSING_APART_MS = 2_000;

// The web UI is served from the directory above this script.
export const root = new URL('..', import.meta.url).pathname;

// What a reverse proxy puts before the agent's paths, such as '/consul'.
const content_path = document.querySelector('meta[name=content-path]').content;
const path_prefix = root.endsWith(content_path) ? root.slice(0, -content_path.length) : '';

// Clusters below different prefixes of one host must not get each other's tokens.
export const TOKEN_KEY = 'token' + path_prefix;

// The datacenter that is shown, and the agent's own.
export const place = { datacenter: '', own: '', clock_ahead_ms: 0 };

// The name of this view among the clients that wait.
export const CLIENT = 'web-view';

// The name of the agent's node, if the datacenter that is shown is its own.
export const own_node = () =>
  place.datacenter === place.own ? place.agent?.Config?.NodeName : undefined;

// What the answers since a page was opened say of access control: the default
// policy, if it is on, and whether they leave out what the token may not read.
export const access = { policy: '', intention_policy: '', filtered: false };

// Whether a page may lack what exists. Answers without a token do not say
// whether something was left out.
export const is_partial = () => access.filtered || (access.policy === 'deny' && !token.get());

// A remembered token is shared by all tabs. A tab's own token takes precedence.
export const token = {
  get: () => sessionStorage.getItem(TOKEN_KEY) || localStorage.getItem(TOKEN_KEY) || '',
  is_for_tab: () => Boolean(sessionStorage.getItem(TOKEN_KEY)),
  set(text, is_remembered) {
    sessionStorage.removeItem(TOKEN_KEY);
    if (text) (is_remembered ? localStorage : sessionStorage).setItem(TOKEN_KEY, text);
    if (!text || (!is_remembered && localStorage.getItem(TOKEN_KEY) === text))
      localStorage.removeItem(TOKEN_KEY);
  },
};

// While the datacenter has no leader, all reads are stale reads. `last_contact`
// is when the server that answers them last heard from a leader.
export const quorum = {
  is_lost: false, last_contact: null, pending_reads: new Set(),
  set_lost(is_lost) {
    if (is_lost === quorum.is_lost) return;
    Object.assign(quorum, { is_lost, last_contact: null });
    for (const read of quorum.pending_reads) read.abort();
  },
};

export class Refusal extends Error {
  constructor(status, text, index) {
    super(text);
    this.status = status;
    this.index = index;
  }
}

export const is_missing = error => error instanceof Refusal && error.status === 404;
export const is_unavailable = error => error instanceof Refusal && error.status === 501;

// An error may quote a name that a user has chosen, so these match only at its start.
const cause_of = error => error.message.replace(/^(rpc error making call: )+/, '');
export const is_denial = error => cause_of(error).startsWith('Permission denied');
export const is_token_not_found = error =>
  /^(ACL system must be bootstrapped[^:]*: )?ACL not found/.test(cause_of(error));

// Explains an error to a person: a title, and the agent's own words.
export function explain(error) {
  // A reverse proxy reports an unreachable agent with an HTML page.
  if (!(error instanceof Refusal) || (error.status >= 502 && error.message.startsWith('<')))
    return { title: 'The agent cannot be reached',
             text: 'The agent or the network is down. This page retries automatically.' };
  const text = cause_of(error);
  if (/^No cluster leader/.test(text))
    return { title: 'The cluster has no leader',
             text: 'The servers have lost quorum, or an election is in progress.' };
  if (/^(No known Consul servers|no server can be reached)/.test(text))
    return { title: 'This agent cannot reach any server',
             text: 'Start the servers, or check the network and the agent’s retry_join.' };
  if (/^No path to datacenter/.test(text))
    return { title: 'No path to this datacenter',
             text: `This agent knows no server in “${place.datacenter}”.` };
  if (is_token_not_found(error))
    return { title: 'ACL token not found',
             text: `The token does not exist in “${place.datacenter}”, or it has expired. `
                 + 'Set another token at the top right.' };
  if (error.status === 403)
    return { title: 'Access denied',
             text:
               `${text.replace(/\.$/, '') || 'Permission denied'}. Set a token at the top right.` };
  if (error.status === 410)
    return { title: 'History not available', text: text.replace(/ Start again.*/, '') };
  if (error.status === 501) return { title: 'Not available', text };
  if (error.status === 404)
    return { title: 'Not found', text: text || 'The resource does not exist.' };
  return { title: `The agent responded with status ${error.status}`, text };
}

// Browsers drop the segments '.' and '..' even if their dots are escaped, so the
// slash before them is escaped instead. The agent would merge '//'.
export const escape_path = path => path.split('/').map(encodeURIComponent).join('/')
  .replace(/\/(?=\.\.?(\/|$))/g, '%2F').replaceAll('//', '/%2F');

// Makes a path from parts with any characters.
export const path_of = (...parts) => escape_path(['/v1', ...parts].join('/'));

const UNPRINTABLE = /[^\p{L}\p{M}\p{N}\p{P}\p{S} ]/u;

// Whether the name can be in the path of a page, and of a request.
export const fits_a_path = name => !UNPRINTABLE.test(name)
  && !/^\/|\/\/|(^|\/)\.\.?(\/|$)/.test(name);

function with_query(path, query) {
  const given = new URLSearchParams();
  if (place.datacenter !== place.own) given.set('dc', place.datacenter);
  for (const name in query) if (query[name] != null) given.set(name, query[name]);
  if (path.startsWith('/v1/kv') && UNPRINTABLE.test(decodeURIComponent(path)))
    given.set('literal', '');
  return given.size ? `${path}?${given}` : path;
}

// Returns { body, index }. With `raw` the body is bytes, not parsed JSON. `as` is
// a token other than the user's, or '' for none.
async function request(path, { query, method = 'GET', body, signal, raw, as }) {
  // Shows an agent behind a proxy that the request is not another site's.
  const headers = { 'X-Requested-With': 'praetor' };
  if (as ?? token.get()) headers['X-Consul-Token'] = as ?? token.get();
  const answer = await fetch(path_prefix + with_query(path, query),
    { method, body, headers, signal, cache: 'no-store', redirect: 'error' });
  const index = Number(answer.headers.get('X-Consul-Index')) || 0;
  place.clock_ahead_ms = Date.parse(answer.headers.get('Date')) - Date.now() || 0;
  access.policy = answer.headers.get('X-Consul-Default-ACL-Policy') || '';
  access.intention_policy =
    answer.headers.get('X-Praetor-Default-Intention-Policy') || access.intention_policy;
  access.filtered ||= answer.headers.get('X-Consul-Results-Filtered-By-ACLs') === 'true';
  if (!answer.ok) throw new Refusal(answer.status, (await answer.text()).trim(), index);
  if (raw) return { body: await answer.arrayBuffer(), index };
  const text = await answer.text();
  const is_truncated = answer.headers.has('X-Consul-Results-Truncated');
  const last_contact_ms = Number(answer.headers.get('X-Consul-LastContact'));
  return { body: text ? parse_json(text) : null, index, is_truncated, last_contact_ms };
}

// Like `request`, but a read starts again, without blocking, when the leader is
// lost or returns. `is_read` marks a read whose method is not GET.
export async function ask(path, options = {}) {
  const { method = 'GET', is_read = method === 'GET', query, signal } = options;
  if (!is_read || signal?.aborted) return request(path, options);
  const attempt = new AbortController();
  const abort = () => attempt.abort();
  signal?.addEventListener('abort', abort);
  quorum.pending_reads.add(attempt);
  try {
    return await request(path, { ...options, signal: attempt.signal,
                                 query: { ...query, ...quorum.is_lost && { stale: '' } } });
  } catch (error) {
    if (signal?.aborted || !attempt.signal.aborted) throw error;
  } finally {
    signal?.removeEventListener('abort', abort);
    quorum.pending_reads.delete(attempt);
  }
  return ask(path, { ...options, query: { ...query, index: null, wait: null } });
}

export const get = async (path, query, signal) => (await ask(path, { query, signal })).body;
export const send = async (method, path, query, body) =>
  (await ask(path, { query, body, method })).body;
export const put = (path, query, body) => send('PUT', path, query, body);

export const pause = (ms, signal) => new Promise(done => {
  if (signal?.aborted) return done();
  const end = () => {
    clearTimeout(timer);
    signal?.removeEventListener('abort', end);
    done();
  };
  const timer = setTimeout(end, ms);
  signal?.addEventListener('abort', end);
});

// Calls `read` repeatedly while the view is visible, for data that has no
// blocking query, and redraws unless it returns false. Returns a function that
// skips the current pause.
export function poll(view, interval_ms, read) {
  const { signal } = view;
  let wake;
  const refresh = () => wake?.abort();
  signal.addEventListener('abort', refresh);
  (async () => {
    for (await until_visible(signal); !signal.aborted; await until_visible(signal)) {
      wake = new AbortController();
      const result = await read().catch(error => { if (!signal.aborted) view.error = error; });
      if (result !== false) view.redraw();
      await pause(interval_ms, wake.signal);
    }
  })();
  return refresh;
}

const until_visible = signal => new Promise(done => {
  const look = () => {
    if (document.hidden && !signal.aborted) return;
    document.removeEventListener('visibilitychange', look);
    signal.removeEventListener('abort', look);
    done();
  };
  document.addEventListener('visibilitychange', look);
  signal.addEventListener('abort', look, { once: true });
  look();
});

// A signal that also aborts when the page is hidden.
function while_visible(signal) {
  const attempt = new AbortController();
  const look = () => (document.hidden || signal.aborted) && attempt.abort();
  document.addEventListener('visibilitychange', look);
  signal.addEventListener('abort', look);
  const release = () => {
    document.removeEventListener('visibilitychange', look);
    signal.removeEventListener('abort', look);
  };
  return [attempt.signal, release];
}

// Reads once. If it blocks, waits for an answer that is newer.
async function ask_newer(path, query, index, signal, blocks) {
  const waiting = index && blocks ? { index, wait: `${wait_ms}ms`, client: CLIENT } : {};
  if (typeof query === 'function') query = query(index);
  const started = performance.now();
  try {
    return await ask(path, { query: { ...query, ...waiting }, signal });
  } catch (error) {
    if (is_missing(error)) return { body: null, index: error.index };
    if (waiting.index && error.status === 504) {
      wait_ms = Math.max(WAIT_MIN_MS, Math.round((performance.now() - started) * 0.8));
      return ask_newer(path, query, index, signal, false);
    }
    throw error;
  }
}

// Follows a read until the signal aborts: one blocking query after the other,
// and none while the page is hidden. Missing data arrives as null. The query
// may be a function of the last index. With `polls`, and while there is no leader,
// the read is repeated instead, which leaves its connection free for others.
export async function follow(path, query, signal, { on_answer, on_error, on_state, polls }) {
  let index = 0, failures = 0, answered = 0;
  while (!signal.aborted) {
    if (document.hidden) on_state('paused');
    await until_visible(signal);
    const [awake, release] = while_visible(signal);
    try {
      const blocks = !polls && !quorum.is_lost;
      const apart_ms = blocks ? ANSWERS_APART_MS : POLLS_APART_MS;
      if (index) await pause(answered + apart_ms - performance.now(), awake);
      if (awake.aborted) continue;
      const got = await ask_newer(path, query, index, awake, blocks);
      answered = performance.now();
      failures = 0;
      on_state('live');
      if (!index || got.index !== index)
        await on_answer(got.body, got.index, awake, got.is_truncated);
      // An index that went back belongs to another history: start again.
      index = got.index < index ? 0 : got.index;
      if (!got.index) await pause(MISSING_APART_MS, awake);
    } catch (error) {
      if (awake.aborted) continue;
      index = 0;
      on_error(error);
      on_state('retrying');
      await pause(Math.min(RETRY_FIRST_MS * 2 ** failures++, RETRY_LAST_MS), awake);
    } finally {
      release();
    }
  }
}
