// Configuration entries: the list of all kinds, and the page of one entry.

import { h } from './view.js';
import { access, get, is_denial } from './api.js';
import { filter_select, passes } from './filters.js';
import { poll } from './live.js';
import { crumbs, filter_box, heading, link, matches, none, not_yet, notice, url } from './parts.js';
import { draw_record, is_dirty, open_record } from './record.js';
import { config_entries, ENTRIES, new_record_link } from './records.js';
import { table } from './table.js';

// A browser has too few connections for a blocking query on each kind.
const POLL_MS = 3_000;

// The entry's kind and name, '' for a new one, null for the list.
const id_of = view => view.query.has('new') ? '' : view.name || null;

const read_kind = (kind, signal) => get(`/v1/config/${kind}`, {}, signal).catch(error => {
  if (!is_denial(error)) throw error;
  access.filtered = true;
});

function open(view) {
  if (id_of(view) !== null) return open_record(view, config_entries, id_of(view));
  poll(view, POLL_MS, async signal => {
    const lists = await Promise.all(Object.keys(ENTRIES).map(kind => read_kind(kind, signal)));
    view.data = lists.flatMap(list => list || []);
  });
}

function draw_list(view) {
  const some = view.data.filter(entry =>
    passes(view, { kind: [entry.Kind] }) && matches(view, JSON.stringify(entry)));
  return [
    h('div', { class: 'filters' }, filter_box(view, 'Filter by name or content'),
      filter_select(view, 'kind', view.data.map(({ Kind }) => [Kind, Kind])),
      new_record_link(config_entries)),
    some.length ? table(view, 'configuration', config_entries.title,
      config_entries.columns(config_entries), some, config_entries.id)
      : view.data.length ? notice('quiet', 'No entry matches', 'Clear the filters to see all.')
        : notice('quiet', none('No configuration entries'))];
}

function draw_entry(view) {
  const kind = view.data?.Kind;
  return [crumbs(link(url('config'), config_entries.title),
    ...kind ? [link(url('config', '', { kind }), kind)] : []),
  draw_record(view, config_entries, id_of(view))];
}

const draw = view => id_of(view) !== null ? draw_entry(view)
  : [heading(view, config_entries.title), not_yet(view) || draw_list(view)];

export const config = { title: config_entries.title, open, draw, is_dirty };
