// Tables of any length: of a long one, only the visible rows are in the page.

import { h } from './view.js';
import { by, number } from './format.js';
import { button, row as action_row } from './parts.js';

// The heights of a row, as in style.css.
const ROW_PIXELS = 44, COMPACT_PIXELS = 28;
const WHOLE_ROWS_MAX = 200; // up to this, the browser's own search finds all
const SHORT_ROWS = 10;
const ROWS_AROUND = 12; // drawn above and below the visible ones, for smooth scrolling

// Kept in the browser, as it is a matter of the screen and the eyes.
export const density = {
  is_compact: localStorage.getItem('density') === 'compact',
  set(compact) {
    density.is_compact = compact;
    if (compact) localStorage.setItem('density', 'compact');
    else localStorage.removeItem('density');
  },
};
const row_pixels = () => density.is_compact ? COMPACT_PIXELS : ROW_PIXELS;

// The visible rows as [first, last), by the table's place at the last drawing.
function in_sight(element, total) {
  if (total <= WHOLE_ROWS_MAX) return [0, total];
  const top = element ? -element.getBoundingClientRect().top : 0;
  const first = Math.max(0, Math.floor(top / row_pixels()) - ROWS_AROUND);
  const many = Math.ceil(innerHeight / row_pixels()) + 2 * ROWS_AROUND;
  const from = Math.min(first, Math.max(0, total - many));
  return [from, Math.min(total, from + many)];
}

// A cell that spans hidden columns would give them a share of the width.
const narrow = matchMedia('(max-width: 60rem)');
const visible_columns = columns =>
  columns.filter(column => !narrow.matches || !column.class?.includes('second')).length;

const gap = (key, rows, columns) => rows > 0 && h('tr', {
  key, class: 'gap', 'aria-hidden': 'true', style: { height: `${rows * row_pixels()}px` } },
  h('td', { colspan: String(columns) }));

// The order is part of the address, so that links and the way back keep it:
// a column's title, with a minus for descending.
export function order_of(view, id) {
  const [, minus, title] = /^(-?)(.*)$/.exec(view.query.get(`by-${id}`) || '');
  return { title, down: Boolean(minus) };
}

function sorted(rows, columns, order) {
  const column = columns.find(one => one.title === order.title && one.sort);
  if (!column) return rows;
  const list = [...rows].sort(by(column.sort));
  return order.down ? list.reverse() : list;
}

function head_cell(view, id, column, order) {
  if (!column.sort && !column.order)
    return h('th', { key: column.title, scope: 'col', class: column.class }, column.title);
  const here = order.title === column.title;
  const turn = () =>
    view.set_query(`by-${id}`, (here && !order.down ? '-' : '') + column.title);
  return h('th', { key: column.title, scope: 'col', class: column.class,
                   'aria-sort': here ? (order.down ? 'descending' : 'ascending') : null },
    h('button', { type: 'button', class: 'sort', onclick: turn }, column.title,
      h('span', { 'aria-hidden': 'true' }, here ? (order.down ? ' ↓' : ' ↑') : '')));
}

// `columns`: { title, cell(row), sort(row)?, class? }. The first one names the
// row. `details(row)` is the content below an expanded row. Such rows differ in
// height, so the first `limit` rows are drawn instead of the visible ones.
// The server sorts by a column that has `order` instead of `sort`.
export function table(view, id, caption, columns, rows, key_of, options = {}) {
  const { details, limit } = options;
  view.tables ||= {};
  const order = order_of(view, id);
  const list = sorted(rows, columns, order);
  const [from, to] = limit ? [0, limit] : in_sight(view.tables[id], list.length);
  const detail_row = (key, content) => content && h('tr', { key, class: 'details' },
    h('td', { colspan: String(visible_columns(columns)) }, content));
  const row = (one, i) => h('tr', { key: 'row ' + key_of(one),
                                    'aria-rowindex': !limit && String(i + 2) },
    columns.map((column, at) => h(at ? 'td' : 'th', {
      key: column.title, scope: at ? null : 'row', class: column.class }, column.cell(one))));
  return h('table', { key: id,
    class: `list of-${id}${to - from < list.length && !limit ? ' long' : ''}`,
                      'aria-rowcount': !limit && String(list.length + 1),
                      ref: el => { view.tables[id] = el; view.redraw(); } },
    h('caption', { class: 'unseen-text' }, caption),
    h('thead', null, h('tr', null, columns.map(one => head_cell(view, id, one, order)))),
    h('tbody', null, gap('above', from, visible_columns(columns)),
      list.slice(from, to).map((one, i) =>
        [row(one, from + i), detail_row('details ' + key_of(one), details?.(one))]),
      !limit && gap('below', list.length - to, visible_columns(columns))));
}

// For a page with several tables: shows the first rows until the reader asks for all.
export function short_table(view, id, caption, columns, rows, key_of) {
  const is_whole = view.query.has(`all-${id}`);
  return [
    rows.length > SHORT_ROWS && action_row(button(
      is_whole ? `Show the first ${SHORT_ROWS}` : `Show all ${number(rows.length)}`,
      () => view.set_query(`all-${id}`, is_whole ? '' : '1'),
      { 'aria-expanded': String(is_whole) })),
    table(view, id, caption, columns, rows, key_of, is_whole ? {} : { limit: SHORT_ROWS })];
}
