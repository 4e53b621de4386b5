// The dialogs that create and delete cluster peerings.

import { h } from './view.js';
import { explain, path_of, send } from './api.js';
import { button, copy_button, dialog, field, form, notice, row, submit_row, url } from './parts.js';

const name_field = initial => field('Peer name', { name: 'peer', initial, required: true },
  'This cluster’s name for the peer: lowercase letters, digits and dashes.');

// A failure is shown inside the dialog, so that the input is not lost.
function open_form(view, title, action, fields, submit) {
  const close = () => view.ask_user(null);
  let progress = null;
  let is_sending = false;
  const on_submit = async ({ elements }) => {
    if (is_sending) return;
    is_sending = true;
    progress = notice('quiet', 'Waiting for the servers');
    view.redraw();
    try {
      await submit(elements);
      view.refresh();
    } catch (error) {
      // Status 403 may be about the peering token, so give no advice about ACL tokens.
      progress = notice('bad', 'The request failed',
        error.status === 403 ? error.message : explain(error).text);
    }
    is_sending = false;
    view.redraw();
  };
  view.ask_user(() =>
    dialog(title, close, form(on_submit, fields(), submit_row(action, close)), progress));
}

function show_token(view, token) {
  const close = () => view.ask_user(null);
  view.ask_user(() => dialog('Peering token', close,
    h('p', null, 'Use this secret to establish the peering from the other cluster. '
      + 'It works once, and is not shown again.'),
    field('Token', { name: 'token', initial: token, readonly: true }),
    row(copy_button(token, 'the token', 'Copy'), button('Close', close))));
}

export const generate_token = (view, name = '') =>
  open_form(view, 'Generate a peering token', 'Generate', () => [
    name_field(name),
    field('External addresses', { name: 'addresses' },
      'Optional host:port addresses that the peer dials instead of the servers.')],
  async ({ peer, addresses }) => {
    const response = await send('POST', '/v1/peering/token', {}, JSON.stringify({
      PeerName: peer.value.trim(),
      ServerExternalAddresses: addresses.value.split(/[\s,]+/).filter(Boolean) }));
    show_token(view, response.PeeringToken);
  });

export const establish = (view, name = '') =>
  open_form(view, 'Establish a peering', 'Establish', () => [
    name_field(name),
    field('Peering token', { name: 'token', required: true }, 'Generate it in the other cluster.')],
  async ({ peer, token }) => {
    await send('POST', '/v1/peering/establish', {},
      JSON.stringify({ PeerName: peer.value.trim(), PeeringToken: token.value.trim() }));
    view.ask_user(null);
    view.say('The peering is established.');
  });

export async function delete_peering(view, name) {
  if (!confirm(`Delete the peering with “${name}” and all services imported from it?`)) return;
  try {
    await send('DELETE', path_of('peering', name));
    view.go(url('peers'));
    view.say('The peering is deleted.');
  } catch (error) {
    view.say(explain(error).text);
  }
}
