// Lists that the server filters, sorts and pages. Servers of earlier releases ignore
// the parameters and return everything, so the browser then does the same itself.
//
// A list is { id, path, query(), columns, needs_agent? }. For earlier releases it has
// `rows_of(body, signal)`, `states_of(row)` and `texts_of(row)`, and its columns
// have `sort(row)`. A column's `order` is its name in the API.

import { h } from './view.js';
import { pause, place } from './api.js';
import { by, number } from './format.js';
import { button, has_words } from './parts.js';
import { order_of, table } from './table.js';

const PAGE_ROWS = 100;
const TYPING_MS = 150; // between the last key and the request
const SEARCH_BYTES_MAX = 256; // the server's limit

export const search_text = text =>
  text.slice(0, new TextEncoder().encodeInto(text, new Uint8Array(SEARCH_BYTES_MAX)).read);

function page_query(view, list) {
  const { title, down } = order_of(view, list.id);
  const order = list.columns.find(column => column.title === title)?.order;
  const page = /^[1-9]\d{0,8}$/.test(view.query.get('page')) ? view.query.get('page') : 1;
  return { ...list.query(), paged: '', limit: PAGE_ROWS, offset: (page - 1) * PAGE_ROWS,
    sort: order && (down ? '-' : '') + order, health: view.query.get('status') || null,
    tag: view.query.get('tag') || null, search: search_text(view.query.get('q') || '') || null };
}

// Returns what a current server would respond.
export function local_page(list, rows, { health, tag, search, sort = 'health', offset, limit }) {
  const Counts = {};
  for (const state of rows.flatMap(list.states_of)) Counts[state] = (Counts[state] || 0) + 1;
  const found = rows.filter(row => (!health || list.states_of(row).includes(health))
      && (!tag || !row.Tags || row.Tags.includes(tag))
      && has_words(search, list.texts_of(row), list.states_of(row)))
    .sort(by(row => row.Name.toLowerCase()))
    .sort(by(list.columns.find(column => column.order === sort.replace(/^-/, '')).sort));
  if (sort.startsWith('-')) found.reverse();
  const Offset = Math.min(offset || 0, Math.max(0, Math.ceil(found.length / limit) - 1) * limit);
  return { Total: rows.length, Matches: found.length, Offset, Counts,
    Tags: rows.flatMap(row => row.Tags || []), Items: found.slice(Offset, Offset + limit) };
}

// Keeps the page that the URL selects in `view.data`.
export function follow_page(view, list) {
  const { signal } = view;
  let reading, all_rows;
  signal.addEventListener('abort', () => reading.abort());
  const page_locally = () => { view.data = local_page(list, all_rows, page_query(view, list)); };
  async function start(delay_ms) {
    reading?.abort();
    const own = reading = new AbortController();
    await Promise.all([list.needs_agent && place.learnt, pause(delay_ms, own.signal)]);
    view.follow(list.path, page_query(view, list), async (body, _, awake) => {
      const was_local = Boolean(all_rows);
      const rows = body.Items ? null : await list.rows_of(body, awake);
      if (own.signal.aborted) return;
      all_rows = rows;
      if (rows) page_locally();
      else if (was_local) start(0); // the server was upgraded, and the query may be outdated
      else view.data = body;
    }, own.signal);
  }
  view.on_query = name => {
    if (name !== 'page') view.query.delete('page');
    if (all_rows) page_locally();
    else start(name === 'q' ? TYPING_MS : 0);
  };
  start(0);
}

function pager(view, position) {
  const { Offset, Matches, Items } = view.data;
  const here = Offset / PAGE_ROWS + 1, last = Math.ceil(Matches / PAGE_ROWS);
  // A disabled button would lose the keyboard focus.
  const turn = (text, page) => button(text, () => {
    if (page === here) return;
    view.set_query('page', page > 1 ? String(page) : '');
    scrollTo(0, 0);
  }, { 'aria-disabled': String(page === here) });
  return last > 1 && h('nav', { key: position, class: 'actions pager',
                                'aria-label': `Pages, ${position} the list` },
  h('span', { class: 'quiet', role: position === 'above' ? 'status' : null },
    `${number(Offset + 1)}–${number(Offset + Items.length)} of ${number(Matches)}`),
  turn('Previous', Math.max(1, here - 1)), turn('Next', Math.min(last, here + 1)));
}

export const paged_table = (view, list, caption) => [pager(view, 'above'),
  table(view, list.id, caption, list.columns, view.data.Items, row => row.Name,
    { is_sorted: true }),
  pager(view, 'below')];
