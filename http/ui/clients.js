// The busiest clients of a datacenter, their rate limits, and what stores the most.

import { h } from './view.js';
import { access, explain, get } from './api.js';
import { clock, moment, number, size } from './format.js';
import { poll, poll_part } from './live.js';
import {
  button, command, heading, link_to, not_yet, notice, quiet, row, shown, tabs, url,
} from './parts.js';
import { may } from './permissions.js';
import { table } from './table.js';

const POLL_MS = 5_000;
const STORED_MS = 600_000; // a server visits every key for it

const seconds = nanoseconds => `${(nanoseconds / 1e9).toFixed(3)} s`;

// The title, the value of ?sort, the field and its format.
const MEASURES = [
  ['Requests', 'requests', 'Requests', number],
  ['DNS', 'dns', 'DNSQueries', number],
  ['CPU', 'cpu', 'CPUNanoseconds', seconds],
  ['Bytes', 'bytes', 'Bytes', size],
  ['Memory', 'memory', 'MemoryBytes', size],
  ['Watches', 'watches', 'Watches', number],
  ['Rejected', 'rejections', 'Rejections', number],
];

const sort_of = view => view.query.get('sort') || 'cpu';
const key_of = client => [client.AccessorID, client.User, client.Host, client.Node].join('\n');

export const cluster_tabs = view => tabs('Cluster', [
  [url('cluster'), 'Servers and members', view.name !== 'clients'],
  (view.name === 'clients' || may('read', 'operator'))
    && [url('cluster', 'clients'), 'Busiest clients', view.name === 'clients']].filter(Boolean));

function open(view) {
  const read = async (path, query, signal) => {
    const body = await get(path, query, signal);
    access.filtered ||= body.FilteredByACLs;
    return body;
  };
  view.refresh = poll(view, POLL_MS, async signal => {
    view.data = await read('/v1/operator/clients', { sort: sort_of(view) }, signal);
  });
  view.refresh_stored = poll_part(view, 'stored', STORED_MS,
    signal => read('/v1/operator/clients/storage', {}, signal));
}

function subject({ AccessorID, Description, User, Host, Node }) {
  if (AccessorID)
    return [shown([Description || 'Token', User && `(${User})`].join(' ').trim()),
      h('small', { class: 'quiet' }, shown(AccessorID))];
  if (User) return shown(User);
  return Host === Node ? link_to('nodes', Node)
    : [shown(Host), h('small', { class: 'quiet' }, 'through ', shown(Node))];
}

const section = (view, id, title, columns, rows, key) => rows.length > 0
  && h('section', { key: id, class: 'usage' }, h('h2', null, title),
    table(view, id, title, columns, rows, key, { limit: rows.length }));

const usage_section = (view, name, title) => section(view, `busy-${name.toLowerCase()}s`, title, [
  { title: name, class: 'subject', cell: subject },
  ...MEASURES.map(([column, sort, field, format]) => ({
    title: column, class: sort === sort_of(view) ? 'number' : 'number second',
    cell: client => format(client[field]) })),
], view.data[`${name}s`], key_of);

const limit_section = view => section(view, 'rate-limits', 'Rate limits', [
  { title: 'Client', class: 'subject', cell: ({ Kind, Name }) =>
    Kind === 'host' ? shown(Name) : subject(
      view.data.Clients.find(client => client.AccessorID === Name) || { AccessorID: Name }) },
  { title: 'Per second', class: 'number', cell: limit => number(limit.Rate) },
  { title: 'Expires', class: 'second', cell: limit => moment(limit.ExpirationTime) },
], view.data.Limits, limit => limit.Kind + limit.Name);

function stored_sections(view) {
  const { is: { Prefixes, Services } = {}, error, at } = view.stored || {};
  if (error) return notice('care', 'Failed to list the stored data', explain(error).text);
  const columns = (title, counted, page) => [
    { title, class: 'name', cell: ({ Name }) => Name ? link_to(page, Name) : '(top level)' },
    { title: counted, class: 'number', cell: group => number(group.Count) },
    { title: 'Size', class: 'number', cell: group => size(group.Bytes) }];
  return view.stored && [
    section(view, 'large-prefixes', 'Largest key prefixes', columns('Prefix', 'Keys', 'kv'),
      Prefixes, group => group.Name),
    section(view, 'large-services', 'Largest services', columns('Service', 'Instances', 'services'),
      Services, group => group.Name),
    row(button('Refresh', view.refresh_stored),
      h('span', { class: 'quiet' }, `The stored data is as of ${clock(at)}.`))];
}

const sort_menu = view => h('label', null, 'Sort by ', h('select', {
  onchange: event => {
    view.set_query('sort', event.target.value);
    view.refresh();
  } },
MEASURES.map(([title, sort]) =>
  h('option', { key: sort, value: sort, selected: sort === sort_of(view) }, title))));

const draw = view => [heading(view, 'Busiest clients'), cluster_tabs(view), not_yet(view) || [
  view.data.Servers.filter(server => server.Error).map(server => notice('care',
    `The clients of server ${server.Node} (${server.Address}) are missing`, shown(server.Error))),
  h('div', { class: 'actions' }, sort_menu(view),
    h('span', { class: 'quiet' }, `Totals of the last ${view.data.Minutes} minutes.`)),
  usage_section(view, 'Client', 'Tokens, and hosts without a token'),
  quiet('To slow a client down, run ',
    command('praetor operator rate-limit set -rate=50 -accessor-id=ID'), ' or pass -host=HOST.'),
  limit_section(view), usage_section(view, 'User', 'Users'),
  usage_section(view, 'Host', 'Hosts, with or without a token'), stored_sections(view)]];

export const clients = { title: 'Busiest clients', open, draw };
