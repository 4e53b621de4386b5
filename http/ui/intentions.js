// Intentions: which service may connect to which, as a list and as a matrix.

import { h } from './view.js';
import { access, explain, put, send } from './api.js';
import { button, form, none, notice, quiet, row, settle, shown } from './parts.js';
import { may_write, may_write_any } from './permissions.js';
import { allowed } from './records.js';
import { table } from './table.js';

const MATRIX_MAX = 16; // services on each side
const EXACT = '/v1/connect/intentions/exact';

// The API reads the text before the first slash as a namespace or a peer.
const qualified = (space, name) => (space || 'default') === 'default' && !name.includes('/')
  ? name : `${space || 'default'}/${name}`;
const source_of = one =>
  qualified(one.SourcePeer ? `peer:${one.SourcePeer}` : one.SourceNS, one.SourceName);
const destination_of = one => qualified(one.DestinationNS, one.DestinationName);
const pair = one => ({ source: source_of(one), destination: destination_of(one) });

async function act(view, what, done) {
  try {
    await what;
    view.say(done);
    return true;
  } catch (error) {
    view.say(explain(error).text);
    return false;
  }
}

async function set(view, of) {
  const { source, destination, action } = of.elements;
  const query = { source: source.value.trim(), destination: destination.value.trim() };
  const known = view.data.some(one =>
    source_of(one) === query.source && destination_of(one) === query.destination);
  if (known && !confirm('An intention between these services already exists. Replace it?')) return;
  if (await act(view, put(EXACT, query, JSON.stringify({ Action: action.value })), 'Saved.'))
    settle(of);
}

const remove = (view, one) => confirm(`Delete the intention from “${source_of(one)}” to “${
  one.DestinationName}”?`) && act(view, send('DELETE', EXACT, pair(one)), 'Deleted.');

const decision = one => one.Permissions?.length ? 'per request (L7)'
  : allowed(one.Action === 'allow');

const columns = view => [
  { title: 'Connection', class: 'name two', sort: source_of, cell: one => [
    h('div', null, shown(source_of(one))), h('div', null, '→ ', shown(one.DestinationName))] },
  { title: 'Decision', class: 'number', sort: one => one.Action, cell: decision },
  { title: 'Description', class: 'second', cell: one => shown(one.Description || '') },
  { title: 'Action', class: 'action', cell: one => may_write('intention', one.DestinationName)
    && button('Delete …', () => remove(view, one),
      { 'aria-label': `Delete ${source_of(one)} to ${one.DestinationName}` }) },
];

// The most exact intention decides, the destination before the source; without
// one, the default intention policy does.
function decides(list, from, to) {
  const fits = (name, wanted) => name === wanted || name === '*';
  return list.filter(one => fits(one.SourceName, from) && fits(one.DestinationName, to))
    .sort((a, b) => b.Precedence - a.Precedence)[0]
    || { Action: (access.intention_policy || access.policy) === 'deny' ? 'deny' : 'allow' };
}

function matrix(list) {
  const side = name => [...new Set(list.map(one => one[name]))].sort().slice(0, MATRIX_MAX);
  const from = side('SourceName'), to = side('DestinationName');
  return h('div',
    { class: 'wide', tabindex: '0', role: 'region', 'aria-label': 'Intention matrix' },
    h('table', { class: 'matrix' },
      h('caption', { class: 'unseen-text' }, 'Intention matrix'),
      h('thead', null, h('tr', null, h('td', null),
        to.map(name => h('th', { key: name, scope: 'col' }, shown(name))))),
      h('tbody', null, from.map(one => h('tr', { key: one }, h('th', { scope: 'row' }, shown(one)),
        to.map(other => h('td', { key: other }, decision(decides(list, one, other)))))))));
}

const input = (name, label) => h('input', { name, class: 'short', required: true,
  autocomplete: 'off', 'aria-label': label, placeholder: label });

export const intentions_tab = view => [
  may_write_any('intention') && form(of => set(view, of), row(
    input('source', 'Source service, or *'),
    input('destination', 'Destination service, or *'),
    h('select', { name: 'action', 'aria-label': 'Decision' },
      ['allow', 'deny'].map(one => h('option', { key: one, value: one }, one))),
    h('button', { type: 'submit', class: 'main' }, 'Set'))),
  quiet('Without an intention, connections are ',
    (access.intention_policy || access.policy) === 'deny' ? 'denied' : 'allowed', '.'),
  view.data.length
    ? [table(view, 'intentions', 'Intentions', columns(view), view.data, one =>
        `${source_of(one)}\n${one.DestinationName}`), h('h2', null, 'Intention matrix'),
      quiet('Rows are sources, and columns are destinations.'),
      matrix(view.data.filter(one => !one.SourcePeer))]
    : notice('quiet', none('No intentions'))];
