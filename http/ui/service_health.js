// The health of services, counted in instances. An instance is healthy if it is
// passing or warning, because DNS and proxies then send it traffic by default.

import { h } from './view.js';
import { follow } from './live.js';
import { bar, status } from './parts.js';

export const with_totals = row => ({ ...row, healthy: row.Passing + row.Warning,
  total: row.Passing + row.Warning + row.Critical + row.Maintenance });

// `instances` come from `with_sidecars`.
export const summarize = instances => with_totals(Object.fromEntries(
  ['Passing', 'Warning', 'Critical', 'Maintenance'].map(name =>
    [name, instances.filter(({ state }) => state === name.toLowerCase()).length])));

const health_rank = row => [!row.healthy && row.Critical, !row.healthy, row.Critical,
  row.Warning, row.Maintenance, true].findIndex(Boolean);

// Calls `on_services` with all services.
export const follow_service_health = (view, on_services) =>
  follow(view, '/v1/internal/ui/services', { 'instance-health': '' },
    rows => on_services(rows.map(with_totals)));

const counts = row => ({ passing: row.Passing, warning: row.Warning, critical: row.Critical,
                         maintenance: row.Maintenance });

export const healthy_share = row => status(row.Critical > row.healthy ? 'critical'
  : ['critical', 'maintenance', 'warning', 'warning', 'passing', 'passing'][health_rank(row)],
  `${row.healthy} of ${row.total} healthy`);

export function health_bar(row) {
  const text = [row.Critical && `${row.Critical} critical`, row.Warning && `${row.Warning} warning`,
    row.Maintenance && `${row.Maintenance} in maintenance`].filter(Boolean).join(', ');
  return h('span', { class: 'tally' }, bar(counts(row)),
    h('span', { class: 'counts', title: text }, healthy_share(row), ' ', h('small', null, text)));
}
