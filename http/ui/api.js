// Requests to the public HTTP API of the agent that served this page. Each one
// names the datacenter that is shown and carries the user's token.

import { parse_json } from './format.js';

// Longer than the servers take to give up on a write.
const WRITE_MS = 60_000;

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

// A failure that this page has found itself. Its message is meant for the user.
export class Mistake extends Error {}

export const is_missing = error => error instanceof Refusal && error.status === 404;
export const is_unavailable = error => error instanceof Refusal && error.status === 501;

// An error may quote a name that a user has chosen, so these match only at its start.
const cause_of = error => error.message.replace(/^(rpc error making call: )+/, '');
export const is_denial = error => cause_of(error).startsWith('Permission denied');
export const is_token_not_found = error =>
  /^(ACL system must be bootstrapped[^:]*: )?ACL not found/.test(cause_of(error));

// The API words these errors as Go does, because programs match on them.
const in_plain_words = text => text
  .replace(/^(Bad request: )?(\w+ decoding failed: )?/, '')
  .replace(/strconv\.Parse\w+: parsing "(.*?)": value out of range/, '“$1” is too large.')
  .replace(/strconv\.Parse\w+: parsing "(.*?)": invalid syntax/, '“$1” is not a valid number.')
  .replace(/time: (?:unknown unit .*? in|missing unit in|invalid) duration "?([^"\s]*)"?/,
    '“$1” is not a duration. Use the units h, m, s and ms, as in 36h or 1h30m.');

// Explains an error to a person: a title, and the agent's own words.
export function explain(error) {
  if (error instanceof Mistake) return { title: 'Nothing was changed', text: error.message };
  const { title, text } = explain_response(error);
  return { title, text: [error.progress, text].filter(Boolean).join(' ') };
}

function explain_response(error) {
  // A reverse proxy reports an unreachable agent with an HTML page.
  if (!(error instanceof Refusal) || (error.status >= 502 && error.message.startsWith('<')))
    return { title: 'The agent cannot be reached', text: 'The agent or the network is down.'
      + (error.is_write
        ? ' The change may or may not have been applied; check before you repeat it.'
        : '') };
  const text = cause_of(error);
  if (/^No cluster leader/.test(text))
    return { title: 'The cluster has no leader',
             text: 'The servers have lost quorum, or an election is in progress.' };
  if (/^(No known Consul servers|no server can be reached)/.test(text))
    return { title: 'This agent cannot reach any server',
             text: 'Start the servers, or check the network and the agent’s retry_join.' };
  if (/^No path to datacenter/.test(text))
    return { title: 'No path to this datacenter',
             text: `This agent knows no server in “${error.datacenter}”.` };
  if (is_token_not_found(error))
    return { title: 'ACL token not found',
             text: `The token does not exist in “${error.datacenter}”, or it has expired. `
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
  return { title: error.is_write ? 'The change failed'
    : `The agent responded with status ${error.status}`, text: in_plain_words(text) };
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
  if (path.startsWith('/v1/kv') && !given.has('literal')
      && UNPRINTABLE.test(decodeURIComponent(path)))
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
  if (!answer.ok)
    throw Object.assign(new Refusal(answer.status, (await answer.text()).trim(), index),
      { datacenter: query?.dc || place.datacenter });
  if (raw) return { body: await answer.arrayBuffer(), index };
  const text = await answer.text();
  const is_truncated = answer.headers.has('X-Consul-Results-Truncated');
  return { body: text ? parse_json(text) : null, length: text.length, index, is_truncated,
           last_contact_ms: Number(answer.headers.get('X-Consul-LastContact')),
           history_bytes: Number(answer.headers.get('X-Praetor-History-Bytes')) };
}

// Like `request`, but a read starts again, without blocking, when the leader is
// lost or returns. `is_read` marks a read whose method is not GET.
export async function ask(path, options = {}) {
  const { method = 'GET', is_read = method === 'GET', query, signal } = options;
  if (!is_read)
    return request(path, { ...options, signal: AbortSignal.timeout(WRITE_MS) })
      .catch(error => Promise.reject(Object.assign(error, { is_write: true })));
  if (signal?.aborted) return request(path, options);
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
