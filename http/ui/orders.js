// The buttons that act on any node or instance. The servers pass each order on
// to that node's agent, or change the catalogue if it has none.

import { h } from './view.js';
import { explain, put } from './api.js';
import { in_maintenance } from './health.js';
import { button, dialog, field, form, notice, submit_row } from './parts.js';
import { may_write } from './permissions.js';

// `checks` are those of the node; without a service, the node itself is meant.
export function order_buttons(view, node, checks, service, is_server) {
  if (!(service ? may_write('service', service.Service) : may_write('node', node))) return null;
  const what = service ? `instance “${service.ID}”` : `node “${node}”`;
  const give = (verb, query) =>
    put(`/v1/operator/node/${verb}`, { node, 'service-id': service?.ID, ...query });
  const close = () => view.ask_user(null);

  // The dialog stays with what was typed until the order is carried out.
  const ask = ({ verb, title, text, fields, submit, done, query }) => () => {
    let state;
    const send = of => {
      if (state === 'sent') return;
      state = 'sent';
      view.redraw();
      give(verb, { ...query, ...Object.fromEntries(new FormData(of)) })
        .then(() => { close(); view.say(done); }, error => { state = error; view.redraw(); });
    };
    view.ask_user(() => dialog(title, close, h('p', null, text), form(send, fields?.(),
      state === 'sent' ? notice('quiet', 'Waiting for the node')
        : state && notice('bad', 'The operation failed', explain(state).text),
      submit_row(submit, close))));
  };

  const end = () => give('maintenance', { enable: false }).then(
    () => view.say(`Maintenance mode is disabled for ${what}.`),
      error => view.say(explain(error).text));
  const weight = (label, name, min, initial = 1) =>
    field(label, { name, type: 'number', min, max: '65535', required: true, initial });
  const runs = checks.some(
    one => one.CheckID === 'serfHealth' && !one.ServiceID && one.Status === 'passing');
  // A running server rejects the order to leave.
  const can_deregister = service || !runs || (!is_server && may_write('agent', node));
  return [
    in_maintenance(checks, service?.ID) ? button('End maintenance', end)
      : button('Start maintenance …', ask({
        verb: 'maintenance', query: { enable: true }, title: `Maintenance of ${what}`,
        text: 'Adds a critical check: DNS and ?passing queries exclude it until maintenance ends.',
        fields: () => field('Reason', { name: 'reason' }), submit: 'Start maintenance',
        done: `Maintenance mode is enabled for ${what}.` })),
    service && button('Weights …', ask({
      verb: 'weights', title: `Weights of ${what}`,
      text: 'The weights apply until the instance is registered again or its file is reloaded.',
      fields: () => [weight('While passing', 'if-passing', '1', service.Weights?.Passing),
        weight('While warning', 'if-warning', '0', service.Weights?.Warning)],
      submit: 'Set weights', done: `The weights of ${what} are set.` })),
    can_deregister && button('Deregister …', ask({
      verb: 'deregister', title: `Deregister ${what}?`,
      text: service ? 'Its checks are also removed. An instance from a file returns on reload.'
        : `${runs ? 'Its agent leaves the cluster and shuts down. ' : ''}All its services, `
          + 'checks and sessions are removed.',
      submit: 'Deregister', done: `The ${what} is deregistered.` }), { class: 'danger' })];
}
