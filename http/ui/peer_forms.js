// The dialogs that create and delete cluster peerings.

import { h } from './view.js';
import { ask_first, ask_for_input, open_dialog } from './actions.js';
import { Mistake, path_of, send } from './api.js';
import { no_undo } from './key_revert.js';
import { button, copy_button, field, row, shown, submit_row, url } from './parts.js';

const name_field = initial => field('Peer name', { name: 'peer', initial, required: true },
  'This cluster’s name for the peer: lowercase letters, digits and dashes.');

const show_token = (view, token) => open_dialog(view, 'Peering token', close => [
  h('p', null, 'Use this secret to establish the peering from the other cluster. '
    + 'It works once, and is not shown again.'),
  field('Token', { name: 'token', initial: token, readonly: true }),
  row(copy_button(token, 'the token', 'Copy'), button('Close', close))]);

export const generate_token = (view, name = '') =>
  ask_for_input(view, 'Generate a peering token', close => [name_field(name),
    field('External addresses', { name: 'addresses' },
      'Optional host:port addresses that the peer dials instead of the servers.'),
    submit_row('Generate', close)],
  async ({ elements: { peer, addresses } }) => {
    const response = await send('POST', '/v1/peering/token', {}, JSON.stringify({
      PeerName: peer.value.trim(),
      ServerExternalAddresses: addresses.value.split(/[\s,]+/).filter(Boolean) }));
    show_token(view, response.PeeringToken);
  });

export const establish = (view, name = '') =>
  ask_for_input(view, 'Establish a peering', close => [name_field(name),
    field('Peering token', { name: 'token', required: true }, 'Generate it in the other cluster.'),
    submit_row('Establish', close)],
  async ({ elements: { peer, token } }) => {
    await send('POST', '/v1/peering/establish', {},
      JSON.stringify({ PeerName: peer.value.trim(), PeeringToken: token.value.trim() }))
      // Status 403 may be about the peering token, so give no advice about ACL tokens.
      .catch(error => Promise.reject(error.status === 403 ? new Mistake(error.message) : error));
    return 'The peering is established.';
  });

export const delete_peering = (view, name) => ask_first(view, 'Delete this peering?', [
  h('p', null, 'The peering with “', shown(name), '”, and all services imported from it.'),
  no_undo('A new peering needs a new token from the other cluster.')], 'Delete', async () => {
  await send('DELETE', path_of('peering', name));
  view.go(url('peers'));
  return 'The peering is deleted.';
});
