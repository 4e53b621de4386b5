// One service: its instances, or its place in the mesh.

import { h } from './view.js';
import { is_partial, path_of } from './api.js';
import { change_strip, follow_strip } from './changes.js';
import { floor_notice } from './discovery.js';
import { dns_notice, follow_dns } from './dns.js';
import { filter_bar, passes } from './filters.js';
import { by, count } from './format.js';
import { instance_id, STATES, with_sidecars, Witness } from './health.js';
import { endpoint, instance_table } from './instances.js';
import { follow } from './live.js';
import {
  button, copyable, crumbs, heading, link, matches, none, not_yet, notice, row, shown, tabs, url,
} from './parts.js';
import { health_bar, summarize } from './service_health.js';
import { draw_topology, open_topology } from './topology.js';
import { read_watchers, watcher_section } from './watchers.js';

const ROWS_MAX = 100; // shown at first; the filter finds the others

const shows_topology = view => view.query.get('tab') === 'topology';

function open(view) {
  if (shows_topology(view)) return open_topology(view);
  view.witness = new Witness();
  view.limit = ROWS_MAX;
  view.expanded = new Map();
  follow_strip(view, { service: view.name });
  read_watchers(view, { service: view.name });
  const refresh_dns = follow_dns(view, view.name, 'service');
  const lists = {}, indexes = {};
  for (const kind of ['service', 'connect'])
    follow(view, path_of('health', kind, view.name), {}, (entries, _, { index }) => {
      if (view.data && index !== indexes[kind]) refresh_dns();
      indexes[kind] = index;
      lists[kind] = entries || [];
      if (!lists.service || !lists.connect) return;
      view.data = with_sidecars(lists.service, lists.connect)
        .sort(by(instance => `${STATES.indexOf(instance.state)} ${instance_id(instance)}`));
      view.witness.look(view.data.flatMap(instance => instance.all_checks));
    });
}

const meta_of = ({ Meta }) => Object.entries(Meta || {}).map(pair => pair.join('='));

function instance_section(view) {
  if (!view.data.length)
    return notice('quiet', none('No instances'), is_partial() ? 'ACLs may hide them.'
      : 'No instance is registered with this name. New instances appear here automatically.');
  const tags_of = instance => instance.Service.Tags || [];
  const some = view.data.filter(instance =>
    passes(view, { status: [instance.state], tag: tags_of(instance) })
    && matches(view, instance.Service.ID, instance.Node.Node, endpoint(instance), tags_of(instance),
      instance.Node.Address, meta_of(instance.Service), meta_of(instance.Node),
      instance.state, instance.all_checks.map(check => check.Name)));
  return [
    h('p', { class: 'summary line' }, h('span', null, count(view.data.length, 'instance')),
      health_bar(summarize(view.data)),
      link(url('lookup', '', { ask: view.name }), 'Troubleshoot a lookup'),
      view.dns?.Name && copyable(view.dns.Name.replace(/\.$/, ''), 'the DNS name')),
    dns_notice(view.dns), floor_notice(view.data),
    filter_bar(view, 'Filter by instance, node, address or key=value', view.data.flatMap(tags_of)),
    some.length ? instance_table(view, some)
      : notice('quiet', 'No instance matches', 'Clear the filters to see all.'),
    some.length > view.limit && row(button(
      `Show ${count(some.length - view.limit, 'more instance')}`,
      () => { view.limit = Infinity; view.redraw(); }))];
}

const draw = view => [
  crumbs(link(url('services'), 'Services'), shown(view.name)), heading(view, shown(view.name)),
  tabs('Service', [[url('services', view.name), 'Instances', !shows_topology(view)],
    [url('services', view.name, { tab: 'topology' }), 'Topology', shows_topology(view)]]),
  not_yet(view) || (shows_topology(view) ? draw_topology(view)
    : [instance_section(view), change_strip(view), watcher_section(view)])];

function trouble(view) {
  const critical = !shows_topology(view) && summarize(view.data).Critical;
  return critical && `${critical} of ${view.data.length} critical`;
}

export const service = { title: view => view.name, open, draw, trouble };
