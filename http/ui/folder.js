// One level of the tree of keys.

import { h } from './view.js';
import { explain, fits_a_path, is_partial } from './api.js';
import { bytes_of_text, count } from './format.js';
import {
  button, crumbs, dialog, field, filter_box, form, heading, link, matches, none, not_yet, notice,
  row, shown, submit_row, url,
} from './parts.js';
import { may, may_write_any } from './permissions.js';
import { history_links } from './history.js';
import { delete_below, keys_below, kv_path, write_key } from './kv.js';
import { table } from './table.js';
import { ask_to_export, ask_to_import } from './transfer.js';
import { language_of, value_editor } from './syntax.js';
import { may_save } from './value.js';

const PREVIEW_MAX = 100; // keys listed before they are deleted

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
  view.follow(kv_path(plain ? prefix : ''), query, async (found, index, signal) => {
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
  const close = () => view.ask_user(null);
  const state = { error: null, key: '', text: '' };
  const create = async of => {
    const key = view.name + of.elements.key.value;
    const flags = of.elements.flags.value || '0';
    const text = of.elements.value.value;
    if (!may_save(key, null, text, state.language)) return;
    try {
      if (await write_key(key, bytes_of_text(text), flags, 0)) {
        close();
        return view.go(url('kv', key));
      }
      state.error = 'A key with this name already exists. Nothing was changed.';
    } catch (error) {
      state.error = explain(error).text;
    }
    view.redraw();
  };
  view.ask_user(() => dialog('New key', close, form(create,
    field(view.name ? `Key name, under ${view.name}` : 'Key', { name: 'key', required: true,
      oninput: event => { state.key = event.target.value; view.redraw(); } },
      'A name that ends in / creates a folder.'),
    value_editor(view, state, language_of(state.key, state.text)),
    field('Flags', { name: 'flags', inputmode: 'numeric', pattern: '[0-9]*' },
      'An unsigned integer for your application’s use.'),
    state.error && notice('bad', 'Failed to create the key', state.error),
    submit_row('Create', close))));
}

// -- deleting all keys below, after they were shown

async function ask_to_delete(view) {
  const close = () => view.ask_user(null);
  const state = { keys: null, error: null, changed: false };
  const look = async () => {
    const keys = await keys_below(view.name, view.signal);
    state.changed = state.keys !== null && keys.join('\n') !== state.keys.join('\n');
    state.keys = keys;
    view.redraw();
  };
  const remove = async () => {
    try {
      await look();
      if (state.changed) return;
      await delete_below(view.name);
      view.say(`${count(state.keys.length, 'key')} deleted.`);
      view.go(url('kv', view.name.replace(/[^/]*\/?$/, '')));
    } catch (error) {
      state.error = explain(error).text;
      view.redraw();
    }
  };
  const question = view.name ? `Delete all keys under “${view.name}”?` : 'Delete all keys?';
  view.ask_user(() => dialog(question, close,
    state.changed && notice('care', 'The keys have changed',
      'Review the list again before you delete.'),
    state.error && notice('bad', 'Failed to delete the keys', state.error),
    state.keys ? [h('p', null, count(state.keys.length, 'key'), ' will be deleted:'),
      h('ul', { class: 'preview', tabindex: '0', 'aria-label': 'Keys to delete' },
        state.keys.slice(0, PREVIEW_MAX).map(key => h('li', { key }, shown(key))),
        state.keys.length > PREVIEW_MAX
          && h('li', null, `and ${count(state.keys.length - PREVIEW_MAX, 'more key')}`))]
      : h('p', null, 'Loading the keys'),
    row(button(state.keys ? `Delete ${count(state.keys.length, 'key')}` : 'Delete', remove,
        { class: 'danger', disabled: !state.keys?.length }), button('Cancel', close))));
  await look().catch(error => { state.error = explain(error).text; view.redraw(); });
}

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
