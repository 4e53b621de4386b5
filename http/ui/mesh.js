// The service mesh: who calls whom, what intentions say of it, and how far the
// proxies are with their configuration.

import { h } from './view.js';
import { explain, get } from './api.js';
import { by, clock } from './format.js';
import { follow, poll_part } from './live.js';
import {
  button, filter_box, heading, link, link_to, matches, none, not_yet, notice, quiet, row, shown,
  status, url,
} from './parts.js';
import { allowed } from './records.js';
import { table } from './table.js';

// The worst first.
export const PROXY_STATES = {
  refused: ['critical', 'rejected'], behind: ['warning', 'out of date'],
  unknown: ['warning', 'unknown'],
  disconnected: ['none', 'no Envoy'], 'up-to-date': ['passing', 'up to date'],
};

const PROXIES_MS = 15_000; // every agent that has a proxy is queried

const rank = one => `${Object.keys(PROXY_STATES).indexOf(one.Status)} ${one.Service}`;

export const follow_proxies = view => poll_part(view, 'proxies', PROXIES_MS,
  async signal => (await get('/v1/connect/proxies', {}, signal)).sort(by(rank)));

function open(view) {
  follow(view, '/v1/connect/topology', {}, list => {
    view.data = (list || []).sort(by(one => one.Decision !== 'deny'));
  });
  view.refresh_proxies = follow_proxies(view);
}

const topology_link = name => link(url('services', name, { tab: 'topology' }), shown(name));

const call_columns = [
  { title: 'From', class: 'name', sort: one => one.Source,
    cell: one => topology_link(one.Source) },
  { title: 'To', sort: one => one.Destination, cell: one => one.Datacenter
    ? shown(`${one.Destination} in ${one.Datacenter}`) : topology_link(one.Destination) },
  { title: 'Decision', sort: one => one.Decision,
    cell: one => one.Decision === 'by-request' ? 'per request (L7)'
      : allowed(one.Decision === 'allow') },
  { title: 'Decided by', class: 'second', cell: one => one.Intention
    ? link(url('access', 'intentions'), shown(one.Intention)) : 'the default policy' },
  { title: 'Proxies', class: 'number second', cell: one => one.Proxies },
];

const proxy_columns = [
  { title: 'Proxy', class: 'name', sort: one => one.ID, cell: one => shown(one.ID) },
  { title: 'Configuration', cell: one => status(...PROXY_STATES[one.Status]) },
  { title: 'Service', class: 'second', cell: one => link_to('services', one.Service) },
  { title: 'Kind', class: 'second', cell: one => one.Kind.replace('connect-proxy', 'sidecar') },
  { title: 'Node', sort: one => one.Node, cell: one => link_to('nodes', one.Node) },
];

function proxy_section(view) {
  const { is: list, error, at } = view.proxies || {};
  if (!list) return quiet(error ? explain(error).text : 'Querying the agents');
  const some = list.filter(one => matches(view, one.ID, one.Service, one.Node, one.Status));
  return [
    some.filter(one => one.Error).slice(0, 10).map(one =>
      notice(one.Status === 'refused' ? 'bad' : 'care', `${one.ID} on ${one.Node}`,
        shown(one.Error))),
    some.length
      ? table(view, 'proxies', 'Proxies', proxy_columns, some, one => `${one.Node}\n${one.ID}`)
      : quiet(list.length ? 'No proxy matches.' : 'No proxy is registered.'),
    row(button('Refresh', view.refresh_proxies),
      h('span', { class: 'quiet' }, `as of ${clock(at)}`))];
}

function draw(view) {
  const waiting = not_yet(view);
  if (waiting) return [heading(view, 'Mesh'), waiting];
  const some = view.data.filter(one => matches(view, one.Source, one.Destination, one.Decision));
  return [heading(view, 'Mesh'), filter_box(view, 'Filter by service, node or state'),
    h('h2', null, 'Upstreams'),
    some.length ? table(view, 'calls', 'Upstreams of services', call_columns, some,
      one => [one.Source, one.Destination, one.Datacenter].join('\n'))
      : quiet(view.data.length ? 'No upstream matches' : none('No proxy has an upstream'), '.'),
    h('h2', null, 'Proxies'), proxy_section(view)];
}

const trouble = view => {
  const bad = view.proxies?.is?.filter(one => one.Status === 'refused').length;
  return bad && `${bad} rejected`;
};

export const mesh = { title: 'Mesh', open, draw, trouble };
