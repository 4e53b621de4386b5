// Watches for the loss of the leader on every page, and says how old the data
// is while reads are stale.

import { h } from './view.js';
import { ask, get, poll, quorum } from './api.js';
import { duration, moment } from './format.js';
import { link, url } from './parts.js';

const POLL_MS = 2_000;
const TIMEOUT_MS = 10_000;

async function read_last_contact(signal) {
  const { last_contact_ms } = await ask('/v1/catalog/service/consul', { signal }).catch(() => ({}));
  quorum.last_contact = last_contact_ms ? Date.now() - last_contact_ms : null;
}

// Elections have no index to wait for, and a blocking query does not end when
// the leader is lost. Calls `view.on_leader` with the first result and with
// each change.
export function watch_quorum(view) {
  const { signal } = view;
  poll(view, POLL_MS, async () => {
    const timer = setTimeout(() => { view.is_silent = true; view.redraw(); }, TIMEOUT_MS);
    const leader = await get('/v1/status/leader', {}, signal).catch(() => null);
    clearTimeout(timer);
    if (signal.aborted) return false;
    const has_changed = leader !== view.leader, was_silent = view.is_silent;
    view.leader = leader;
    view.is_silent = false;
    if (leader !== null) quorum.set_lost(!leader);
    if (has_changed) view.on_leader?.();
    if (leader === '') {
      view.redraw();
      await read_last_contact(signal);
    }
    return has_changed || was_silent || quorum.is_lost;
  });
}

const age = () => duration(Math.max(1, (Date.now() - quorum.last_contact) / 1000));

const LABELS = {
  loading: 'loading', live: 'live', once: 'not live', paused: 'paused while hidden',
  retrying: 'retrying', stale: 'stale', silent: 'no response',
};

export function freshness_badge(view) {
  const state = view.is_silent ? 'silent' : view.leader === null ? 'retrying'
    : quorum.is_lost ? 'stale' : view.error?.path ? 'retrying' : view.live;
  return h('span', { class: `live is-${state}` }, LABELS[state]);
}

// Only the title is an alert, or screen readers would announce every new age.
export const stale_banner = view => quorum.is_lost && h('p', { class: 'banner', key: 'stale' },
  h('strong', { role: 'alert' }, 'The cluster has no leader.'), ' Writes fail, and ',
  quorum.last_contact ? `the data is ${age()} old (as of ${moment(quorum.last_contact)}). `
    : 'any data is of unknown age. ',
  view.section !== 'cluster' && link(url('cluster'), 'Missing servers and how to recover'));
