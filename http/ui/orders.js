// The buttons that act on any node or instance. The servers pass each order on
// to that node's agent, or change the catalogue if it has none.

import { h } from './view.js';
import { act, ask_for_input } from './actions.js';
import { get, path_of, put } from './api.js';
import { in_maintenance } from './health.js';
import { button, field, notice, shown, submit_row } from './parts.js';
import { may_write } from './permissions.js';

// 'passing', 'critical', or undefined for a node without an agent.
const agent_state = checks =>
  checks.find(one => one.CheckID === 'serfHealth' && !one.ServiceID)?.Status;

const RETURNS = 'Its agent is down, and registers it again when it returns.';

const give = (verb, node, service, query) =>
  put(`/v1/operator/node/${verb}`, { node, 'service-id': service?.ID, ...query });

const weight = (label, name, min, initial = 1) =>
  field(label, { name, type: 'number', min, max: '65535', required: true, initial });

// Traffic of the mesh goes by the weights of the sidecars.
function ask_for_weights(view, what, node, service, sidecars) {
  const names = list => list.map(proxy => `“${proxy.ID}”`).join(', ');
  const is_writable = proxy => may_write('service', proxy.Service);
  const [included, denied] = [true, false].map(wanted =>
    sidecars.filter(proxy => is_writable(proxy) === wanted));
  const subject = what + (included.length ? ` and its sidecar ${names(included)}` : '');
  const exception = denied.length
    ? ` Your token cannot change the sidecar ${names(denied)}, so the mesh keeps its weights.` : '';
  ask_for_input(view, `Weights of ${what}`, close => [
    h('p', null, shown(`The weights of ${subject} apply until it is registered again or its file `
      + `is reloaded.${exception}`)),
    weight('While passing', 'if-passing', '1', service.Weights?.Passing),
    weight('While warning', 'if-warning', '0', service.Weights?.Warning),
    submit_row('Set weights', close)], async of => {
    const weights = Object.fromEntries(new FormData(of));
    await give('weights', node, service, weights);
    for (const proxy of included)
      await give('weights', node, proxy, weights).catch(error => Promise.reject(Object.assign(error,
        { progress: `The weights of ${what} are set, but not those of “${proxy.ID}”.` })));
    return `The weights of ${subject} are set.${exception}`;
  });
}

function ask_to_deregister(view, what, node, checks, service) {
  ask_for_input(view, `Deregister ${what}?`, close => [
    h('p', null, service ? 'Its checks are also removed. An instance from a file returns on reload.'
      : `${agent_state(checks) === 'passing' ? 'Its agent leaves the cluster and shuts down. ' : ''
      }All its services, checks and sessions are removed.`),
    agent_state(checks) === 'critical' && notice('care', 'This only removes it for now', RETURNS),
    submit_row('Deregister', close)], async () => {
    const is_down = agent_state(await get(path_of('health', 'node', node))) === 'critical';
    await give('deregister', node, service);
    return is_down ? `The ${what} is removed from the catalog. ${RETURNS}`
      : `The ${what} is deregistered.`;
  });
}

// `checks` are those of the node; without a service, the node itself is meant.
export function order_buttons(view, node, checks, { service, sidecars = [], is_server }) {
  // The leader registers the servers itself, and no agent knows that instance.
  if (service?.ID === 'consul' && service.Service === 'consul') return null;
  if (!(service ? may_write('service', service.Service) : may_write('node', node))) return null;
  const what = service ? `instance “${service.ID}”` : `node “${node}”`;
  const maintain = async (enable, reason) => {
    await give('maintenance', node, service, { enable, reason });
    return `Maintenance mode is ${enable ? 'enabled' : 'disabled'} for ${what}.`;
  };
  const ask_for_reason = () => ask_for_input(view, `Maintenance of ${what}`, close => [
    h('p', null,
      'Adds a critical check: DNS and ?passing queries exclude it until maintenance ends.'),
    field('Reason', { name: 'reason' }), submit_row('Start maintenance', close)],
  of => maintain(true, of.elements.reason.value));
  // Asked now, so that the answers are there when the dialog opens.
  for (const proxy of sidecars) may_write('service', proxy.Service);
  // A running server rejects the order to leave.
  const can_deregister = service || agent_state(checks) !== 'passing'
    || (!is_server && may_write('agent', node));
  return [
    in_maintenance(checks, service?.ID)
      ? button('End maintenance', () => act(view, () => maintain(false)))
      : button('Start maintenance …', ask_for_reason),
    service && button('Weights …', () => ask_for_weights(view, what, node, service, sidecars)),
    can_deregister && button('Deregister …',
      () => ask_to_deregister(view, what, node, checks, service), { class: 'danger' })];
}
