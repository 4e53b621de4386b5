// Intentions: which service may connect to which, as a list and as a matrix.

import { h } from './view.js';
import { act, ask_first } from './actions.js';
import { access, escape_path, get, is_missing, Mistake, put, send } from './api.js';
import { count } from './format.js';
import {
  button, filter_box, form, link, matches, none, not_yet, notice, quiet, row, shown, url,
} from './parts.js';
import { may_write, may_write_any } from './permissions.js';
import { allowed } from './records.js';
import { undo_of_record } from './revert.js';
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

export const intention_title = one =>
  `intention from “${source_of(one)}” to “${destination_of(one)}”`;

const or_null = read => read.catch(error => is_missing(error) ? null : Promise.reject(error));
const read_pair = query => or_null(get(EXACT, query));
export const read_intention = ends => read_pair(pair(ends));

// A JWT requirement belongs to the destination's entry, and ends with its last intention.
async function create_with_jwt(intention) {
  const { SourceName, SourcePeer, Action, Permissions, Description, JWT, Meta } = intention;
  const Name = intention.DestinationName;
  return !await or_null(get(escape_path(`/v1/config/service-intentions/${Name}`)))
    && put('/v1/config', { cas: 0 }, JSON.stringify({ Kind: 'service-intentions', Name, JWT, Meta,
      Sources: [{ Name: SourceName, Peer: SourcePeer, Action, Permissions, Description }] }));
}

// Replaces the intention `before` by `after`; either may be null. Returns false if it has changed.
// The API has no check-and-set for one intention, so it is read again just before.
export async function write_intention(ends, before, after) {
  if ((await read_intention(ends))?.ModifyIndex !== before?.ModifyIndex) return false;
  if (!after) return send('DELETE', EXACT, pair(ends));
  if (!before && after.JWT && await create_with_jwt(after)) return true;
  const { Action, Permissions, Description, Meta } = after;
  return put(EXACT, pair(ends), JSON.stringify({ Action, Permissions, Description, Meta }));
}

const CHANGED = 'Another client changed this intention.';

const set = (view, { elements: { source, destination, action } }) => act(view, async () => {
  const sent = [source, destination].map(input => [input, input.value]);
  const query = { source: source.value.trim(), destination: destination.value.trim() };
  const Action = action.value;
  const mark_saved = () => { for (const [input, value] of sent) input.initial = value; };
  const before = await read_pair(query);
  if (!before) {
    await put(EXACT, query, JSON.stringify({ Action }));
    mark_saved();
    return 'Saved.';
  }
  const title = intention_title(before);
  if (before.Permissions?.length)
    return ask_first(view, 'This intention has L7 rules', h('p', null, 'The ', shown(title),
      ' decides per request, and an action would replace its rules. Nothing was changed. ',
      link(url('config', `service-intentions/${before.DestinationName}`), 'Edit its rules')));
  if (before.Action === Action) {
    mark_saved();
    return `The ${title} already has this action.`;
  }
  return ask_first(view, 'Change this intention?', h('p', null, 'The ', shown(title),
    ` changes from ${before.Action} to ${Action}.`), `Change to ${Action}`, async () => {
    if (!await write_intention(before, before, { ...before, Action })) throw new Mistake(CHANGED);
    mark_saved();
    return 'Saved.';
  });
});

function remove(view, before) {
  const title = intention_title(before);
  ask_first(view, 'Delete this intention?', h('p', null, 'The ', shown(title), ' (',
    before.Action || count(before.Permissions.length, 'L7 rule'), ')'), 'Delete', async () => {
    if (!await write_intention(before, before, null)) throw new Mistake(CHANGED);
    return { text: `Deleted the ${title}.`,
             undo: undo_of_record({ kind: 'intention', ends: before, before, title }) };
  });
}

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

// Wildcards decide too, so `list` has all intentions, and `matching` those that the filter selects.
function matrix(list, matching) {
  const sides = ['SourceName', 'DestinationName']
    .map(name => [...new Set(matching.map(one => one[name]))].sort());
  const [from, to] = sides.map(names => names.slice(0, MATRIX_MAX));
  return [quiet('Rows are sources, and columns are destinations.',
    sides.some(names => names.length > MATRIX_MAX) && ` The matrix shows ${from.length} of ${
      count(sides[0].length, 'source')} and ${to.length} of ${
      count(sides[1].length, 'destination')}. Use the filter to see the others.`),
  grid(list, from, to)];
}

function grid(list, from, to) {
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

function intention_list(view) {
  if (!view.data.length) return notice('quiet', none('No intentions'));
  const matching = view.data.filter(one =>
    matches(view, source_of(one), one.DestinationName, one.Action, one.Description));
  const local = list => list.filter(one => !one.SourcePeer);
  return [filter_box(view, 'Filter by service, action or description'),
    !matching.length ? notice('quiet', 'No intention matches', 'Clear the filter to see all.') : [
      table(view, 'intentions', 'Intentions', columns(view), matching,
        one => `${source_of(one)}\n${one.DestinationName}`),
      h('h2', null, 'Intention matrix'), matrix(local(view.data), local(matching))]];
}

export const intentions_tab = view => [
  may_write_any('intention') && form(of => set(view, of), row(
    input('source', 'Source service, or *'),
    input('destination', 'Destination service, or *'),
    h('select', { name: 'action', 'aria-label': 'Decision' },
      ['allow', 'deny'].map(one => h('option', { key: one, value: one }, one))),
    h('button', { type: 'submit', class: 'main' }, 'Set'))),
  not_yet(view) || [quiet('Without an intention, connections are ',
    (access.intention_policy || access.policy) === 'deny' ? 'denied' : 'allowed', '.'),
  intention_list(view)]];
