// Who may do what: tokens and what gives them rights, and intentions.
// Each kind has a list, and a page for one record.

import { h } from './view.js';
import { place } from './api.js';
import { intentions_tab } from './intentions.js';
import { follow } from './live.js';
import {
  filter_box, heading, matches, none, not_yet, notice, tabs, url,
} from './parts.js';
import { draw_record, is_dirty, open_record } from './record.js';
import { kinds, new_record_link } from './records.js';
import { table } from './table.js';

const intentions = { at: 'intentions', title: 'Intentions', list: '/v1/connect/intentions' };
const all = { ...kinds, intentions };

// Returns the kind, and the record's id, '' for a new one, null for the list.
function place_of(view) {
  const [at, ...id] = view.name.split('/');
  const kind = Object.hasOwn(all, at) ? all[at] : place.may_read_acl ? kinds.tokens : intentions;
  return { kind, id: view.query.has('new') ? '' : id.join('/') || null };
}

async function open(view) {
  const { signal } = view;
  await place.learnt;
  if (signal.aborted) return;
  const { kind, id } = place_of(view);
  if (kind !== intentions && id !== null) return open_record(view, kind, id);
  follow(view, kind.list, {}, list => { view.data = Object.values(list || []); });
}

// What the token may not read is absent.
const menu = here => tabs('Access', Object.values(all).filter(one =>
  !one.is_acl || place.may_read_acl || one === here)
  .map(one => [url('access', one.at), one.title, one === here]));

function draw_list(view, kind) {
  const some = view.data.filter(one => matches(view, JSON.stringify(one)));
  return [
    h('div', { class: 'filters' }, filter_box(view, 'Filter'), new_record_link(kind)),
    some.length ? table(view, kind.at, kind.title, kind.columns(kind), some, kind.id)
      : view.data.length ? notice('quiet', 'Nothing matches', 'Clear the filter to see all.')
        : notice('quiet', none('No records'))];
}

function draw(view) {
  const { kind, id } = place_of(view);
  if (kind !== intentions && id !== null) return [menu(kind), draw_record(view, kind, id)];
  return [heading(view, kind.title), menu(kind),
    kind === intentions ? intentions_tab(view) : not_yet(view) || draw_list(view, kind)];
}

export const access_view = { title: view => place_of(view).kind.title, open, draw, is_dirty };
