// Sections of the cluster page: leader changes, enrolled hosts and backups.

import { h } from './view.js';
import { by, clock, count, duration, moment, size } from './format.js';
import { state_sign } from './members.js';
import {
  button, command, facts, link, link_to, notice, quiet, row, shown, url,
} from './parts.js';
import { may } from './permissions.js';
import { with_server_states } from './servers.js';
import { short_table, table } from './table.js';

const BACKUPS_MAX = 10;

const leader_columns = [
  { title: 'Elected', cell: change => moment(change.Time) },
  { title: 'Leader', cell: ({ After }) => shown(After.Node || After.ID) },
  { title: 'Previous', cell: ({ Before }) => shown(Before?.Node || Before?.ID || '–') },
  { title: 'Term', class: 'number second', cell: change => change.After.Term },
];

export function leader_changes(view) {
  const { is: changes, text } = view.data.leaders;
  return [h('h3', null, 'Leader changes'), changes?.length
    ? [table(view, 'leaders', 'Leader changes, newest first', leader_columns,
      [...changes].reverse(), change => change.Index),
    quiet(link(url('changes', '', { kind: 'leader' }), 'Elections in the change history'))]
    : quiet(text || (may('read', 'operator') ? 'The change history has no election.'
      : 'Leader changes require operator:read.'))];
}

const host_columns = [
  { title: 'Host', class: 'name', sort: host => host.Node,
    cell: host => host.state === 'alive' ? link_to('nodes', host.Node) : shown(host.Node) },
  { title: 'State', sort: host => host.state,
    cell: host => state_sign(host.state) },
  { title: 'Role', sort: host => host.Role, cell: host => host.Role },
  { title: 'Keys', class: 'second', sort: host => host.keys, cell: host => host.keys },
  { title: 'Enrolled', class: 'second', sort: host => host.EnrolledAt,
    cell: host => moment(host.EnrolledAt) },
];

function host_table(view, { Hosts, Generation }) {
  const states = new Map(with_server_states(view, view.data.members.is || [])
    .map(member => [member.Name, member.state]));
  const hosts = Hosts.map(host => ({ ...host,
    state: host.Revoked ? 'revoked' : states.get(host.Node) || 'unknown',
    keys: host.Revoked ? '–' : host.Generation < Generation ? 'pending' : 'current' }));
  // Hosts that need attention come first.
  hosts.sort(by(host => host.Node)).sort(by(host => ['alive', 'revoked'].indexOf(host.state)));
  return short_table(view, 'hosts', 'Enrolled hosts', host_columns, hosts, host => host.ID);
}

export function host_section(view) {
  const { is: cluster, text } = view.data.enrollment;
  return h('section', { key: 'hosts' }, h('h2', null, 'Enrolled hosts'),
    cluster?.Enabled ? host_table(view, cluster)
      : quiet(text || 'None: this cluster was not created with “praetor cluster init”.'));
}

const backup_columns = [
  { title: 'Saved', class: 'saved', cell: backup => moment(backup.Time) },
  { title: 'Size', class: 'number', cell: backup => size(backup.Size) },
  { title: 'Key', class: 'key second',
    cell: ({ Key }) => Key || 'unknown' },
  { title: 'Location', class: 'location', cell: ({ Location, Servers, NeedsJoin }) => [
    Servers?.length > 0 && !Location.startsWith('s3://') && [shown(Servers.join(', ')), ': '],
    shown(Location),
    NeedsJoin && h('div', { class: 'quiet' }, 'The CA was rotated after this backup. If it is '
      + 'restored into new servers, clients must join again.')] },
];

function backup_list(view) {
  const { is: list, text, at } = view.backup_files || { text: 'Listing the backups' };
  if (!list) return quiet(text);
  const newest = [...list.Backups].sort(by(backup => backup.Name)).reverse().slice(0, BACKUPS_MAX);
  return [
    list.Errors.map(failure => notice('care',
      `Failed to list the backups of server ${failure.Server}`, shown(failure.Error))),
    newest.length > 0 && table(view, 'backups', 'Backups, newest first', backup_columns, newest,
      backup => `${backup.Servers} ${backup.Location}`),
    row(button('Refresh', view.refresh_backups),
      h('span', { class: 'quiet' }, `The list is as of ${clock(at)}.`)),
    list.Backups.length > BACKUPS_MAX && quiet(`To list all ${
      count(list.Backups.length, 'backup')}, run `, command('praetor snapshot list'))];
}

function schedule_facts({ Last, Location, IntervalSeconds, Retain, Thinned, Key }, list) {
  // A new leader may not see the backups on its predecessor's disk.
  const listed = list?.Backups.find(backup => list.Cluster && backup.Cluster === list.Cluster);
  return facts(
    ['Last successful backup', Last ? `${duration(Math.max(Last.AgeSeconds, 1))} ago`
      : listed ? moment(listed.Time) : 'none'],
    ...Location ? [['Location', shown(Location)],
      ['Schedule', `every ${duration(IntervalSeconds)}, keeping ${Retain || 'all'}${
        Thinned ? ', and older ones by hour, day and week' : ''}`],
      ['Encryption key', Key || 'none']] : []);
}

export function backup_section(view) {
  const { is: schedule, text } = view.data.backups;
  const { Enabled, Failure, Warning } = schedule || {};
  return h('section', { key: 'backups' }, h('h2', null, 'Backups'),
    Failure && notice('bad', `The backup of ${moment(Failure.Time)} failed`, shown(Failure.Reason)),
    Warning && notice('care', 'Check the backups', shown(Warning)),
    Enabled ? schedule_facts(schedule, view.backup_files?.is)
      : quiet(text || 'Scheduled backups are disabled: snapshot.path is not set.'),
    (schedule || view.backup_files?.is) && backup_list(view));
}
