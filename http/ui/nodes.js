// The list of nodes, and the page of one.

import { h } from './view.js';
import { is_partial, own_node, path_of } from './api.js';
import { change_strip, follow_strip } from './changes.js';
import { check_list } from './checks.js';
import { coordinates, round_trip } from './coordinates.js';
import { filter_bar, passes } from './filters.js';
import { by, count, duration } from './format.js';
import { state_of, STATES, Witness } from './health.js';
import { order_buttons } from './orders.js';
import {
  copyable, crumbs, facts, fitting_chips, heading, link, link_to, matches, none, not_yet,
  notice, quiet, row, shown, status, url,
} from './parts.js';
import { health_bar, health_rank, instances_on, summarize } from './service_health.js';
import { session_table } from './sessions.js';
import { table } from './table.js';

const far = seconds => seconds == null ? h('span', { class: 'quiet' }, '–') : duration(seconds);

const node_state = node => state_of(node.Checks.filter(check => !check.ServiceID));
const rank = node => [STATES.indexOf(node_state(node)),
  node.health.total ? health_rank(node.health) : 'last', node.Node.toLowerCase()].join(' ');

const columns = view => {
  const near = node => round_trip(view.places?.get(own_node()), view.places?.get(node));
  return [
    { title: 'Node', class: 'name two', sort: one => one.Node.toLowerCase(), cell: one => [
      link_to('nodes', one.Node),
      view.leader?.startsWith(one.Address + ':') && h('small', null, 'leader')] },
    { title: 'Health', class: 'state', sort: rank, cell: one => status(node_state(one)) },
    { title: 'Services', class: 'health', sort: one => -one.health.total,
      cell: one => one.health.total ? health_bar(one.health) : '–' },
    { title: 'Address', class: 'second address', sort: one => one.Address,
      cell: one => shown(one.Address) },
    { title: 'Round trip', class: 'number second', sort: one => near(one.Node) ?? Infinity,
      cell: one => far(near(one.Node)) },
  ];
};

function open_all(view) {
  view.follow('/v1/internal/ui/nodes', {}, async (list, index, signal) => {
    for (const node of list) node.health = summarize(instances_on(node));
    view.data = list.sort(by(rank));
    view.redraw();
    view.places = await coordinates(signal);
  });
}

function draw_all(view) {
  const waiting = not_yet(view);
  if (waiting) return [heading(view, 'Nodes'), waiting];
  const some = view.data.filter(one => passes(view, { status: [node_state(one)] }) && matches(view,
    one.Node, one.Address, node_state(one), one.Services.map(service => service.Service),
    Object.entries(one.Meta || {}).flat()));
  return [
    heading(view, 'Nodes'),
    view.data.length > 0 && h('p', { class: 'summary' }, count(view.data.length, 'node'), ', ',
      own_node() && view.places ? ['round-trip times from ', shown(own_node())]
        : 'round-trip times from this agent are not available'),
    filter_bar(view, 'Filter by name, address, service or metadata', []),
    some.length ? table(view, 'nodes', 'Nodes', columns(view), some, one => one.Node)
      : view.data.length ? notice('quiet', 'No node matches', 'Clear the filter to see all.')
        : notice('quiet', none('No nodes'))];
}

const trouble = view => {
  const bad = view.data.filter(one => node_state(one) === 'critical').length;
  return bad && `${bad} critical`;
};

export const nodes = { title: 'Nodes', open: open_all, draw: draw_all, trouble };

function open_one(view) {
  view.witness = new Witness();
  follow_strip(view, { node: view.name });
  view.follow(path_of('internal', 'ui', 'node', view.name), {}, async (node, index, signal) => {
    if (node) view.witness.look(node.Checks);
    view.data = node;
    view.redraw();
    view.places = await coordinates(signal);
  });
  view.follow(path_of('session', 'node', view.name), {}, list => { view.sessions = list; });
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
  if (!view.places) return quiet(view.places === null
    ? 'Network coordinates are not available from this agent.' : '');
  const here = view.places.get(view.name);
  const list = [...view.places].filter(([node]) => node !== view.name)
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
    row(order_buttons(view, node.Node, node.Checks)),
    h('h2', null, 'Node checks'),
    check_list(node.Checks.filter(check => !check.ServiceID), view.witness),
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
