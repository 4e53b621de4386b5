// The list of services, with their health.

import { h } from './view.js';
import { get } from './api.js';
import { count } from './format.js';
import {
  chips, filter_box, heading, link_to, matches, none, not_yet, notice, tally, troubles, worst_first,
} from './parts.js';
import { table } from './table.js';

const counts = one => ({
  passing: one.ChecksPassing, warning: one.ChecksWarning, critical: one.ChecksCritical });

const is_bad = one => one.ChecksCritical > 0;
const kinds_of = (view, one) => [...(view.kinds[one.Name] || [])].sort();

// The summary does not say how services are checked. That changes only with the
// registered instances, so it is read again only then.
async function learn_kinds(view, services, signal) {
  const registered = services.map(one => `${one.Name} ${one.InstanceCount}`).join('\n');
  if (registered === view.registered) return;
  const kinds = {};
  for (const check of await get('/v1/health/state/any', {}, signal))
    if (check.ServiceName)
      (kinds[check.ServiceName] ||= new Set()).add(check.Type || 'untyped');
  view.kinds = kinds;
  view.registered = registered;
  view.redraw();
}

const columns = view => [
  { title: 'Service', class: 'name', sort: one => one.Name.toLowerCase(),
    cell: one => link_to('services', one.Name) },
  { title: 'Health', class: 'health',
    sort: one => -(one.ChecksCritical * 1e6 + one.ChecksWarning),
    cell: one => tally(counts(one)) },
  { title: 'Instances', class: 'number', sort: one => -one.InstanceCount,
    cell: one => one.InstanceCount },
  { title: 'Check types', class: 'second', cell: one => chips(kinds_of(view, one)) },
  { title: 'Tags', class: 'second', cell: one => chips(one.Tags) },
];

function open(view) {
  view.kinds = {};
  view.follow('/v1/internal/ui/services', {}, async (services, index, signal) => {
    view.data = services.sort(worst_first(counts, one => one.Name));
    view.redraw();
    await learn_kinds(view, services, signal);
  });
}

function draw(view) {
  const waiting = not_yet(view);
  if (waiting) return [heading(view, 'Services'), waiting];
  const all = view.data;
  const some = all.filter(one =>
    matches(view, one.Name, one.Tags || [], kinds_of(view, one), troubles(counts(one))));
  const bad = all.filter(is_bad).length;
  return [
    heading(view, 'Services'),
    all.length > 0 && h('p', { class: 'summary' }, `${count(all.length, 'service')}, `,
      bad ? `${bad} with a critical check` : 'none with a critical check'),
    filter_box(view, 'Filter by name, tag, check type or health'),
    some.length ? table(view, 'services', 'Services', columns(view), some, one => one.Name)
      : all.length ? notice('quiet', 'No service matches', 'Clear the filter to see all.')
        : notice('quiet', none('No services')),
  ];
}

const trouble = view => {
  const bad = view.data.filter(is_bad).length;
  return bad && `${bad} critical`;
};

export const services = { title: 'Services', open, draw, trouble };
