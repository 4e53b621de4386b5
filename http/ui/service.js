// One service: its instances, their checks, and whether DNS and ?passing return
// them.

import { h } from './view.js';
import { path_of, place } from './api.js';
import { by, count } from './format.js';
import { change_strip, follow_strip } from './changes.js';
import { check_list } from './checks.js';
import { returned_by, Witness } from './health.js';
import { order_buttons } from './orders.js';
import {
  button, chips, counts_of, crumbs, facts, filter_box, heading, link, link_to, matches, none,
  not_yet, notice, row, shown, status, tally, troubles, url, worst,
} from './parts.js';
import { read_watchers, watcher_section } from './watchers.js';

const CARDS_MAX = 100; // shown at first; the filter finds the others
const OPEN_MAX = 4; // of more instances, each has one line until it is opened

const RANK = { critical: 0, warning: 1, passing: 2, none: 3 };
const address = one => one.Service.Address || one.Node.Address;
const id_of = one => `${one.Node.Node}\n${one.Service.ID}`;

function open(view) {
  view.witness = new Witness();
  view.many = CARDS_MAX;
  view.unfolded = new Map();
  follow_strip(view, { service: view.name });
  read_watchers(view, { service: view.name });
  view.follow(path_of('health', 'service', view.name), {}, instances => {
    view.witness.look(instances.flatMap(one => one.Checks));
    view.data = instances.sort(by(one => `${RANK[worst(one.Checks)]} ${id_of(one)}`));
  });
}

const answer = (what, { yes, why }) => h('p', { key: what, class: 'answer' },
  what, ': ', status(yes ? 'passing' : 'critical', yes ? 'yes' : 'no'), ', because ', shown(why));

const pairs = map => Object.keys(map || {}).length
  ? h('ul', { class: 'pairs' }, Object.keys(map).sort().map(name =>
      h('li', { key: name }, shown(name), ' = ', shown(map[name])))) : null;

function card(view, one) {
  const { Service, Node, Checks } = one;
  const returned = returned_by(one, place.agent?.DebugConfig?.DNSOnlyPassing);
  const health = worst(Checks);
  const { Passing, Warning } = Service.Weights || {};
  const id = id_of(one);
  const is_open = view.unfolded.get(id) ?? view.data.length <= OPEN_MAX;
  const turn = ({ target }) => {
    if (target.open === is_open) return;
    view.unfolded.set(id, target.open);
    view.redraw();
  };
  return h('details', { key: id, class: 'card', 'aria-label': Service.ID,
                        open: is_open, ontoggle: turn },
    h('summary', { class: 'line' }, status(health === 'none' ? 'passing' : health),
      h('h2', null, shown(Service.ID)),
      !is_open && h('span', { class: 'quiet' }, shown(Node.Node), ' ', shown(address(one)), ':',
        Service.Port, returned.passing.yes ? '' : [', ', shown(returned.passing.why)])),
    is_open && [row(order_buttons(view, Node.Node, Checks, Service)),
    facts(['Node', link_to('nodes', Node.Node)],
      ['Address', h('span', { class: 'mono' }, shown(address(one)), ':', Service.Port)],
      ['Kind', Service.Kind],
      ['Weights', `${Passing ?? 1} passing, ${Warning ?? 1} warning; now ${
        health === 'warning' ? Warning ?? 1 : health === 'critical' ? 0 : Passing ?? 1}`],
      ['Tags', Service.Tags?.length ? chips(Service.Tags) : null],
      ['Meta', pairs(Service.Meta)]),
    answer('Returned by DNS', returned.dns), answer('Returned by ?passing', returned.passing),
    check_list(Checks, view.witness)]);
}

const of_all = instances => ({
  passing: instances.filter(one => ['passing', 'none'].includes(worst(one.Checks))).length,
  warning: instances.filter(one => worst(one.Checks) === 'warning').length,
  critical: instances.filter(one => worst(one.Checks) === 'critical').length,
});

function draw(view) {
  const head = [crumbs(link(url('services'), 'Services'), shown(view.name)),
                heading(view, shown(view.name))];
  const waiting = not_yet(view);
  if (waiting) return [head, waiting];
  if (!view.data.length)
    return [head, notice('quiet', none('No instances'), 'No instance is registered with this name. '
      + 'New instances appear here automatically.'), change_strip(view),
    watcher_section(view)];
  const some = view.data.filter(one => matches(view, one.Service.ID, one.Node.Node, address(one),
    one.Service.Tags || [], troubles(counts_of(one.Checks)), one.Checks.map(check => check.Name)));
  return [head,
    h('p', { class: 'summary' }, count(view.data.length, 'instance'), ' ',
      tally(of_all(view.data)), ' ',
      link(url('lookup', '', { ask: view.name }), 'Troubleshoot a lookup')),
    filter_box(view, 'Filter by instance, node, address, tag or health'),
    some.slice(0, view.many).map(one => card(view, one)),
    some.length > view.many && button(`Show ${count(some.length - view.many, 'more instance')}`,
      () => { view.many = Infinity; view.redraw(); }),
    !some.length && notice('quiet', 'No instance matches', 'Clear the filter to see all.'),
    change_strip(view), watcher_section(view)];
}

const trouble = view => {
  const bad = of_all(view.data).critical;
  return bad && `${bad} of ${view.data.length} critical`;
};

export const service = { title: view => view.name, open, draw, trouble };
