// Locks and who holds them. The API has no list of locks, so all keys are read:
// after each change if they are few, else when the user asks for it.

import { h } from './view.js';
import { explain } from './api.js';
import { clock, count } from './format.js';
import { button, link_to, none, notice, quiet, row, shown } from './parts.js';
import { keys_below, kv_path, read_all } from './kv.js';
import { follow } from './live.js';
import { ask_to_end, may_release } from './sessions.js';
import { table } from './table.js';

const FEW_KEYS_MAX = 2000;

async function locked_among(keys, signal, on_progress) {
  const held = [];
  for await (const { entries, done } of read_all(keys, signal)) {
    held.push(...entries.filter(entry => entry.Session));
    on_progress?.(done);
  }
  signal.throwIfAborted();
  return held;
}

// A list of key names returns after any write of a key. Among many keys, only the locks that were
// found are kept current.
export const follow_locks = view =>
  follow(view, kv_path(''), { keys: '', separator: '/' }, async (_, signal) => {
    const before = view.locks;
    const keys = before?.total > FEW_KEYS_MAX ? null : await keys_below('', signal);
    const names = keys?.length <= FEW_KEYS_MAX ? keys : before?.held.map(({ Key }) => Key) || [];
    const held = await locked_among(names, signal);
    if (view.locks === before) view.locks = { ...before, ...keys && { total: keys.length }, held };
  });

async function search_all(view) {
  const search = view.search = { stop: new AbortController(), done: 0 };
  view.signal.addEventListener('abort', () => search.stop.abort());
  try {
    const at = Date.now(), keys = await keys_below('', search.stop.signal);
    const held = await locked_among(keys, search.stop.signal, done => {
      search.done = done;
      view.redraw();
    });
    view.locks = { total: keys.length, held, at };
  } catch (error) {
    if (!search.stop.signal.aborted) search.problem = explain(error).text;
  }
  search.has_ended = true;
  view.redraw();
}

function columns(view) {
  const named = new Map(view.data.map(one => [one.ID, one]));
  const holder = one => named.get(one.Session);
  return [
    { title: 'Key', class: 'name', sort: one => one.Key, cell: one => link_to('kv', one.Key) },
    { title: 'Held by', cell: one => shown(holder(one)?.Name || one.Session) },
    { title: 'On node', class: 'second',
      cell: one => holder(one) ? link_to('nodes', holder(one).Node) : '–' },
    { title: 'Acquired', class: 'number second', cell: one => count(one.LockIndex, 'time') },
    { title: 'Action', class: 'action', cell: one => may_release(holder(one), one)
      && button('Release …', () => ask_to_end(view, holder(one) || { ID: one.Session }, one),
        { 'aria-label': `Release ${one.Key}` }) },
  ];
}

function search_row(view) {
  const { search, locks: { total, at } } = view;
  if (search && !search.has_ended)
    return row(button('Stop', () => search.stop.abort()),
      h('progress', { 'aria-label': 'Keys read', max: String(total), value: search.done }));
  return [row(button(`Read ${count(total, 'key')} to find locks`, () => search_all(view)),
    at && h('span', { class: 'quiet' }, `Locks acquired after ${clock(at)} are missing.`)),
  search?.problem && notice('bad', 'Incomplete result', search.problem)];
}

export function locks_tab(view) {
  if (!view.locks) return quiet('Reading the keys');
  const { total, held, at } = view.locks;
  return [total > FEW_KEYS_MAX && search_row(view),
    held.length ? table(view, 'locks', 'Locks held', columns(view), held, one => one.Key)
      : (total <= FEW_KEYS_MAX || at) && quiet(none('No locks'), '.')];
}
