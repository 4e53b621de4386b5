// The status and tag filters of a list. Both are part of the URL.

import { h } from './view.js';
import { filter_box } from './parts.js';

export const STATUSES = [['critical', 'Critical'], ['warning', 'Warning'],
  ['maintenance', 'In maintenance'], ['passing', 'Passing']];

// `options` are [value, text]. A value from the URL is shown even if no row has it.
export function filter_select(view, name, options) {
  const value = view.query.get(name) || '';
  const all = new Map([['', `Any ${name}`], ...options]);
  if (!all.has(value)) all.set(value, value);
  return all.size > 1 && h('select', { key: name, name, value, 'aria-label': `Filter by ${name}`,
    onchange: event => view.set_query(name, event.target.value) },
  [...all].map(([option, text]) => h('option', { key: option, value: option }, text)));
}

export const filter_bar = (view, label, tags, statuses = STATUSES) =>
  h('div', { class: 'filters', key: 'filters' }, filter_box(view, label),
    filter_select(view, 'status', statuses),
    filter_select(view, 'tag', [...new Set(tags)].filter(Boolean).sort().map(tag => [tag, tag])));

// `values` has the row's values for each filter: { status: [...], tag: [...] }.
export const passes = (view, values) => Object.entries(values).every(([name, list]) =>
  !view.query.get(name) || list.includes(view.query.get(name)));
