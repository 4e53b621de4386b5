// The list of services, with their health.

import { h } from './view.js';
import { filter_bar, passes, STATUSES } from './filters.js';
import { count } from './format.js';
import {
  fitting_chips, heading, link_to, matches, none, not_yet, notice, shown,
} from './parts.js';
import { follow_service_health, health_bar, health_rank, states_of } from './service_health.js';
import { table } from './table.js';

const check_types = service => service.CheckTypes.filter(type => type !== 'maintenance')
  .map(type => type || 'untyped');

const columns = [
  { title: 'Service', class: 'name two', sort: service => service.Name.toLowerCase(),
    cell: service => [h('div', { title: service.Name }, link_to('services', service.Name)),
      h('small', null, shown(service.Sidecars.length ? 'with sidecar' : service.Kind || ''))] },
  { title: 'Instances', class: 'health', sort: health_rank, cell: health_bar },
  { title: 'Check types', class: 'second',
    cell: service => shown(check_types(service).join(', ')) },
  { title: 'Tags', class: 'second tags', cell: service => fitting_chips(service.Tags) },
];

const open = view => follow_service_health(view, services => { view.data = services; });
const count_down = view => view.data.filter(service => !service.healthy).length;

function draw(view) {
  const waiting = not_yet(view);
  if (waiting) return [heading(view, 'Services'), waiting];
  const all = view.data;
  const some = all.filter(service => passes(view, { status: states_of(service), tag: service.Tags })
    && matches(view, service.Name, service.Sidecars, service.Tags, check_types(service),
      states_of(service)));
  return [
    heading(view, 'Services'),
    all.length > 0 && h('p', { class: 'summary' }, `${count(all.length, 'service')}, `,
      count_down(view) ? `${count_down(view)} without` : 'each with', ' a healthy instance'),
    filter_bar(view, 'Filter by name, tag or check type', all.flatMap(service => service.Tags),
      [['down', 'No healthy instance'], ...STATUSES]),
    some.length ? table(view, 'services', 'Services', columns, some, service => service.Name)
      : all.length ? notice('quiet', 'No service matches', 'Clear the filters to see all.')
        : notice('quiet', none('No services')),
  ];
}

const trouble = view => count_down(view) && `${count_down(view)} down`;

export const services = { title: 'Services', open, draw, trouble };
