// Locks and who holds them. The API has no list of locks, so all keys are read:
// at once if they are few, else when the user asks for it.

import { h } from './view.js';
import { explain } from './api.js';
import { clock, count } from './format.js';
import { button, link_to, none, notice, quiet, row, shown } from './parts.js';
import { keys_below, read_all } from './kv.js';
import { ask_to_end, may_release } from './sessions.js';
import { table } from './table.js';

const FEW_KEYS_MAX = 2000;

export async function find_locks(view, even_many) {
  view.after_release = () => find_locks(view, even_many);
  const { locks } = view;
  try {
    const keys = await keys_below('', view.signal);
    Object.assign(locks,
      { total: keys.length, done: 0, held: [], asked: even_many, at: Date.now() });
    if (keys.length > FEW_KEYS_MAX && !even_many) return;
    locks.running = new AbortController();
    view.signal.addEventListener('abort', () => locks.running?.abort());
    for await (const { entries, done } of read_all(keys, locks.running.signal)) {
      locks.held.push(...entries.filter(entry => entry.Session));
      locks.done = done;
      view.redraw();
    }
  } catch (error) {
    if (!locks.running?.signal.aborted) locks.problem = explain(error).text;
  } finally {
    locks.running = null;
    view.redraw();
  }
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

export function locks_tab(view) {
  const { locks } = view;
  const waits = locks.total > FEW_KEYS_MAX && !locks.asked;
  const again = waits ? `Read ${count(locks.total, 'key')} to find locks` : 'Refresh';
  return [
    row(locks.running ? button('Stop', () => locks.running.abort())
      : button(again, () => find_locks(view, true)),
    locks.total > 0 && !waits && [
      h('progress', { 'aria-label': 'Keys read', max: String(locks.total), value: locks.done }),
      h('span', { class: 'quiet' }, `${locks.done} of ${count(locks.total, 'key')} read at ${
        clock(locks.at)}`)]),
    locks.problem && notice('bad', 'Incomplete result', locks.problem),
    locks.held?.length
      ? table(view, 'locks', 'Locks held', columns(view), locks.held, one => one.Key)
      : !locks.running && !waits && quiet(none('No locks'), '.')];
}
