// User events: those that the agent remembers, and a form to fire one.

import { h } from './view.js';
import { act } from './actions.js';
import { path_of, place, put } from './api.js';
import { bytes_of_base64, text_of_bytes } from './format.js';
import { form, not_yet, notice, quiet, row, shown } from './parts.js';
import { may_write_any } from './permissions.js';
import { table } from './table.js';

const fire = (view, { elements: { name, payload } }) => act(view, async () => {
  const sent = [name.value, payload.value];
  await put(path_of('event', 'fire', name.value), {}, payload.value);
  if (name.value === sent[0] && payload.value === sent[1]) name.value = payload.value = '';
  return 'Event fired.';
});

const payload_of = one => text_of_bytes(bytes_of_base64(one.Payload || '')) ?? one.Payload;

const meant_for = one => [
  one.NodeFilter && `nodes ${one.NodeFilter}`,
  one.ServiceFilter && `services ${one.ServiceFilter}`,
  one.TagFilter && `tags ${one.TagFilter}`].filter(Boolean).join(', ') || 'all';

const columns = [
  { title: 'Event', class: 'name', sort: one => one.Name, cell: one => shown(one.Name) },
  { title: 'Payload', cell: one => shown(payload_of(one)) },
  { title: 'Filters', class: 'second', cell: one => shown(meant_for(one)) },
  { title: 'Lamport time', class: 'number', sort: one => one.LTime, cell: one => one.LTime },
];

const short_input = (name, label, more) => h('input', {
  name, class: 'short', autocomplete: 'off', 'aria-label': `${label} of the event`,
  placeholder: label, ...more });

// The agent lists the newest event last.
export const events_tab = view => [
  may_write_any('event') && form(of => fire(view, of), row(
    short_input('name', 'Name', { required: true }), short_input('payload', 'Payload'),
    h('button', { type: 'submit' }, 'Fire'))),
  place.datacenter !== place.own
    ? quiet(`An agent stores only the events of its own datacenter (“${place.own}”).`)
    : not_yet(view) || (view.data.length
      ? table(view, 'events', 'Events', columns, [...view.data].reverse(), one => one.ID)
      : notice('quiet', 'No events yet',
          'An agent stores the last 256 events, and lists those that the token can read.'))];
