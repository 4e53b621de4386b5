// The list of nodes, and the page of one.

import { h } from './view.js';
import { is_partial, own_node, path_of } from './api.js';
import { change_strip, follow_strip } from './changes.js';
import { check_list } from './checks.js';
import { coordinates, COORDINATES_MS, round_trip } from './coordinates.js';
import { external_checks, follow_external_checks } from './external_checks.js';
import { filter_bar } from './filters.js';
import { by, count, duration } from './format.js';
import { state_of, Witness } from './health.js';
import { follow, poll_part } from './live.js';
import { order_buttons } from './orders.js';
import { follow_page, paged_table } from './paging.js';
import {
  copyable, crumbs, facts, fitting_chips, heading, link, link_to, none, not_yet,
  notice, quiet, row, shown, status, url,
} from './parts.js';
import { health_bar, with_totals } from './service_health.js';
import { session_table } from './sessions.js';
import { table } from './table.js';

const far = seconds => seconds == null ? h('span', { class: 'quiet' }, '–') : duration(seconds);

const node_state = node => state_of(node.Checks.filter(check => !check.ServiceID));

// Rows have a side only during a live migration.
const SIDES = { consul: 'runs Consul', praetor: 'runs praetor', external: 'no agent' };

function remarks(view, node) {
  const texts = [SIDES[node.Side], view.leader?.startsWith(node.Address + ':') && 'leader'];
  return texts.some(Boolean) && h('small', null, texts.filter(Boolean).join(', '));
}

const columns = view => [
  { title: 'Node', class: 'name two', order: 'name',
    cell: one => [link_to('nodes', one.Name), remarks(view, one)] },
  { title: 'Health', class: 'state', order: 'health', cell: one => status(one.Status) },
  { title: 'Services', class: 'health', order: 'instances',
    cell: one => with_totals(one).total ? health_bar(with_totals(one)) : '–' },
  { title: 'Address', class: 'second address', order: 'address', cell: one => shown(one.Address) },
  { title: 'Round trip', class: 'number second', order: 'round-trip',
    cell: one => far(one.RoundTrip) },
];

const node_list = view => ({
  id: 'nodes', path: '/v1/internal/ui/nodes', needs_agent: true,
  query: () => ({ near: own_node() }), columns: columns(view),
});

const open_all = view => follow_page(view, node_list(view));

function draw_all(view) {
  const waiting = not_yet(view);
  if (waiting) return [heading(view, 'Nodes'), waiting];
  const { Total, Matches } = view.data;
  return [
    heading(view, 'Nodes'),
    Total > 0 && h('p', { class: 'summary' }, count(Total, 'node'), ', ',
      own_node() ? ['round-trip times from ', shown(own_node())]
        : 'round-trip times from this agent are not available'),
    filter_bar(view, 'Filter by name, address, service, instance or key=value', []),
    Matches ? paged_table(view, node_list(view), 'Nodes')
      : Total ? notice('quiet', 'No node matches', 'Clear the filter to see all.')
        : notice('quiet', none('No nodes'))];
}

const trouble = view => {
  const bad = view.data.Counts.critical;
  return bad && `${bad} critical`;
};

export const nodes = { title: 'Nodes', open: open_all, draw: draw_all, trouble };

function open_one(view) {
  view.witness = new Witness();
  follow_strip(view, { node: view.name });
  follow(view, path_of('internal', 'ui', 'node', view.name), {}, node => {
    if (node) view.witness.look(node.Checks);
    view.data = node;
    follow_external_checks(view);
  });
  follow(view, path_of('session', 'node', view.name), {}, list => { view.sessions = list; });
  poll_part(view, 'places', COORDINATES_MS, coordinates);
}

const service_columns = node => [
  { title: 'Service', class: 'name', sort: one => one.Service,
    cell: one => link_to('services', one.Service) },
  { title: 'Instance', class: 'second', cell: one => shown(one.ID) },
  { title: 'Health', class: 'state', cell: one =>
    status(state_of(node.Checks.filter(check => ['', one.ID].includes(check.ServiceID)))) },
  { title: 'Port', class: 'number second', cell: one => one.Port },
  { title: 'Tags', class: 'second tags', cell: one => fitting_chips(one.Tags) },
];

// Bars show which nodes are near.
function round_trips(view) {
  const places = view.places?.is;
  if (!places)
    return quiet(view.places && 'Network coordinates are not available from this agent.');
  const here = places.get(view.name);
  const list = [...places].filter(([node]) => node !== view.name)
    .map(([node, there]) => [node, round_trip(here, there)])
    .filter(([, seconds]) => seconds != null).sort(by(one => one[1]));
  if (!list.length) return quiet(
    'Round-trip times require at least two nodes with network coordinates.');
  const longest = list[list.length - 1][1] || 1;
  return h('ul', { class: 'distances' }, list.slice(0, 50).map(([node, seconds]) =>
    h('li', { key: node }, link_to('nodes', node),
      h('span', { class: 'distance', 'aria-hidden': 'true',
                  style: { width: `${Math.max(1, 40 * seconds / longest)}%` } }),
      duration(seconds))));
}

function draw_one(view) {
  const head = [crumbs(link(url('nodes'), 'Nodes'), shown(view.name)),
                heading(view, shown(view.name), ' ',
                        view.data?.Checks.length ? status(node_state(view.data)) : null)];
  const waiting = not_yet(view,
    notice('quiet', none('No such node'),
      is_partial() ? 'ACLs may hide it.' : 'The node has left the cluster, or never joined it.'));
  if (waiting) return [head, waiting, view.data === null && change_strip(view)];
  const node = view.data;
  return [head,
    facts(['Address', copyable(node.Address, 'the address')],
      ['ID', node.ID && copyable(node.ID, 'the node ID')],
      ...Object.entries(node.TaggedAddresses || {}).map(([name, value]) =>
        [`Address (${name})`, shown(value)]),
      ...Object.entries(node.Meta || {}).map(([name, value]) => [name, value && shown(value)])),
    row(order_buttons(view, node.Node, node.Checks,
      { is_server: node.Services.some(service => service.ID === 'consul') })),
    h('h2', null, 'Node checks'),
    check_list(node.Checks.filter(check => !check.ServiceID), view.witness),
    external_checks(view),
    h('h2', null, count(node.Services.length, 'service')),
    node.Services.length
      ? table(view, 'services', 'Services of the node', service_columns(node), node.Services,
          one => one.ID)
      : quiet(none('No services'), '.'),
    h('h2', null, 'Sessions'),
    session_table(view, view.sessions || []),
    change_strip(view),
    h('h2', null, 'Round-trip times'), round_trips(view)];
}

export const node = { title: view => view.name, open: open_one, draw: draw_one };
