// What changed: a live page of the journal, and a strip of it for the pages of
// services, nodes and keys.

import { h } from './view.js';
import { explain, get, place } from './api.js';
import { author, change_words, subject_of } from './change.js';
import { count, moment } from './format.js';
import { revert_keys_button } from './key_revert.js';
import { follow } from './live.js';
import {
  button, filter_box, heading, link, matches, none, not_yet, notice, quiet, row, shown, tabs, url,
} from './parts.js';
import { may_write } from './permissions.js';
import { revert_button, revertible } from './revert.js';
import { table } from './table.js';

const ANSWER_MAX = 1000; // the API's limit
const KEPT_MAX = 5000; // rows of a page that stays open
const STRIP_MAX = 5;
const RANGES = [['5', '5 minutes'], ['15', '15 minutes'], ['60', '60 minutes'], ['1440', '1 day'],
  ['', 'All time']];
const SCOPES = ['service', 'node', 'prefix'];

let serial = 0; // one index may have many changes

// Only the words are kept: a change has both of its values.
const row_of = change => ({
  id: ++serial, index: change.Index, time: Date.parse(change.Time), kind: change.Kind,
  name: change.Name, to: subject_of(change), words: change_words(change), by: author(change),
  record: revertible(change) });

// Asks for the newest changes, and then for those after each answer. `into.rows`
// has the newest first, and never a gap. The first request names no time: the
// journal may not reach back so far, which would be an error.
function follower(into, scope, most) {
  const last = Math.min(most, ANSWER_MAX);
  let is_first;
  const query = index => {
    is_first = !index;
    return { 'check-output': false, ...scope, last, since: index || null };
  };
  return [query, (body, signal, { is_truncated }) => {
    const list = body || [];
    const limit = most + (into.older || 0);
    const is_full = list.length === last || is_truncated;
    const rows = [...list.map(row_of).reverse(), ...is_first || is_full ? [] : into.rows];
    into.is_cut = is_full || rows.length > limit || (!is_first && into.is_cut);
    into.rows = rows.slice(0, limit);
  }];
}

const columns = [
  { title: 'Name', class: 'name',
    cell: one => one.to ? link(one.to, shown(one.name)) : shown(one.name || one.kind) },
  { title: 'Kind', class: 'kind second', cell: one => one.kind },
  { title: 'Change', class: 'words',
    cell: one => h('span', { title: one.words }, shown(one.words)) },
  { title: 'By', class: 'by second', cell: one => h('span', { title: one.by }, shown(one.by)) },
];
const time_column = { title: 'When', class: 'when',
  cell: one => h('span', { title: `index ${one.index}` }, moment(one.time)) };

const is_writable_key = ({ kind, name }) => kind === 'key' && may_write('key', name);

const action_column = view => ({ title: 'Action', class: 'action',
  cell: one => one.record ? revert_button(view, one.record, one.index)
    : is_writable_key(one) && revert_keys_button(view, one.name, false, one.index) });

const change_table = (view, rows) => table(view, 'changes', 'Changes, newest first',
  rows.some(one => one.record || is_writable_key(one))
    ? [...columns, { ...time_column, class: 'when second' }, action_column(view)]
    : [...columns, time_column],
  rows, one => one.id);

// -- the strip

// The page goes on without it if there is no journal.
export function follow_strip(view, scope) {
  const strip = view.strip = { scope };
  const [query, told] = follower(strip, scope, STRIP_MAX);
  follow(view, '/v1/changes', query, (...answer) => { strip.error = null; told(...answer); },
    { on_error: error => { strip.error = error; } });
}

export const change_strip = (view, title = 'Change history') => {
  const { rows, error, scope } = view.strip;
  return h('section', { key: 'changes', class: 'strip' }, h('h2', null, title),
    error ? quiet(explain(error).text)
      : rows?.length ? [change_table(view, rows),
        quiet(link(url('changes', '', scope), 'All changes'))]
        : rows && quiet(none('No changes'), '.'));
};

// -- the page

const minutes_of = view =>
  RANGES.find(([minutes]) => minutes === view.query.get('minutes'))?.[0] || '';
const scope_of = view => Object.fromEntries([...view.query].filter(([key]) =>
  SCOPES.includes(key) || key === 'kind' || key === 'check-output'));

function open(view) {
  const log = {};
  const [query, told] = follower(log, scope_of(view), KEPT_MAX);
  follow(view, '/v1/changes', query, (...answer) => { told(...answer); view.data = log; });
}

// The oldest index is read again, because only some of its changes may be here.
async function load_older(view) {
  const log = view.data;
  const oldest = log.rows.at(-1).index;
  const read = before => get('/v1/changes',
    { 'check-output': false, ...scope_of(view), last: ANSWER_MAX, before }, view.signal);
  let list = await read(oldest + 1);
  if (list[0]?.Index === oldest) list = [...await read(oldest), ...list];
  if (log.rows.at(-1).index !== oldest) return;
  log.is_cut = list[0]?.Index < oldest;
  if (list[0]?.Index <= oldest) {
    log.rows = [...log.rows.filter(change => change.index > oldest),
      ...list.filter(change => change.Index <= oldest).map(row_of).reverse()];
    log.older = (log.older || 0) + list.length;
  }
  view.say(log.is_cut ? 'Loaded older changes.' : 'There are no older changes.');
}

const KINDS = { '': 'All kinds', key: 'Keys', service: 'Services', check: 'Checks', node: 'Nodes',
                session: 'Sessions', policy: 'Policies', role: 'Roles', config: 'Config entries',
                intention: 'Intentions', leader: 'Elections', server: 'Servers' };

function menus(view) {
  const stay = { focus: false };
  const leads_to = (key, value) => url('changes', '', Object.fromEntries(
    Object.entries({ ...Object.fromEntries(view.query), [key]: value })
      .filter(([name, text]) => text || name === 'prefix')));
  return [
    tabs('Time range', RANGES.map(([minutes, text]) =>
      [leads_to('minutes', minutes), text, minutes === minutes_of(view)])),
    h('div', { class: 'filters' }, filter_box(view, 'Filter by name, kind, value or author'),
      h('select', { 'aria-label': 'Filter by kind', value: view.query.get('kind') || '',
                    onchange: ({ target }) => view.go(leads_to('kind', target.value), stay) },
        Object.entries(KINDS).map(([value, text]) => h('option', { key: value, value }, text))),
      h('label', { class: 'choice' }, h('input', { type: 'checkbox', name: 'check-output',
        checked: view.query.get('check-output') === 'true',
        onchange: ({ target }) => view.go(leads_to('check-output', target.checked), stay) }),
      'Include updates of check output'))];
}

function draw(view) {
  const head = [heading(view, 'Change history'), menus(view)];
  const waiting = not_yet(view);
  if (waiting) return [head, waiting];
  const from = Date.now() + place.clock_ahead_ms - (minutes_of(view) || Infinity) * 60_000;
  const rows = view.data.rows.filter(one => !(one.time < from));
  const some = rows.filter(one => matches(view, one.kind, one.name, one.words, one.by));
  const is_cut = view.data.is_cut && rows.length === view.data.rows.length;
  return [head,
    h('p', { class: 'summary' }, is_cut ? 'The newest ' : '', count(rows.length, 'change'),
      SCOPES.filter(key => view.query.get(key)).map(key =>
        [` of the ${key} `, shown(view.query.get(key))])),
    is_cut && row(button('Load older changes',
      () => load_older(view).catch(error => view.say(explain(error).text)))),
    some.length ? change_table(view, some)
      : rows.length ? notice('quiet', 'No change matches', 'Clear the filter to see all.')
        : notice('quiet', none('No changes'), 'New changes appear here automatically.')];
}

export const changes = { title: 'Change history', open, draw };
