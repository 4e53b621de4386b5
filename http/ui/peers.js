// Cluster peerings: their list, one peer, and a service imported from it.

import { h } from './view.js';
import { get, path_of, place } from './api.js';
import { duration, number } from './format.js';
import { follow, poll, POLL_MS } from './live.js';
import {
  button, chips, copyable, crumbs, facts, heading, link, link_to, none, not_yet, notice, quiet, row,
  shown, status, url, worst,
} from './parts.js';
import { may_write } from './permissions.js';
import { delete_peering, establish, generate_token } from './peer_forms.js';
import { table } from './table.js';

const SEVERITY = ['critical', 'warning', 'none', 'passing'];
const STATE_HEALTH = { ACTIVE: 'passing', FAILING: 'critical', TERMINATED: 'warning' };

const worst_first = (rows, health) =>
  [...rows].sort((a, b) => SEVERITY.indexOf(health(a)) - SEVERITY.indexOf(health(b)));
const health_of = peering => STATE_HEALTH[peering.State] || 'none';
const state_of = peering => status(health_of(peering), peering.State.toLowerCase());
const imports = peering => peering.StreamStatus.ImportedServices || [];
const exports = peering => peering.StreamStatus.ExportedServices || [];
const is_dialer = peering => Boolean(peering.PeerServerName);

const ago = time => !time ? '–' : `${duration(
  Math.max(1, Math.round((Date.now() + place.clock_ahead_ms - Date.parse(time)) / 1000)))} ago`;

// The stream status has no index to wait for.
const poll_peerings = (view, store) =>
  poll(view, POLL_MS, async signal => store(await get('/v1/peerings', {}, signal)));

const find_peering = (view, list) => list.find(peering => peering.Name === view.name) || null;

function state_notice({ State, StreamStatus }) {
  if (State === 'PENDING')
    return notice('quiet', 'Waiting for the peer', 'Establish the peering in the other cluster.');
  if (State === 'TERMINATED')
    return notice('bad', 'The peer deleted this peering', 'Delete it here too.');
  return State === 'FAILING' && notice('bad', 'The connection to the peer is down',
    `Imported services may be out of date (last contact: ${ago(StreamStatus.LastReceive)}).`,
    StreamStatus.LastError && h('div', null, 'Last error: ', shown(StreamStatus.LastError)));
}

const peering_columns = [
  { title: 'Peer', class: 'name', sort: peering => peering.Name,
    cell: peering => link_to('peers', peering.Name) },
  { title: 'State', sort: peering => peering.State, cell: state_of },
  { title: 'Imported', class: 'number second', cell: peering => number(imports(peering).length) },
  { title: 'Exported', class: 'number second', cell: peering => number(exports(peering).length) },
  { title: 'Last contact', class: 'number second',
    cell: peering => ago(peering.StreamStatus.LastReceive) },
];

const peering_list = {
  title: 'Peers',
  open: view => poll_peerings(view, list => { view.data = worst_first(list, health_of); }),
  draw: view => [heading(view, 'Peers'), not_yet(view) || [
    may_write('peering') && row(button('Generate token …', () => generate_token(view)),
      button('Establish peering …', () => establish(view))),
    view.data.length
      ? table(view, 'peers', 'Peers', peering_columns, view.data, peering => peering.ID)
      : notice('quiet', 'No peers', 'To share services with another cluster, generate a token in '
        + 'one cluster and establish the peering in the other.')]],
};

const service_section = (view, id, title, names, address_of) =>
  h('section', { key: id }, h('h2', null, title), !names.length ? quiet('None.')
    : table(view, id, title,
      [{ title: 'Service', class: 'name', cell: name => link(address_of(name), shown(name)) }],
      names, name => name));

const peering_details = (view, peering) => [
  state_notice(peering),
  facts(['State', state_of(peering)], ['Role', is_dialer(peering) ? 'dialer' : 'acceptor'],
    ['Peer’s datacenter', peering.Remote.Datacenter && shown(peering.Remote.Datacenter)],
    ['Last heartbeat', ago(peering.StreamStatus.LastHeartbeat)],
    ['Last received', ago(peering.StreamStatus.LastReceive)],
    ['Last sent', ago(peering.StreamStatus.LastSend)],
    ['Peer’s servers', peering.PeerServerAddresses && chips(peering.PeerServerAddresses)],
    ['Metadata', peering.Meta && chips(Object.entries(peering.Meta).map(pair => pair.join('=')))],
    ['ID', copyable(peering.ID, 'the ID')]),
  may_write('peering') && row(is_dialer(peering)
    ? button('Establish again …', () => establish(view, view.name))
    : button('Generate new token …', () => generate_token(view, view.name)),
  button('Delete …', () => delete_peering(view, view.name), { class: 'danger' })),
  service_section(view, 'imported', 'Imported services', imports(peering),
    service => url('peers', view.name, { service })),
  service_section(view, 'exported', 'Exported services', exports(peering),
    service => url('services', service))];

const peering_page = {
  title: 'Peers',
  open: view => poll_peerings(view, list => { view.data = find_peering(view, list); }),
  draw: view => [crumbs(link(url('peers'), 'Peers')), heading(view, shown(view.name)),
    not_yet(view, notice('quiet', 'There is no such peer')) || peering_details(view, view.data)],
};

const instance_health = instance => worst(instance.Checks);

const instance_columns = [
  { title: 'Instance', class: 'name', sort: ({ Service }) => Service.ID,
    cell: ({ Service }) => shown(Service.ID) },
  { title: 'Health', cell: instance => status(instance_health(instance)) },
  { title: 'Node', class: 'second', sort: ({ Node }) => Node.Node,
    cell: ({ Node }) => shown(Node.Node) },
  { title: 'Address', class: 'second address',
    cell: ({ Node, Service }) => [shown(Service.Address || Node.Address), ':', Service.Port] },
  { title: 'Tags', class: 'second', cell: ({ Service }) => chips(Service.Tags) },
];

const imported_service = {
  title: 'Peers',
  open: view => {
    poll_peerings(view, list => { view.peering = find_peering(view, list); });
    follow(view, path_of('health', 'service', view.query.get('service')), { peer: view.name },
      instances => { view.data = worst_first(instances, instance_health); });
  },
  draw: view => [crumbs(link(url('peers'), 'Peers'), link_to('peers', view.name)),
    heading(view, shown(view.query.get('service'))), view.peering && state_notice(view.peering),
    not_yet(view) || (view.data.length
      ? table(view, 'instances', 'Imported instances', instance_columns, view.data,
        ({ Node, Service }) => `${Node.Node}\n${Service.ID}`)
      : notice('quiet', none('No imported instances')))],
};

export const peers_view = (name, query) =>
  !name ? peering_list : query.has('service') ? imported_service : peering_page;
