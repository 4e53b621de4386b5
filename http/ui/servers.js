// The servers of a datacenter, and the way back to a quorum. Needs no leader.

import { h } from './view.js';
import { get, place, quorum } from './api.js';
import { by, count } from './format.js';
import { poll, POLL_MS } from './live.js';
import { member_state } from './members.js';
import { command, link_to, none, quiet, shown, status } from './parts.js';
import { table } from './table.js';

const raft_address = ({ Addr, Tags }) => `${Addr.includes(':') ? `[${Addr}]` : Addr}:${Tags.port}`;

// The Raft configuration needs operator:read; the voters' addresses need no token.
const read_peers = signal => get('/v1/operator/raft/configuration', { stale: '' }, signal)
  .then(raft => raft.Servers, async () =>
    (await get('/v1/status/peers', {}, signal)).map(Address => ({ Address, Voter: true })));

const is_remote = () => place.datacenter !== place.own;

const read_members = signal =>
  get('/v1/agent/members', { wan: is_remote() ? 1 : null, filter: 'Tags.role == consul' }, signal);

// Gossip takes a while to declare a failure, and misses a blocked RPC port.
const read_reports = async signal => quorum.is_lost && get('/v1/operator/servers', {}, signal);

function merge_servers({ peers = [], members = [], reports = [] }) {
  // A restarted server knows only the IDs of the peers that it has not heard from.
  const servers = peers.map(peer => ({ id: peer.ID, address: peer.Address || `ID ${peer.ID}`,
    state: peer.Address ? 'unknown' : 'unreachable',
    name: peer.Node === '(unknown)' ? '' : peer.Node, is_peer: true, is_voter: peer.Voter }));
  for (const member of members.filter(({ Tags }) => Tags.dc === place.datacenter)) {
    const address = raft_address(member);
    const details = { state: member_state(member), release: member.Tags.praetor,
                      name: is_remote() ? member.Name.replace(/\.[^.]*$/, '') : member.Name };
    const peer = servers.find(server =>
      server.id ? server.id === member.Tags.id : server.address === address);
    if (peer) Object.assign(peer, details);
    else if (details.state !== 'left') servers.push({ address, ...details });
  }
  for (const server of servers) {
    const report = reports.find(({ Address }) => Address === server.address);
    if (report && server.state !== 'failed') server.state = report.Status ? 'alive' : 'unreachable';
  }
  return servers.sort(by(server => server.name || server.address));
}

// Each source may hang or fail on its own. Returns a function that reads them again at once.
export function follow_servers(view) {
  const lists = {};
  const polls = Object.entries({ peers: read_peers, members: read_members, reports: read_reports })
    .map(([name, read]) => poll(view, POLL_MS, async signal => {
      await place.learnt;
      const list = await read(signal).catch(() => null) || [];
      signal.throwIfAborted();
      lists[name] = list;
      if (lists.peers) view.servers = merge_servers(lists);
    }));
  return () => polls.forEach(refresh => refresh());
}

// The tables of one page must agree, and that of the servers knows more than gossip.
export const with_server_states = (view, members) => members.map(member => ({ ...member,
  state: view.servers?.find(server => server.name === member.Name && server.state !== 'unknown')
    ?.state || member_state(member) }));

const is_missing = server => !['alive', 'unknown'].includes(server.state);
const label_of = ({ name, address }) => name ? `${name} (${address})` : address;

export function missing_servers(view) {
  const voters = (view.servers || []).filter(server => server.is_voter);
  const missing = (view.servers || []).filter(is_missing);
  return [
    missing.length > 0 && ['Missing servers: ', shown(missing.map(label_of).join(', ')), '. '],
    voters.length > 0 && `A quorum needs ${Math.floor(voters.length / 2) + 1} of ${
      count(voters.length, 'voting server')}.`];
}

export const recovery_section = view => quorum.is_lost
  && h('section', { key: 'recovery', class: 'notice bad recovery' },
    h('h2', null, 'Restore the quorum'), h('p', null, missing_servers(view)),
    h('ol', { class: 'plain' },
      h('li', null, 'Start the missing servers, or repair the network between them. They elect a '
        + 'leader by themselves, and no data is lost. A new cluster waits until bootstrap_expect '
        + 'servers have joined.'),
      h('li', null, 'Only if they cannot come back: save the surviving state with ',
        command('praetor snapshot save -stale before-recovery.snap')),
      h('li', null, 'Stop every surviving server, copy its data directory, and run ',
        command('praetor recover DATA_DIR...'),
        ' Writes that reached only the lost servers are lost.'),
      h('li', null, 'Start the survivors, then add replacements with empty data directories. '
        + 'The manual’s recovery.md has the details.')));

const columns = view => [
  { title: 'Server', class: 'server',
    cell: server => server.name ? link_to('nodes', server.name) : shown(server.address) },
  { title: 'State', class: 'state', cell: server => status(is_missing(server) ? 'critical'
    : server.state === 'alive' ? 'passing' : 'none', server.state) },
  { title: 'Role', cell: server => server.address === view.leader ? h('b', null, 'leader')
    : server.is_voter ? 'voter' : server.is_peer ? 'non-voter' : '–' },
  { title: 'Release', cell: server => shown(server.release || '–') },
  { title: 'Address', class: 'second address', cell: server => shown(server.address) },
];

export const server_table = view => view.servers?.length
  ? table(view, 'servers', 'Servers', columns(view), view.servers, label_of)
  : quiet(view.servers ? none('No servers') : 'Loading');
