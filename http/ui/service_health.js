// The health of services, counted in instances. An instance is healthy if it is
// passing or warning, because DNS and proxies then send it traffic by default.

import { h } from './view.js';
import { get } from './api.js';
import { with_sidecars } from './health.js';
import { bar, status } from './parts.js';

export const with_totals = row => ({ ...row, healthy: row.Passing + row.Warning,
  total: row.Passing + row.Warning + row.Critical + row.Maintenance });

// `instances` come from `with_sidecars`.
export const summarize = instances => with_totals(Object.fromEntries(
  ['Passing', 'Warning', 'Critical', 'Maintenance'].map(name =>
    [name, instances.filter(({ state }) => state === name.toLowerCase()).length])));

// The instances on a node of /v1/internal/ui/nodes, with their sidecars folded in.
export function instances_on(Node) {
  const entries = Node.Services.map(Service => ({ Node, Service,
    Checks: Node.Checks.filter(check => ['', Service.ID].includes(check.ServiceID)) }));
  const all = with_sidecars(entries, entries);
  const folded = new Set(all.flatMap(instance => instance.sidecars.map(proxy => proxy.Service)));
  return all.filter(instance => !folded.has(instance.Service));
}

// Servers of older releases only count checks, but their node list has everything.
async function summarize_nodes(signal) {
  const all = (await get('/v1/internal/ui/nodes', {}, signal)).flatMap(instances_on);
  const services = new Map(all.map(({ Service }) => [Service.Service, []]));
  for (const instance of all) services.get(instance.Service.Service).push(instance);
  return [...services].map(([Name, instances]) => ({
    Name, Kind: instances[0].Service.Kind, CheckTypes: [], ...summarize(instances),
    Sidecars: instances[0].sidecars.map(proxy => proxy.Service.Service),
    Tags: [...new Set(instances.flatMap(({ Service }) => Service.Tags || []))] }));
}

export const health_rank = row => [!row.healthy && row.Critical, !row.healthy, row.Critical,
  row.Warning, row.Maintenance, true].findIndex(Boolean);

// Converts the response to ?instance-health of any release.
export const service_rows = (rows, signal) =>
  rows.every(row => 'Passing' in row) ? rows.map(with_totals) : summarize_nodes(signal);

// Calls `on_services` with all services.
export const follow_service_health = (view, on_services) =>
  view.follow('/v1/internal/ui/services', { 'instance-health': '' },
    async (rows, _, signal) => on_services(await service_rows(rows, signal)));

const counts = row => ({ passing: row.Passing, warning: row.Warning, critical: row.Critical,
                         maintenance: row.Maintenance });

// The values of the status filter that select a service.
export const states_of = row => [!row.healthy && 'down', row.Passing === row.total && 'passing',
  ['failed', 'drained', 'degraded'][health_rank(row)],
  ...['critical', 'warning', 'maintenance'].filter(state => counts(row)[state])].filter(Boolean);

export const healthy_share = row => status(row.Critical > row.healthy ? 'critical'
  : ['critical', 'maintenance', 'warning', 'warning', 'passing', 'passing'][health_rank(row)],
  `${row.healthy} of ${row.total} healthy`);

export function health_bar(row) {
  const text = [row.Critical && `${row.Critical} critical`, row.Warning && `${row.Warning} warning`,
    row.Maintenance && `${row.Maintenance} in maintenance`].filter(Boolean).join(', ');
  return h('span', { class: 'tally' }, bar(counts(row)),
    h('span', { class: 'counts', title: text }, healthy_share(row), ' ', h('small', null, text)));
}
