// Watchers: the clients that wait for a key or a service, at all servers.

import { h } from './view.js';
import { CLIENT, explain, get } from './api.js';
import { by, clock, count, duration } from './format.js';
import { button, link_to, notice, quiet, row, shown, status } from './parts.js';
import { table } from './table.js';

const id_of = one => [one.Node, one.Address, one.Client, one.Path].join('\n');

// A client that has moved to another server is listed once.
function merged(servers) {
  const all = new Map();
  for (const one of servers.flatMap(server => server.Report || []).sort(by(one => one.Index))) {
    const known = all.get(id_of(one));
    if (one.Client !== CLIENT)
      all.set(id_of(one), { ...one, Waiting: one.Waiting + (known?.Waiting || 0),
                            UpToDate: one.UpToDate || known?.UpToDate });
  }
  return [...all.values()].sort(by(one => `${one.UpToDate ? 1 : 0} ${id_of(one)}`));
}

// `subject` is { key } or { service }.
export async function read_watchers(view, subject) {
  const { signal } = view;
  const found = await get('/v1/operator/watchers', subject, signal).then(
    servers => ({ list: merged(servers), failed: servers.filter(one => one.Error) }),
    error => ({ error }));
  if (signal.aborted) return;
  view.watchers = { ...found, subject, at: Date.now() };
  view.redraw();
}

const columns = [
  { title: 'Client', class: 'name',
    cell: one => shown(`${one.Client} ${one.Address || 'local socket'}`) },
  { title: 'State', cell: one => [
    one.UpToDate ? status('passing', 'up to date') : status('warning', 'out of date'), ', ',
    one.Waiting ? count(one.Waiting, 'open query', 'open queries')
      : `no query for ${duration(Math.max(one.AwaySeconds, 1))}`] },
  { title: 'Index seen', class: 'number', cell: one => one.Index },
  { title: 'Request', class: 'second', cell: one => shown(one.Path) },
  { title: 'Agent', class: 'second address', cell: one => link_to('nodes', one.Node) },
];

export function watcher_section(view) {
  const { list, failed, error, subject, at } = view.watchers || {};
  if (!at || error?.status === 403) return null; // for operators alone
  return h('section', { key: 'watchers', class: 'watchers' }, h('h2', null, 'Watchers'),
    error ? quiet(explain(error).text) : [
      failed.map(one => notice('care', `Failed to list the watchers on server ${one.Address}`,
        one.Error)),
      list.length ? table(view, 'watchers', 'Clients with blocking queries', columns, list, id_of)
        : quiet('No blocking queries. Non-blocking reads and DNS queries are not tracked.')],
    row(button('Refresh', () => read_watchers(view, subject)),
      h('span', { class: 'quiet' }, `as of ${clock(at)}`)));
}
