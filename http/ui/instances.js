// The instances of a service: one row each, which expands to its details.

import { h } from './view.js';
import { check_list } from './checks.js';
import { is_held, zone_of } from './discovery.js';
import { dns_verdict, yes_or_no } from './dns.js';
import { failure_reason, instance_id, returned_by, STATES } from './health.js';
import { order_buttons } from './orders.js';
import {
  button, chips, copyable, facts, fitting_chips, link_to, row, shown, status, worst,
} from './parts.js';
import { table } from './table.js';

export function endpoint({ Service, Node }) {
  const host = Service.Address || Node.Address;
  return !Service.Port ? host : `${host.includes(':') ? `[${host}]` : host}:${Service.Port}`;
}

const answer = (what, { yes, why }) => h('p', { key: what, class: 'answer' },
  what, ': ', yes_or_no(yes), ', because ', shown(why));

const pairs = map => Object.keys(map || {}).length
  ? h('ul', { class: 'pairs' }, Object.keys(map).sort().map(name =>
      h('li', { key: name }, shown(name), ' = ', shown(map[name])))) : null;

function details(view, instance) {
  const { Service, Node, Checks, sidecars } = instance;
  const returned = returned_by(instance, view.dns?.OnlyPassing);
  const { Passing = 1, Warning = 1 } = Service.Weights || {};
  const weight = instance.HeldByFloor ? Passing
    : { warning: Warning, critical: 0 }[worst(Checks)] ?? Passing;
  return h('div', { class: 'sides' },
    h('div', null,
      facts(['ID', copyable(Service.ID, 'the instance ID')], ['Node', link_to('nodes', Node.Node)],
        ['Address', copyable(endpoint(instance), 'the address')], ['Kind', Service.Kind],
        ['Weights', `${Passing} passing, ${Warning} warning; now ${weight}`],
        sidecars.length && ['Sidecar', sidecars.map(proxy =>
          [link_to('services', proxy.Service.Service), ' '])],
        ['Zone', instance.Locality && shown(zone_of(instance))], ['Meta', pairs(Service.Meta)]),
      chips(Service.Tags),
      answer('Returned by DNS', dns_verdict(view.dns, instance, returned.dns)),
      answer('Returned by ?passing', returned.passing),
      row(order_buttons(view, Node.Node, Checks,
        { service: Service, sidecars: sidecars.map(proxy => proxy.Service) }))),
    check_list(instance.all_checks, view.witness));
}

function cause(instance) {
  const check = ['critical', 'warning'].map(state =>
    instance.all_checks.find(({ Status }) => Status === state)).find(Boolean);
  return check && h('small', { class: 'cause' },
    is_held(instance) && 'Held by the floor, although ', shown(failure_reason(check)));
}

// A single row starts expanded.
export function instance_table(view, instances) {
  const is_open = instance => view.expanded.get(instance_id(instance)) ?? instances.length === 1;
  const toggle = instance => button(shown(instance.Service.ID), () => {
    view.expanded.set(instance_id(instance), !is_open(instance));
    view.redraw();
  }, { class: 'expander', title: instance.Service.ID, 'aria-expanded': String(is_open(instance)) });
  return table(view, 'instances', 'Instances', [
    { title: 'Instance', sort: ({ Service }) => Service.ID, cell: toggle },
    { title: 'Status', class: 'state', sort: ({ state }) => STATES.indexOf(state),
      cell: ({ state }) => status(state) },
    { title: 'Node', sort: ({ Node }) => Node.Node,
      cell: ({ Node }) => link_to('nodes', Node.Node) },
    { title: 'Address', class: 'second endpoint', sort: endpoint,
      cell: instance => copyable(endpoint(instance), `the address of ${instance.Service.ID}`) },
    { title: 'Tags', class: 'second tags', cell: ({ Service }) => fitting_chips(Service.Tags) },
  ], instances, instance_id,
  { details: instance => is_open(instance) ? details(view, instance) : cause(instance),
    limit: view.limit });
}
