// One level of the tree of keys.

import { h } from './view.js';
import { act, ask_first, ask_for_input } from './actions.js';
import { fits_a_path, is_partial, Mistake } from './api.js';
import { base64_of_bytes, bytes_of_text, count } from './format.js';
import {
  button, crumbs, field, filter_box, form, heading, link, matches, name_list, none, not_yet, notice,
  row, settle, shown, submit_row, url,
} from './parts.js';
import { may, may_write_any } from './permissions.js';
import { history_links } from './history.js';
import { history_warning, no_undo, read_history_state, undo_of_deletion } from './key_revert.js';
import { delete_below, keys_below, kv_path, parent_of, read_at, write_step } from './kv.js';
import { follow } from './live.js';
import { table } from './table.js';
import { ask_to_export, ask_to_import } from './transfer.js';
import { language_of, value_editor } from './syntax.js';
import { may_save } from './value.js';

const EXAMINED_MAX = 50_000; // keys whose locks and sizes are read before they are deleted

// Breadcrumbs: a link for every part of a key.
export function key_crumbs(key) {
  const parts = key.split('/');
  const steps = parts.map((part, i) => {
    const upto = parts.slice(0, i + 1).join('/') + (i < parts.length - 1 ? '/' : '');
    return part === '' && i === parts.length - 1 ? null
      : i === parts.length - 1 ? shown(part) : link(url('kv', upto), shown(part || '(empty)'));
  }).filter(Boolean);
  return crumbs(link(url('kv'), 'Keys'), ...steps);
}

// The next part of every key below the prefix, each once.
function level(keys, prefix) {
  const steps = new Set();
  for (const key of keys) {
    if (!key.startsWith(prefix) || key === prefix) continue;
    const slash = key.indexOf('/', prefix.length);
    steps.add(slash < 0 ? key : key.slice(0, slash + 1));
  }
  return [...steps];
}

function open(view) {
  const prefix = view.name;
  const plain = fits_a_path(prefix);
  const query = plain ? { keys: '', separator: '/' } : { keys: '' };
  follow(view, kv_path(plain ? prefix : ''), query, async (found, signal) => {
    // By levels, agents leave out a folder in which the token may read only
    // some keys.
    const keys = plain && is_partial() ? await keys_below(prefix, signal) : found || [];
    view.data = level(keys, prefix);
    view.is_key = keys.includes(prefix);
  });
}

const is_folder = key => key.endsWith('/');

const columns = prefix => [
  { title: 'Key', class: 'name', sort: key => key.toLowerCase(), cell: key => [
    h('span', { class: 'icon', 'aria-hidden': 'true' }, is_folder(key) ? '▸ ' : '· '),
    link(url('kv', key), shown(key.slice(prefix.length)))] },
  { title: 'Kind', class: 'number', sort: key => (is_folder(key) ? '0' : '1') + key,
    cell: key => is_folder(key) ? 'folder' : 'key' },
];

// -- creating

function ask_for_key(view) {
  const state = { key: '', text: '' };
  ask_for_input(view, 'New key', close => [
    field(view.name ? `Key name, under ${view.name}` : 'Key', { name: 'key', required: true,
      oninput: event => { state.key = event.target.value; view.redraw(); } },
    'A name that ends in / creates a folder.'),
    value_editor(view, state, language_of(state.key, state.text)),
    field('Flags', { name: 'flags', inputmode: 'numeric', pattern: '[0-9]*' },
      'An unsigned integer for your application’s use.'),
    submit_row('Create', close)], async of => {
    const Key = view.name + state.key;
    if (!may_save(Key, null, state.text, state.language)) return null;
    if (!await write_step({ after: { Key, Value: base64_of_bytes(bytes_of_text(state.text)),
                                     Flags: of.elements.flags.value || '0' } }))
      throw new Mistake('A key with this name already exists.');
    settle(of);
    view.go(url('kv', Key));
    return `Created ${Key}.`;
  });
}

// -- deleting all keys below, after they were shown

async function examine(prefix) {
  const history = await read_history_state(prefix);
  const keys = await keys_below(prefix);
  const entries = keys.length <= EXAMINED_MAX && await read_at(prefix, true);
  const locked = (entries || []).filter(entry => entry.Session).map(entry => entry.Key);
  return { history, keys, entries, locked };
}

const names_in = ({ keys, locked }) => JSON.stringify([keys, locked]);

function confirm_deletion(view, shown_state, is_again) {
  const { history, keys, entries, locked } = shown_state;
  ask_first(view, view.name ? `Delete all keys under “${view.name}”?` : 'Delete all keys?', [
    h('p', null, count(keys.length, 'key'), ' will be deleted:'), name_list('Keys to delete', keys),
    is_again && notice('care', 'The keys have changed', 'Review the list again before you delete.'),
    locked.length > 0 && notice('care', 'These keys are locked', name_list('Locked keys', locked)),
    entries ? history_warning(history, entries) : no_undo('There are too many keys for this page '
      + 'to look for locks, or to restore them. Export them first.')],
  keys.length > 0 && `Delete ${count(keys.length, 'key')}`, async () => {
    const now = await examine(view.name);
    if (names_in(now) !== names_in(shown_state)) return confirm_deletion(view, now, true);
    await delete_below(view.name);
    view.go(url('kv', parent_of(view.name)));
    return { text: `${count(keys.length, 'key')} deleted.`,
      undo: now.entries && !history_warning(now.history, now.entries)
        && undo_of_deletion(view.name, now.entries, now.history) };
  });
}

const ask_to_delete = view =>
  act(view, async () => confirm_deletion(view, await examine(view.name), false));

// The search field, which is also above the results.
export const search_form = (view, props, ...more) => form(
  of => view.go(url('kv', view.name, { find: of.elements.find.value })),
  row(h('input', { name: 'find', type: 'text', class: 'find', required: true,
                   autocomplete: 'off', 'aria-label': 'Search all keys and values in this folder',
                   placeholder: 'Search in keys and values', ...props }),
    h('button', { type: 'submit' }, 'Search'), more));

function draw(view) {
  const name = view.name.replace(/\/$/, '').split('/').pop();
  const head = [view.name && key_crumbs(view.name), heading(view, name ? shown(name) : 'Keys')];
  const waiting = not_yet(view);
  if (waiting) return [head, waiting];
  const some = view.data.filter(key => matches(view, key.slice(view.name.length)));
  const is_writable = may_write_any('key', view.name);
  if (is_writable && view.query.has('new')) {
    view.set_query('new', '');
    ask_for_key(view);
  }
  return [head,
    view.data.length > 0 && h('p', { class: 'summary' },
      count(view.data.length, 'entry', 'entries'), ' in this folder'),
    row(is_writable && button('New key …', () => ask_for_key(view), { class: 'main' }),
      view.is_key && link(url('kv', view.name, { key: '' }), 'The folder’s own value'),
      history_links(view),
      is_writable && button('Import …', () => ask_to_import(view)),
      button('Export …', () => ask_to_export(view)),
      view.data.length > 0 && may('write-prefix', 'key', view.name)
        && button('Delete all …', () => ask_to_delete(view), { class: 'danger' })),
    search_form(view, {}),
    view.data.length > 0 && filter_box(view, 'Filter this folder'),
    some.length ? table(view, 'keys', 'Keys', columns(view.name), some, key => key)
      : view.data.length ? notice('quiet', 'No key matches', 'Clear the filter to see all.')
        : notice('quiet', none('No keys here'),
          is_writable && 'Create a key, or import keys from a file.')];
}

export const folder = { title: view => view.name || 'Keys', open, draw };
