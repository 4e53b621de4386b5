// Watches for the loss of the leader on every page, and says how old the data
// is while reads are stale.

import { h } from './view.js';
import { ask, get, quorum } from './api.js';
import { clock, duration, moment } from './format.js';
import { lagging_source, poll, POLL_MS } from './live.js';
import { link, url } from './parts.js';

async function read_last_contact(signal) {
  const { last_contact_ms } = await ask('/v1/catalog/service/consul', { signal }).catch(() => ({}));
  quorum.last_contact = last_contact_ms ? Date.now() - last_contact_ms : null;
}

// Elections have no index to wait for, and a blocking query does not end when
// the leader is lost. Calls `view.on_leader` with the first result and with
// each change.
export function watch_quorum(view) {
  let on_first;
  view.leader_read = new Promise(done => { on_first = done; });
  poll(view, POLL_MS, async signal => {
    const leader = await get('/v1/status/leader', {}, signal).catch(() => null);
    signal.throwIfAborted();
    const has_changed = leader !== view.leader;
    view.leader = leader;
    if (leader !== null) quorum.set_lost(!leader);
    on_first();
    if (has_changed) view.on_leader?.();
    if (leader === '') {
      view.redraw();
      await read_last_contact(signal);
    }
  });
}

const age = () => duration(Math.max(1, (Date.now() - quorum.last_contact) / 1000));

const LABELS = { paused: 'paused while hidden', silent: 'no response' };

function freshness_of(view) {
  const lagging = lagging_source(view);
  if (document.hidden) return 'paused';
  if (lagging?.is_late) return 'silent';
  if (view.leader === null) return 'retrying';
  if (quorum.is_lost) return 'stale';
  if (lagging) return 'retrying';
  return view.read_at ? 'once' : view.data === undefined ? 'loading' : 'live';
}

// A page that reads its data only once has the time in `read_at`.
export function freshness_badge(view) {
  const state = freshness_of(view);
  return h('span', { class: `live is-${state}` },
    state === 'once' ? `as of ${clock(view.read_at)}` : LABELS[state] || state);
}

// Only the title is an alert, or screen readers would announce every new age.
export const stale_banner = view => quorum.is_lost && h('p', { class: 'banner', key: 'stale' },
  h('strong', { role: 'alert' }, 'The cluster has no leader.'), ' Writes fail, and ',
  quorum.last_contact ? `the data is ${age()} old (as of ${moment(quorum.last_contact)}). `
    : 'any data is of unknown age. ',
  view.section !== 'cluster' && link(url('cluster'), 'Missing servers and how to recover'));
