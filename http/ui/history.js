// The versions of a key or of a folder, and the way back to one of them.

import { h } from './view.js';
import { explain, get, path_of, put } from './api.js';
import { author, change_words } from './change.js';
import { difference_list, differing } from './differences.js';
import { key_crumbs } from './folder.js';
import { count, moment } from './format.js';
import { is_folder, kv_path, read_at } from './kv.js';
import {
  button, dialog, heading, link, none, not_yet, notice, quiet, row, shown, url,
} from './parts.js';
import { may_write } from './permissions.js';
import { table } from './table.js';

const VERSIONS_MAX = 1000; // of a folder; the API's limit
const STRIP_MAX = 3;

// -- restoring

async function preview(view, at) {
  const is_tree = is_folder(view);
  const query = { at, recurse: is_tree ? '' : null, 'keep-locked': '' };
  const tried = await put(path_of('kv-restore', view.name), { ...query, 'dry-run': '' });
  const changed = new Set(tried.Changes.map(one => one.Key));
  const both = await Promise.all([tried.Index, at].map(async index => new Map(
    (await read_at(view.name, is_tree, { at: index }, view.signal))
      .filter(one => changed.has(one.Key)).map(one => [one.Key, one]))));
  return { query: { ...query, cas: tried.Index }, list: differing(...both), locked: tried.Locked };
}

// What is restored is what the preview shows: after any other change there, it
// is shown anew.
async function ask_to_restore(view, at, is_again) {
  const close = () => view.ask_user(null);
  const failed = error => { close(); view.say(`Failed to restore: ${explain(error).text}`); };
  const plan = await preview(view, at).catch(failed);
  if (!plan || view.signal.aborted) return;
  const restore = () => put(path_of('kv-restore', view.name), plan.query).then(done => {
    close();
    view.say(`Restored ${count(done.Changes.length, 'key')}.`);
  }, error => error.status === 409 ? ask_to_restore(view, at, true) : failed(error));
  view.ask_user(() => dialog(`Restore the state at index ${at}?`, close,
    is_again && notice('care', 'Another client changed these keys',
      'Nothing was restored. Review the updated changes below.'),
    plan.locked.length > 0 && notice('care', 'Locked keys are skipped',
      shown(plan.locked.join(', '))),
    plan.list.length
      ? difference_list(plan.list, ['will be deleted', 'will be created', 'will change'])
      : h('p', null, 'Nothing would change.'),
    row(plan.list.length > 0
      && button(`Restore ${count(plan.list.length, 'key')}`, restore, { class: 'danger' }),
    button('Cancel', close))));
}

// -- versions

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
    && button('Revert …', () => ask_to_restore(view, one.index - 1),
      { 'aria-label': `Revert to before index ${one.index}` }) },
].filter(Boolean), versions, one => one.id);

// For the page of a key, after each of its changes.
export async function read_versions(view) {
  view.versions = await get(kv_path(view.name), { history: '' }, view.signal)
    .then(list => versions_of(list.slice(-STRIP_MAX)), error => explain(error).text);
}

export const version_strip = view => view.versions?.length > 0
  && h('section', { key: 'versions', class: 'strip' }, h('h2', null, 'Change history'),
    typeof view.versions === 'string' ? quiet(view.versions) : version_table(view, view.versions));

function open(view) {
  const told = list => { view.data = versions_of(list); };
  if (is_folder(view))
    view.follow('/v1/changes', { prefix: view.name, last: VERSIONS_MAX },
      list => told(list.filter(one => one.Kind === 'key')));
  else view.follow(kv_path(view.name), { history: '' }, told);
}

const draw = view => [
  view.name && key_crumbs(view.name), heading(view, 'History of ', shown(view.name || 'all keys')),
  quiet('Select an index to see its differences. “Revert” restores the state before that change. ',
    link(about(view, {}), 'Current state')),
  not_yet(view) || (view.data.length ? version_table(view, view.data)
    : notice('quiet', none('No changes'), 'The change history has no entries for this path.'))];

export const history_view = { title: view => `History of ${view.name}`, open, draw };
