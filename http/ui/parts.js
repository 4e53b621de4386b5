// Pieces that several views use.

import { h } from './view.js';
import { explain, fits_a_path, is_partial, place, token } from './api.js';
import { by } from './format.js';

// The web view is served from the folder above this script.
export const root = new URL('..', import.meta.url).pathname;

// The address of a page: url('services', name). A name that no path can carry
// goes into the query.
export function url(view, name = '', query = {}) {
  const plain = fits_a_path(name);
  const path = [view, ...(plain && name ? name.split('/') : [])].map(encodeURIComponent);
  const given = new URLSearchParams(plain ? query : { name, ...query }).toString();
  const datacenter = place.datacenter ? encodeURIComponent(place.datacenter) + '/' : '';
  return root + datacenter + path.join('/') + (given ? '?' + given : '');
}

// Invisible characters that change a text, shown by their numbers.
const UNSEEN = /([\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Co}\p{Cs}])/u;

const number_of = sign =>
  'U+' + sign.codePointAt(0).toString(16).toUpperCase().padStart(4, '0');

// The pattern's only group matches what is invisible.
export const with_unseen = (text, pattern) => text.split(pattern).map((part, i) =>
  i % 2 ? h('span', { class: 'unseen' }, number_of(part)) : part);

// Shows a name or text from outside, isolated so that its writing direction
// does not affect its surroundings.
export function shown(text) {
  return h('bdi', null, with_unseen(String(text), UNSEEN));
}

export const link = (to, ...children) => h('a', { href: to }, children);
export const link_to = (section, name) => link(url(section, name), shown(name));
export const quiet = (...text) => h('p', { class: 'quiet' }, text);
export const row = (...content) => h('div', { class: 'actions' }, content);

const SIGNS = { passing: '✓', warning: '!', critical: '✕', none: '–' };

export const status = (which, text = which) =>
  h('span', { class: `status ${which in SIGNS ? which : 'none'}` },
    h('span', { class: 'sign', 'aria-hidden': 'true' }, SIGNS[which] || SIGNS.none), ' ', text);

// The worst status of these checks, as an agent counts it.
export const worst = checks => !checks.length ? 'none'
  : ['critical', 'warning'].find(one => checks.some(check => check.Status === one)) || 'passing';

const KINDS = ['critical', 'warning', 'passing'];

export const counts_of = checks => Object.fromEntries(KINDS.map(kind =>
  [kind, checks.filter(check => check.Status === kind).length]));

// For filters: what is bad about something with these counts, or 'passing'.
export const troubles = counts => {
  const bad = KINDS.filter(kind => kind !== 'passing' && counts[kind]);
  return bad.length ? bad : ['passing'];
};

// Orders what has something critical before what has warnings, and both before
// the rest, each by name.
export const worst_first = (counts, name_of) => by(one =>
  `${KINDS.indexOf(troubles(counts(one))[0])} ${name_of(one).toLowerCase()}`);

// How many checks have each status, in words and as a bar, the worst first.
export function tally(counts) {
  const kinds = KINDS.filter(kind => counts[kind]);
  if (!kinds.length) return h('span', { class: 'quiet' }, 'no checks');
  return h('span', { class: 'tally' },
    h('span', { class: 'bar', 'aria-hidden': 'true' }, kinds.map(kind =>
      h('span', { key: kind, class: kind, style: { 'flex-grow': String(counts[kind]) } }))),
    kinds.map(kind =>
      status(kind, [counts[kind], h('span', { class: 'word' }, ` ${kind}`)])));
}

export const chips = (texts, kind = '') => h('span', { class: 'chips' },
  (texts || []).map((text, i) => h('span', { key: i, class: `chip ${kind}` }, shown(text))));

export const button = (text, onclick, more) =>
  h('button', { type: 'button', onclick, ...more }, text);

export const notice = (kind, title, ...text) =>
  h('div', { class: `notice ${kind}`, role: kind === 'bad' ? 'alert' : 'status', key: title },
    h('strong', null, title), h('div', null, text));

function failure(error) {
  const { title, text } = explain(error);
  return notice('bad', title, text);
}

// Returns a substitute for the page of a view without data, else null.
export function not_yet(view, missing) {
  if (view.error && view.data === undefined) return failure(view.error);
  if (view.data === undefined) return h('p', { class: 'loading', role: 'status' }, 'Loading');
  if (view.data === null) return missing;
  return null;
}

// Says of what is not there whether it may only be hidden.
export const none = text => !is_partial() ? text
  : `${text} visible ${token.get() ? 'to this token' : 'without a token'}`;

const partial = () => h('p', { class: 'quiet partial', key: 'partial' }, token.get()
  ? 'Some results are hidden by ACLs, because this token cannot read them.'
  : 'No token is set, so this page shows only what the anonymous token can read.');

export const heading = (view, ...content) => [
  h('h1', { tabindex: '-1', key: 'h1' }, content),
  view.error && view.data !== undefined ? failure(view.error) : null,
  view.data && is_partial() ? partial() : null,
];

// `list` has [address, text, whether it is here].
export const tabs = (label, list) => h('nav', { class: 'tabs', 'aria-label': label },
  h('ul', null, list.map(([to, text, is_here]) => h('li', { key: to },
    h('a', { href: to, 'aria-current': is_here ? 'page' : null }, text)))));

export const crumbs = (...steps) => h('nav', { class: 'crumbs', 'aria-label': 'Breadcrumbs' },
  h('ol', null, steps.map((step, i) => h('li', { key: i }, step))));

export const facts = (...pairs) => h('dl', { class: 'facts' },
  pairs.filter(pair => pair && pair[1] != null && pair[1] !== '').map(([name, value]) =>
    h('div', { key: name }, h('dt', null, name), h('dd', null, value))));

export const field = (label, props, hint) => h('label', { class: 'field', key: label },
  h('span', null, label),
  h('input', { type: 'text', autocomplete: 'off', spellcheck: 'false', ...props }),
  hint && h('small', null, hint));

// The filter of a list. It is part of the address, so that links keep it.
export const filter_box = (view, label) => h('input', {
  class: 'filter', type: 'search', 'aria-label': label, placeholder: `${label}  ( / )`,
  value: view.query.get('q') || '', autocomplete: 'off', spellcheck: 'false',
  oninput: event => view.set_query('q', event.target.value) });

// Whether every word of the filter is somewhere in the texts.
export function matches(view, ...texts) {
  const words = (view.query.get('q') || '').toLowerCase().split(/\s+/).filter(Boolean);
  if (!words.length) return true;
  const all = texts.flat().join('\n').toLowerCase();
  return words.every(word => all.includes(word));
}

// Whether somebody typed into a field of the element. Searches are no work.
export const has_typed = element => [...element.querySelectorAll('input, textarea')].some(one =>
  !one.matches('.find, [type=search], [type=file], [type=checkbox], [type=radio]')
    && one.value !== (one.initial ?? ''));

// Marks what was typed into the element as used.
export const settle = element => {
  for (const one of element.querySelectorAll('input, textarea')) one.initial = one.value;
};

// Calls `close`, after a question if that loses a text.
function leave(element, close) {
  if (has_typed(element) && !confirm('Discard your input?')) return;
  settle(element);
  close();
}

export const submit_row = (text, close) =>
  row(h('button', { type: 'submit', class: 'main' }, text),
    button('Cancel', event => leave(event.target.closest('form'), close)));

// A dialog, open as long as it is drawn. Escape and Cancel close it. A browser
// lets a page refuse its own way of closing only once, so the key is handled
// first.
export const dialog = (title, close, ...content) => {
  const stop = event => { event.preventDefault(); leave(event.currentTarget, close); };
  return h('dialog', {
    key: title, 'aria-label': title, ref: el => el.showModal(), oncancel: stop, onclose: close,
    onkeydown: event => { if (event.key === 'Escape') stop(event); } },
    h('h2', null, title), content);
};

export const form = (onsubmit, ...content) => h('form', {
  onsubmit: event => { event.preventDefault(); onsubmit(event.target); } }, content);
