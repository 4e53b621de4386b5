// The list of services, with their health.

import { h } from './view.js';
import { filter_bar, STATUSES } from './filters.js';
import { count } from './format.js';
import { follow_page, paged_table } from './paging.js';
import {
  fitting_chips, heading, link, link_to, none, not_yet, notice, quiet, shown, url,
} from './parts.js';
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

const TAGS_MAX = 200; // the server's limit

// The filter is there before the data, so that typing can begin at once.
function draw(view) {
  const { Total, Matches, Tags = [] } = view.data || {};
  const q = view.query.get('q');
  return [
    heading(view, 'Services'),
    Total > 0 && h('p', { class: 'summary' }, `${count(Total, 'service')}, `,
      count_down(view) ? `${count_down(view)} without` : 'each with', ' a healthy instance'),
    filter_bar(view, 'Filter by name, tag, instance, node, address or key=value', Tags,
      [['down', 'No healthy instance'], ...STATUSES]),
    Tags.length >= TAGS_MAX && quiet(`The menu has the ${TAGS_MAX} most common tags. `
      + 'To find another one, type it into the filter.'),
    not_yet(view) || (Matches ? paged_table(view, service_list, 'Services')
      : Total ? notice('quiet', 'No service matches', 'Clear the filters to see all.')
        : notice('quiet', none('No services'))),
    q && quiet(link(url('nodes', '', { q }), 'Search the nodes for this text')),
  ];
}

const trouble = view => count_down(view) && `${count_down(view)} down`;

export const services = { title: 'Services', open, draw, trouble };
