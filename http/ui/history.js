// The versions of a key or of a folder, and the way back to one of them.

import { h } from './view.js';
import { explain } from './api.js';
import { author, change_words } from './change.js';
import { key_crumbs } from './folder.js';
import { moment } from './format.js';
import { revert_keys_button } from './key_revert.js';
import { is_folder, kv_path } from './kv.js';
import { follow } from './live.js';
import { heading, link, none, not_yet, notice, quiet, shown, url } from './parts.js';
import { may_write } from './permissions.js';
import { table } from './table.js';

const VERSIONS_MAX = 1000; // of a folder; the API's limit
const STRIP_MAX = 3;

const versions_of = list => (list || []).map((one, i) => ({
  id: i, index: one.Index, name: one.Name, time: Date.parse(one.Time), words: change_words(one),
  by: author(one) })).reverse();

const about = (view, query) =>
  url('kv', view.name, { ...query, ...view.query.has('key') && { key: '' } });

export const history_links = view => [
  h('a', { class: 'button', href: about(view, { history: '' }) }, 'History'),
  h('a', { class: 'button', href: about(view, { compare: view.name }) }, 'Compare …')];

const version_table = (view, versions) => table(view, 'versions', 'Versions, newest first', [
  { title: 'Index', class: 'kind', cell: one => link(about(view,
    { compare: view.name, at: one.index - 1, 'other-at': one.index }), one.index) },
  is_folder(view) && { title: 'Key', cell: one => shown(one.name.slice(view.name.length)) },
  { title: 'Change', class: 'words',
    cell: one => h('span', { title: one.words }, shown(one.words)) },
  { title: 'By', class: 'by second', cell: one => shown(one.by) },
  { title: 'When', class: 'when second', cell: one => moment(one.time) },
  { title: 'Action', class: 'action', cell: one => may_write('key', one.name)
    && revert_keys_button(view, view.name, is_folder(view), one.index) },
].filter(Boolean), versions, one => one.id);

// For the page of a key.
export const follow_versions = view => follow(view, kv_path(view.name), { history: '' },
  list => { view.versions = versions_of(list?.slice(-STRIP_MAX)); },
  { on_error: error => { view.versions = explain(error).text; } });

export const version_strip = view => view.versions?.length > 0
  && h('section', { key: 'versions', class: 'strip' }, h('h2', null, 'Change history'),
    typeof view.versions === 'string' ? quiet(view.versions) : version_table(view, view.versions));

function open(view) {
  const told = list => { view.data = versions_of(list); };
  if (is_folder(view))
    follow(view, '/v1/changes', { prefix: view.name, last: VERSIONS_MAX },
      list => told(list.filter(one => one.Kind === 'key')));
  else follow(view, kv_path(view.name), { history: '' }, told);
}

const draw = view => [
  view.name && key_crumbs(view.name), heading(view, 'History of ', shown(view.name || 'all keys')),
  quiet('Select an index to see its differences. “Revert” affects only the keys of that change. ',
    link(about(view, {}), 'Current state')),
  view.data?.length >= VERSIONS_MAX && quiet(`These are the newest ${VERSIONS_MAX} changes.`),
  not_yet(view) || (view.data.length ? version_table(view, view.data)
    : notice('quiet', none('No changes'), 'The change history has no entries for this path.'))];

export const history_view = { title: view => `History of ${view.name}`, open, draw };
