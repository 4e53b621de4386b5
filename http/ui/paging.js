// Lists that the server filters, sorts and pages.
//
// A list is { id, path, query(), columns, needs_agent? }. A column's `order` is its name in
// the API.

import { h } from './view.js';
import { place } from './api.js';
import { number } from './format.js';
import { follow, pause } from './live.js';
import { button } from './parts.js';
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

// Keeps the page that the URL selects in `view.data`.
export function follow_page(view, list) {
  const { signal } = view;
  let reading;
  signal.addEventListener('abort', () => reading.abort());
  async function start(delay_ms) {
    reading?.abort();
    const own = reading = new AbortController();
    await Promise.all([list.needs_agent && place.learnt, pause(delay_ms, own.signal)]);
    if (!own.signal.aborted)
      follow(view, list.path, page_query(view, list), page => { view.data = page; }, own);
  }
  view.on_query = name => {
    if (name !== 'page') view.query.delete('page');
    start(name === 'q' ? TYPING_MS : 0);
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
  table(view, list.id, caption, list.columns, view.data.Items, row => row.Name),
  pager(view, 'below')];
