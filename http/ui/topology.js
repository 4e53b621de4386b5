// The graph of a service: its downstreams and upstreams, what intentions allow
// between them, and the state of their proxies.

import { h } from './view.js';
import { access, explain, get, is_partial, place } from './api.js';
import { by, clock } from './format.js';
import { follow, poll, POLL_MS } from './live.js';
import { follow_proxies, PROXY_STATES } from './mesh.js';
import { link, link_to, none, notice, quiet, shown, status, url } from './parts.js';
import { follow_service_health, healthy_share } from './service_health.js';

const DECISIONS = { allow: ['passing', 'allowed'], deny: ['critical', 'denied'],
                    'by-request': ['warning', 'per request'] };

export function open_topology(view) {
  follow(view, '/v1/connect/topology', {}, calls => { view.data = { calls: calls || [] }; });
  poll(view, POLL_MS, async signal => {
    view.intentions = await get('/v1/connect/intentions', {}, signal);
  });
  follow_service_health(view, services => { view.services = services; });
  follow_proxies(view);
}

// `near` is the end of an edge where this service is: 'Source' or 'Destination'.
// Transparent proxies declare no upstreams, so intentions are edges as well.
function edges_of(view, near, far) {
  const is_remote = call => call.Datacenter && call.Datacenter !== place.datacenter;
  const edges = view.data.calls
    .filter(call => call[near] === view.name && (near === 'Source' || !is_remote(call)))
    .map(call => ({ name: call[far], datacenter: is_remote(call) && call.Datacenter,
                    decision: call.Decision, rule: call.Intention, is_declared: true }));
  for (const intention of view.intentions || []) {
    const name = intention[`${far}Name`];
    if (intention[`${near}Name`] === view.name && !intention.SourcePeer
        && !edges.some(edge => edge.name === name && !edge.datacenter))
      edges.push({ name, decision: intention.Action || 'by-request',
                   rule: `${intention.SourceName} => ${intention.DestinationName}` });
  }
  return edges.sort(by(edge => `${+!edge.is_declared} ${+(edge.decision !== 'deny')}${edge.name}`));
}

// The worst first.
const proxies_of = (view, name) => view.proxies?.is?.filter(({ Service }) => Service === name);

function service_state(view, name) {
  const health = view.services?.find(service => service.Name === name);
  const [proxy] = proxies_of(view, name) || [];
  const [level, text] = PROXY_STATES[proxy?.Status] || [];
  return h('div', { class: 'line' }, health ? healthy_share(health)
    : view.services && (is_partial() ? status('none', 'not visible')
      : status('critical', 'not registered')), proxy && status(level, `proxy: ${text}`));
}

const vertex = (view, edge) => h('li', { key: `${edge.name} ${edge.datacenter}` },
  h('div', { class: `vertex ${edge.decision}${edge.is_declared ? '' : ' implied'}` },
    h('strong', null, edge.name === '*' ? 'Any other service'
      : edge.datacenter ? shown(`${edge.name} in ${edge.datacenter}`)
        : link(url('services', edge.name, { tab: 'topology' }), shown(edge.name))),
    edge.name !== '*' && !edge.datacenter && service_state(view, edge.name),
    h('div', null, status(...DECISIONS[edge.decision]), ' by ',
      edge.rule ? link(url('access', 'intentions'), shown(edge.rule)) : 'the default policy')));

// The rows of a list have equal heights, so no position has to be measured.
const connectors = (edges, is_inbound) => h('svg', { viewBox: `0 0 10 ${edges.length}`,
  preserveAspectRatio: 'none', 'aria-hidden': 'true' }, edges.map((edge, i) => {
  const ends = [i + 0.5, edges.length / 2];
  const [from, to] = is_inbound ? ends : ends.reverse();
  return h('path', { class: `${edge.decision}${edge.is_declared ? '' : ' implied'}`,
                     d: `M0 ${from} C5 ${from} 4 ${to} 9 ${to}` });
}));

const side = (view, name, title, edges) => [h('h2', { class: name }, title),
  h('div', { class: `side ${name}` }, edges.length
    ? [h('ul', null, edges.map(edge => vertex(view, edge))),
      connectors(edges, name === 'downstreams')] : quiet(none(`No ${name}`)))];

export function draw_topology(view) {
  const downstreams = edges_of(view, 'Destination', 'Source');
  const rejected = proxies_of(view, view.name)?.find(proxy => proxy.Status === 'refused');
  return [
    rejected && notice('bad', 'A proxy rejected its configuration', shown(rejected.ID), ' on ',
      link_to('nodes', rejected.Node), ': ', shown(rejected.Error)),
    h('div', { class: 'topology', key: 'topology' },
      side(view, 'downstreams', 'Downstreams', downstreams),
      h('div', { class: `vertex center${downstreams.length ? ' called' : ''}` },
        h('strong', null, shown(view.name)), service_state(view, view.name)),
      side(view, 'upstreams', 'Upstreams', edges_of(view, 'Source', 'Destination'))),
    quiet('Solid lines are upstreams that a proxy declares; dashed lines are intentions alone. ',
      'Without an intention, connections are ',
      (access.intention_policy || access.policy) === 'deny' ? 'denied.' : 'allowed.'),
    view.proxies?.at && quiet(`The state of the proxies is as of ${clock(view.proxies.at)}.`),
    view.proxies?.error && quiet('Failed to read the state of the proxies: ',
      explain(view.proxies.error).text)];
}
