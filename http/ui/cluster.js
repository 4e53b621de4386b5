// The cluster: its Raft servers, its members, their health, and this agent's
// metrics.

import { h } from './view.js';
import { explain, get, is_missing, is_unavailable, place, quorum } from './api.js';
import { cluster_tabs } from './clients.js';
import { backup_section, host_section, leader_changes } from './cluster_records.js';
import { coordinates, COORDINATES_MS, matrix } from './coordinates.js';
import { count, number } from './format.js';
import { poll, poll_part, POLL_MS, refresh } from './live.js';
import { members_table } from './members.js';
import { busy_shares, metrics_section } from './metrics.js';
import { facts, heading, link, link_to, not_yet, quiet, shown, status, url } from './parts.js';
import { follow_servers, recovery_section, server_table, with_server_states } from './servers.js';
import { table } from './table.js';

const BACKUP_LIST_MS = 300_000; // it waits for every server, and may list a bucket

// Requested one by one: if one fails (no rights, no leader yet), the others are
// still shown. The last three are of this agent, so they say nothing of another
// datacenter.
const PATHS = {
  raft: '/v1/operator/raft/configuration',
  health: '/v1/operator/autopilot/health',
  autopilot: '/v1/operator/autopilot/configuration',
  backups: '/v1/snapshot/backups',
  enrollment: '/v1/operator/cluster',
  leaders: '/v1/changes',
  members: '/v1/agent/members',
  self: '/v1/agent/self',
  metrics: '/v1/agent/metrics',
};

// Returns { is: the answer, at }, or { text: why there is none }.
async function part(path, signal, query = {}) {
  try {
    return { is: await get(path, query, signal), at: Date.now() };
  } catch (error) {
    if (signal.aborted) throw error;
    // An unhealthy cluster answers 429, with the whole answer as its body.
    if (error.status === 429 && error.message.startsWith('{'))
      return { is: JSON.parse(error.message) };
    const gone = is_unavailable(error) || is_missing(error);
    return { text: gone ? 'Not available on this agent.' : explain(error).text };
  }
}

// Of another datacenter, an agent knows the servers alone.
async function remote_servers(signal) {
  const all = await part(PATHS.members, signal, { wan: 1 });
  const suffix = '.' + place.datacenter;
  return { ...all, is: all.is?.filter(one => one.Tags.dc === place.datacenter).map(one =>
    ({ ...one, Name: one.Name.endsWith(suffix) ? one.Name.slice(0, -suffix.length) : one.Name })) };
}

const UNKNOWN = () => ({ text: `This agent is in “${place.own}”.` });

const NEED_LEADER = ['health', 'autopilot', 'backups', 'enrollment'];
const QUERIES = { leaders: { kind: 'leader', last: 10 } };

function one_part(view, name, signal) {
  if (!view.leader && NEED_LEADER.includes(name))
    return { text: 'Not available without a leader.' };
  if (place.datacenter === place.own || !/^.v1.agent/.test(PATHS[name]))
    return part(PATHS[name], signal, QUERIES[name]);
  return name === 'members' ? remote_servers(signal) : UNKNOWN();
}

// Nothing here has an index to wait for: neither gossip nor Raft's progress is in the log.
function open(view) {
  const parts = {};
  for (const name of Object.keys(PATHS))
    poll(view, POLL_MS, async signal => {
      await Promise.all([place.learnt, view.leader_read]);
      const next = await one_part(view, name, signal);
      signal.throwIfAborted();
      if (name === 'metrics') view.busy = busy_shares(parts.metrics, next);
      if (name === 'backups' && parts.backups?.is?.Last?.Time !== next.is?.Last?.Time)
        view.refresh_backups();
      parts[name] = next;
      if (Object.keys(PATHS).every(each => parts[each])) view.data = parts;
    });
  view.refresh_backups = poll(view, BACKUP_LIST_MS, async signal => {
    view.backup_files = await part('/v1/snapshot/list', signal);
  });
  poll_part(view, 'places', COORDINATES_MS, coordinates);
  follow_servers(view);
  view.on_leader = () => view.data && refresh(view);
}

// -- Raft

const role = one => one.Leader ? h('b', null, 'leader') : one.Voter ? 'follower' : 'non-voter';
const yes_or_no = (good, yes = 'yes', no = 'no') =>
  status(good ? 'passing' : 'critical', good ? yes : no);

// `told` is what autopilot knows of a server. For one that does not answer it
// has no numbers, and reports term 0.
const raft_columns = last => {
  const of = (one, value) => one.told?.LastTerm ? value(one.told) : '–';
  return [
    { title: 'Server', class: 'name', sort: one => one.Node,
      cell: one => link_to('nodes', one.Node) },
    { title: 'Role', cell: role },
    { title: 'Healthy', cell: one => one.told ? yes_or_no(one.told.Healthy) : '–' },
    { title: 'Term', class: 'number second', cell: one => of(one, told => told.LastTerm) },
    { title: 'Last index', class: 'number second',
      cell: one => of(one, told => number(told.LastIndex)) },
    { title: 'Lag', class: 'number',
      cell: one => of(one, told => number(Math.max(0, last - told.LastIndex))) },
    { title: 'Last contact', class: 'number second',
      cell: one => of(one, told => told.LastContact) },
    { title: 'Address', class: 'second address', cell: one => shown(one.Address) },
  ];
};

function raft_facts(servers, { self }) {
  const leader = servers.find(one => one.Leader);
  const stats = self.is?.Stats?.raft || {};
  return [
    facts(['Leader', leader ? shown(leader.Node) : 'none'],
      ['Term', leader?.told?.LastTerm || stats.term], ['Commit index', stats.commit_index],
      ['Applied index (this agent)', stats.applied_index],
        ['Raft state (this agent)', stats.state])];
}

function raft_section(view) {
  const { raft, health } = view.data;
  const told = new Map((health.is?.Servers || []).map(one => [one.ID, one]));
  const servers = (raft.is?.Servers || []).map(one => ({ ...one, told: told.get(one.ID) }));
  const last = servers.find(one => one.Leader)?.told?.LastIndex || 0;
  return h('section', { key: 'raft' }, h('h2', null, 'Raft'),
    quorum.is_lost ? server_table(view) : raft.text ? quiet(raft.text) : [
      raft_facts(servers, view.data),
      table(view, 'raft', 'Raft peers', raft_columns(last), servers, one => one.ID)],
    leader_changes(view));
}

function autopilot_section({ health, autopilot }) {
  const set = autopilot.is || {};
  return h('section', { key: 'autopilot' }, h('h2', null, 'Autopilot'),
    health.text ? quiet(health.text) : facts(
      ['State', yes_or_no(health.is.Healthy, 'healthy', 'unhealthy')],
      ['Failure tolerance', String(health.is.FailureTolerance)],
      ['Dead server cleanup', autopilot.is && (set.CleanupDeadServers ? 'yes' : 'no')],
      ['Last contact threshold', set.LastContactThreshold],
      ['Server stabilization time', set.ServerStabilizationTime],
      ['Max trailing logs', set.MaxTrailingLogs]));
}

function members_section(view) {
  const { members } = view.data, places = view.places?.is;
  const is_here = place.datacenter === place.own;
  const title = members.is?.length ? count(members.is.length, is_here ? 'member' : 'server')
    : 'Members';
  return h('section', { key: 'members' }, h('h2', null, title),
    !is_here && quiet('For a remote datacenter, only the servers are listed. ',
      link(url('nodes'), 'All nodes')),
    members.is?.length ? members_table(view, with_server_states(view, members.is), places)
      : quiet(members.text || 'This token cannot read any member.'),
    h('h3', null, 'Round-trip times'), view.places && matrix(places));
}

function draw(view) {
  const waiting = not_yet(view);
  if (waiting)
    return [heading(view, 'Cluster'), cluster_tabs(view), recovery_section(view), waiting];
  return [
    heading(view, 'Cluster'), cluster_tabs(view), recovery_section(view),
    raft_section(view), autopilot_section(view.data), backup_section(view), host_section(view),
    members_section(view),
    metrics_section(view, view.data.metrics, view.busy)];
}

export const cluster = { title: 'Cluster', open, draw };
