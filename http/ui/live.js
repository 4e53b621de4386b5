// Keeps a page current. Each read that a page repeats is one of its `sources`, which the frame
// uses to say whether the page is live, and since when it is not.

import { ask, CLIENT, is_missing, quorum } from './api.js';

// A blocking query also ends after this time, because some changes raise no index.
const WAIT_MS = 10_000;
const WAIT_MS_PER_BYTE = 0.01; // so that a large response is repeated less often
const WAIT_MIN_MS = 1_000;
// The least time between two answers, for storms of changes. A single change is shown at once.
const ANSWERS_APART_MS = 250;
export const POLL_MS = 2_000;
const PAUSE_PER_WORK = 4; // a slow read takes at most a fifth of the time
const RETRY_FIRST_MS = 500;
const RETRY_LAST_MS = 10_000;
const LATE_MS = 10_000;

let proxy_wait_ms = Infinity; // a reverse proxy may give up on blocking queries earlier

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

// A browser opens only six connections to an agent, for all of its pages together. So only the
// page that was used last holds blocking queries, and the others poll.
const other_pages = new BroadcastChannel('connections');
let was_used_last = false;
const may_block = () => was_used_last && !quorum.is_lost;

function take_connections() {
  if (!was_used_last) other_pages.postMessage('taken');
  was_used_last = true;
}

const attempts = new Set();

function on_visibility() {
  if (!document.hidden) return take_connections();
  for (const attempt of attempts) attempt.abort();
}

on_visibility();
document.addEventListener('visibilitychange', on_visibility);
for (const name of ['focus', 'pointerdown', 'keydown']) addEventListener(name, take_connections);
other_pages.addEventListener('message', () => {
  was_used_last = false;
  for (const attempt of attempts) if (attempt.blocks) attempt.abort();
});

const until_visible = signal => new Promise(done => {
  const look = () => {
    if (document.hidden && !signal.aborted) return;
    document.removeEventListener('visibilitychange', look);
    signal.removeEventListener('abort', look);
    done();
  };
  document.addEventListener('visibilitychange', look);
  signal.addEventListener('abort', look);
  look();
});

// Repeats `step(attempt, allow)` while the page is visible, until the signal aborts. The step
// returns the pause after it, and passes `allow` the time for which it may wait. Returns a function
// that ends the current pause.
function repeat(view, signal, step) {
  const { sources } = view;
  const source = { error: null, at: 0, is_late: false };
  let attempt, timer, wake = new AbortController();
  source.refresh = () => wake.abort();
  const allow = wait_ms => {
    clearTimeout(timer);
    timer = setTimeout(() => { source.is_late = true; view.redraw(); }, wait_ms + LATE_MS);
  };
  sources.add(source);
  signal.addEventListener('abort', () => {
    sources.delete(source);
    attempt?.abort();
    wake.abort();
  });
  (async () => {
    let failures = 0;
    for (await until_visible(signal); !signal.aborted; await until_visible(signal)) {
      let pause_ms = 0;
      wake = new AbortController();
      attempts.add(attempt = new AbortController());
      allow(0);
      try {
        pause_ms = await step(attempt, allow);
        Object.assign(source, { error: null, at: Date.now() });
        failures = 0;
      } catch (error) {
        if (!attempt.signal.aborted) {
          source.error = error;
          pause_ms = Math.min(RETRY_FIRST_MS * 2 ** failures++, RETRY_LAST_MS);
        }
      }
      clearTimeout(timer);
      attempts.delete(attempt);
      source.is_late = false;
      view.redraw();
      await pause(pause_ms, wake.signal);
    }
  })();
  return source.refresh;
}

// Calls `read(signal)` repeatedly, for data that has no blocking query. Returns a function that
// reads again at once.
export const poll = (view, interval_ms, read) => repeat(view, view.signal, async ({ signal }) => {
  const started = performance.now();
  await read(signal);
  // A read that was slow because it waited for a leader must not delay the next one for long.
  const work_ms = Math.min(performance.now() - started, RETRY_FIRST_MS * 2);
  return Math.max(interval_ms, PAUSE_PER_WORK * work_ms);
});

// For a part that the page can do without: keeps { is, at }, or { error }, in `view[name]`.
export const poll_part = (view, name, interval_ms, read) => poll(view, interval_ms, signal =>
  read(signal).then(is => { view[name] = { is, at: Date.now() }; }, error => {
    if (signal.aborted) throw error;
    view[name] = { error };
  }));

async function ask_newer(path, query, waiting, signal) {
  const started = performance.now();
  try {
    return await ask(path, { query: { ...query, ...waiting }, signal });
  } catch (error) {
    if (is_missing(error)) return { body: null, index: error.index, length: 0 };
    if (!waiting || error.status !== 504) throw error;
    proxy_wait_ms = Math.max(WAIT_MIN_MS, Math.round((performance.now() - started) * 0.8));
    return ask_newer(path, query, null, signal);
  }
}

// Follows a read with blocking queries, and calls `on_answer(body, signal, response)` after each.
// Missing data arrives as null. The query may be a function of the last index. With `on_error`, the
// read is a part that the page can do without, and it is polled.
export function follow(view, path, query, on_answer, { signal = view.signal, on_error } = {}) {
  let index = 0, length = 0;
  return repeat(view, signal, async (attempt, allow) => {
    const wait_ms = Math.min(proxy_wait_ms, Math.round(WAIT_MS + length * WAIT_MS_PER_BYTE));
    attempt.blocks = index > 0 && !on_error && may_block();
    allow(attempt.blocks ? wait_ms : 0);
    try {
      const got = await ask_newer(path, typeof query === 'function' ? query(index) : query,
        attempt.blocks && { index, wait: `${wait_ms}ms`, client: CLIENT }, attempt.signal);
      const answered = performance.now();
      allow(0);
      await on_answer(got.body, attempt.signal, got);
      // An index that went back belongs to another history: start again.
      index = got.index < index ? 0 : got.index;
      length = got.length;
      return Math.max(PAUSE_PER_WORK * (performance.now() - answered),
        got.index && !on_error && may_block() ? ANSWERS_APART_MS
          : POLL_MS + length * WAIT_MS_PER_BYTE / 10);
    } catch (error) {
      if (attempt.signal.aborted) throw error;
      index = 0;
      if (!on_error) throw error;
      on_error(error);
      return POLL_MS;
    }
  });
}

// After a write, so that polled data shows it at once.
export const refresh = view => view.sources.forEach(source => source.refresh());

// The first source that has failed or is late, if any.
export const lagging_source = view =>
  [...view.sources].find(source => source.error) || [...view.sources].find(one => one.is_late);
