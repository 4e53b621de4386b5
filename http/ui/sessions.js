// A table of sessions. Ending a session releases or deletes its keys.

import { h } from './view.js';
import { act_in_dialog, open_dialog } from './actions.js';
import { explain, Mistake, path_of, put } from './api.js';
import { count } from './format.js';
import { keys_below, read_all, release_key } from './kv.js';
import { button, chips, link_to, none, quiet, row, shown } from './parts.js';
import { may_write } from './permissions.js';
import { table } from './table.js';

const seconds = nanoseconds => nanoseconds ? `${nanoseconds / 1e9} s` : '–';

// The API has no list of a session's locks, so all keys are read.
async function find_held(view, session, found, signal) {
  try {
    for await (const { entries } of read_all(await keys_below('', signal), signal))
      found.keys.push(...entries.filter(one => one.Session === session.ID).map(one => one.Key));
  } catch (error) {
    found.error = error;
  }
  found.is_done = true;
  view.redraw();
}

const held_keys = ({ keys, is_done, error }) => !is_done
  ? quiet('Searching for the session’s locks')
  : error ? quiet(`Failed to read the session’s locks: ${explain(error).text}`)
    : [h('p', null, none(`The session holds ${count(keys.length, 'key')}`), keys.length ? ':'
      : '.'),
      keys.length > 0 && h('ul', { class: 'preview', tabindex: '0', 'aria-label': 'Locked keys' },
        keys.map(key => h('li', { key }, shown(key))))];

const may_destroy = session => Boolean(session?.Node) && may_write('session', session.Node);
export const may_release = (session, entry) => may_destroy(session) || may_write('key', entry.Key);

// With an entry, that lock alone may be released instead.
export function ask_to_end(view, session, entry) {
  const found = { keys: [] };
  const end = () => act_in_dialog(view, async () => {
    await put(path_of('session', 'destroy', session.ID));
    return 'The session is destroyed.';
  });
  const release = () => act_in_dialog(view, async () => {
    if (!await release_key(entry)) throw new Mistake('Another client changed the key.');
    return 'The lock is released.';
  });
  open_dialog(view, entry ? 'Release this lock?' : 'Destroy this session?', close => [
    entry && h('p', null, 'Key ', h('strong', null, shown(entry.Key))),
    h('p', null, 'Session ', h('code', null, session.ID), ' ', shown(session.Name || '')),
    h('div', { key: 'held' }, held_keys(found)),
    session.Behavior && h('p', null, 'If the session is destroyed, all keys that it holds are ',
      session.Behavior === 'delete' ? 'deleted' : 'released', session.LockDelay
        ? `, and no client can lock them during its lock delay of ${seconds(session.LockDelay)}.`
        : '. It has no lock delay.'),
    entry && h('p', null,
      'If you release only this key, another client can lock it immediately, even while the '
      + 'previous holder is still running.'),
    row(may_destroy(session) && button('Destroy the session', end, { class: 'danger' }),
      entry && may_write('key', entry.Key)
        && button('Release only this key', release, { class: 'danger' }),
      button('Cancel', close))]);
  find_held(view, session, found, view.dialog_signal());
}

const columns = view => [
  { title: 'Session', class: 'name two', sort: one => one.Name || one.ID, cell: one => [
    one.Name && h('div', null, shown(one.Name)), h('code', { class: 'quiet' }, one.ID)] },
  { title: 'Node', sort: one => one.Node, cell: one => link_to('nodes', one.Node) },
  { title: 'TTL', class: 'number second', cell: one => one.TTL || '–' },
  { title: 'Lock delay', class: 'number second', cell: one => seconds(one.LockDelay) },
  { title: 'Behavior', class: 'number second', cell: one => one.Behavior },
  { title: 'Checks', class: 'second', cell: one => chips(one.NodeChecks || one.Checks) },
  { title: 'Action', class: 'action', cell: one => may_destroy(one)
    && button('Destroy …', () => ask_to_end(view, one),
      { 'aria-label': `Destroy session ${one.Name || ''} ${one.ID}` }) },
];

export const session_table = (view, sessions) => sessions.length
  ? table(view, 'sessions', 'Sessions', columns(view), sessions, one => one.ID)
  : quiet(none('No sessions'), '.');
