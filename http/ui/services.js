// The list of services, with their health.

import { h } from './view.js';
import { filter_bar, STATUSES } from './filters.js';
import { count } from './format.js';
import { follow_page, paged_table } from './paging.js';
import { fitting_chips, heading, link_to, none, not_yet, notice, shown } from './parts.js';
import { health_bar, with_totals } from './service_health.js';

const check_types = service => service.CheckTypes.filter(type => type !== 'maintenance')
  .map(type => type || 'untyped');

const columns = [
  { title: 'Service', class: 'name two', order: 'name',
    cell: service => [h('div', { title: service.Name }, link_to('services', service.Name)),
      h('small', null, shown(service.Sidecars.length ? 'with sidecar' : service.Kind || ''))] },
  { title: 'Instances', class: 'health', order: 'health',
    cell: service => health_bar(with_totals(service)) },
  { title: 'Check types', class: 'second',
    cell: service => shown(check_types(service).join(', ')) },
  { title: 'Tags', class: 'second tags', cell: service => fitting_chips(service.Tags) },
];

export const service_list = {
  id: 'services', path: '/v1/internal/ui/services', query: () => ({ 'instance-health': '' }),
  columns,
};

const open = view => follow_page(view, service_list);
const count_down = view => view.data.Counts.down;

function draw(view) {
  const waiting = not_yet(view);
  if (waiting) return [heading(view, 'Services'), waiting];
  const { Total, Matches, Tags } = view.data;
  return [
    heading(view, 'Services'),
    Total > 0 && h('p', { class: 'summary' }, `${count(Total, 'service')}, `,
      count_down(view) ? `${count_down(view)} without` : 'each with', ' a healthy instance'),
    filter_bar(view, 'Filter by name, tag or check type', Tags,
      [['down', 'No healthy instance'], ...STATUSES]),
    Matches ? paged_table(view, service_list, 'Services')
      : Total ? notice('quiet', 'No service matches', 'Clear the filters to see all.')
        : notice('quiet', none('No services')),
  ];
}

const trouble = view => count_down(view) && `${count_down(view)} down`;

export const services = { title: 'Services', open, draw, trouble };
