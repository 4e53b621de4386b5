// Pieces that several views use.

import { h } from './view.js';
import { explain, fits_a_path, is_partial, place, root, token } from './api.js';
import { count, moment } from './format.js';
import { lagging_source } from './live.js';
import { masked } from './private_keys.js';

// The address of a page: url('services', name). A name that no path can carry
// goes into the query.
export function url(view, name = '', query = {}, datacenter = place.datacenter) {
  const plain = fits_a_path(name);
  const path = [view, ...(plain && name ? name.split('/') : [])].map(encodeURIComponent);
  const given = new URLSearchParams(plain ? query : { name, ...query }).toString();
  const prefix = datacenter ? encodeURIComponent(datacenter) + '/' : '';
  return root + prefix + path.join('/') + (given ? '?' + given : '');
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
  return h('bdi', null, with_unseen(masked(String(text)), UNSEEN));
}

export const link = (to, ...children) => h('a', { href: to }, children);
export const link_to = (section, name) => link(url(section, name), shown(name));
export const quiet = (...text) => h('p', { class: 'quiet' }, text);
export const row = (...content) => h('div', { class: 'actions' }, content);

const SIGNS = { passing: '✓', warning: '!', critical: '✕', maintenance: '◆', none: '–' };

export const status = (which, text = which) =>
  h('span', { class: `status ${which in SIGNS ? which : 'none'}` },
    h('span', { class: 'sign', 'aria-hidden': 'true' }, SIGNS[which] || SIGNS.none), ' ', text);

// The worst status of these checks, as an agent counts it.
export const worst = checks => !checks.length ? 'none'
  : ['critical', 'warning'].find(one => checks.some(check => check.Status === one)) || 'passing';

export const bar = counts => h('span', { class: 'bar', 'aria-hidden': 'true' },
  Object.keys(counts).filter(kind => counts[kind]).map(kind =>
    h('span', { key: kind, class: kind, style: { 'flex-grow': String(counts[kind]) } })));

// A long text wraps after its punctuation.
const chip = text => h('bdi', { class: 'chip' }, text.split(/(?<=[.,=/:_(])/).map((part, i) =>
  [i > 0 && h('wbr'), with_unseen(part, UNSEEN)]));

export const chips = texts => h('span', { class: 'chips' }, (texts || []).map(chip));

const ruler = document.createElement('canvas').getContext('2d');
ruler.font = '12.3px system-ui'; // this and the widths below are those of style.css
const CHIP_EXTRA_PIXELS = 20, CELL_EXTRA_PIXELS = 24, COUNTER_PIXELS = 56;

// For a column of class "tags": the texts that fit whole, and the number of the others.
export function fitting_chips(texts) {
  const widths = (texts || []).map(text => ruler.measureText(text).width + CHIP_EXTRA_PIXELS);
  let room = (innerWidth > 960 ? Math.min(0.3 * innerWidth, 370) : innerWidth / 2)
    - CELL_EXTRA_PIXELS;
  if (widths.reduce((sum, width) => sum + width, 0) > room) room -= COUNTER_PIXELS;
  const visible = [], others = [];
  widths.forEach((width, i) => {
    (width <= room ? visible : others).push(texts[i]);
    if (width <= room) room -= width;
  });
  return h('span', { class: 'chips' },
    visible.map(text => h('span', { class: 'chip' }, shown(text))),
    others.length > 0 && h('small', { title: others.join('\n') }, `+${others.length} more`));
}

export const button = (text, onclick, more) =>
  h('button', { type: 'button', onclick, ...more }, text);

// Browsers offer navigator.clipboard only over HTTPS and on localhost.
async function copy(text, what) {
  const fill = event => {
    event.clipboardData.setData('text/plain', text);
    event.preventDefault();
  };
  addEventListener('copy', fill);
  const is_copied = await navigator.clipboard?.writeText(text).then(() => true, () => false)
    || document.execCommand('copy');
  removeEventListener('copy', fill);
  dispatchEvent(new CustomEvent('copied', { detail: is_copied ? `Copied ${what}.`
    : `Failed to copy ${what}: the browser denies access to the clipboard.` }));
}

export const copy_button = (text, what, label) => button(
  label || h('svg', { viewBox: '0 0 16 16', 'aria-hidden': 'true' },
    h('path', { d: 'M5.5 5.5h8v8h-8zM10.5 3.5v-1h-8v8h1' })),
  () => copy(text, what),
  !label && { class: 'copy', title: 'Copy', 'aria-label': `Copy ${what}` });

export const copyable = (text, what) =>
  h('span', { class: 'copyable' }, h('code', null, shown(text)), copy_button(text, what));
export const command = text => h('span', { class: 'command' }, copyable(text, 'the command'));

export const notice = (kind, title, ...text) =>
  h('div', { class: `notice ${kind}`, role: kind === 'bad' ? 'alert' : 'status', key: title },
    h('strong', null, title), h('div', null, text));

const NAMES_MAX = 100;

export const name_list = (label, names) =>
  h('ul', { class: 'preview', tabindex: '0', 'aria-label': label },
    names.slice(0, NAMES_MAX).map(key => h('li', { key }, shown(key))),
    names.length > NAMES_MAX
      && h('li', null, `and ${count(names.length - NAMES_MAX, 'more key')}`));

// Says why the page is not current, and since when.
function lag_notice(view) {
  const source = lagging_source(view);
  if (!source) return null;
  const { title, text } = source.error ? explain(source.error)
    : { title: 'The agent does not respond', text: '' };
  return notice('bad', title, text, ' This page retries automatically.',
    view.data !== undefined && source.at > 0 && ` It shows the state of ${moment(source.at)}.`);
}

// Returns a substitute for the page of a view without data, else null.
export function not_yet(view, missing) {
  if (view.error && view.data === undefined) return lag_notice(view);
  if (view.data === undefined) return h('p', { class: 'loading', role: 'status' }, 'Loading');
  if (view.data === null) return missing;
  return null;
}

// Says of what is not there whether it may only be hidden.
export const none = text => !is_partial() ? text
  : `${text} visible ${token.get() ? 'to this token' : 'without a token'}`;

const partial = view => token.get() ? h('p', { class: 'quiet partial', key: 'partial' },
  'Some results are hidden by ACLs, because this token cannot read them.')
  : notice('care', 'You are not logged in',
    'ACLs hide everything that cannot be read without a token. ',
    button('Log in', view.log_in, { class: 'main' }));

export const heading = (view, ...content) => [
  h('h1', { tabindex: '-1', key: 'h1' }, content),
  view.data !== undefined ? lag_notice(view) : null,
  view.data !== undefined && is_partial() ? partial(view) : null,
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
export const matches = (view, ...texts) => has_words(view.query.get('q'), ...texts);

function has_words(search, ...texts) {
  const words = (search || '').toLowerCase().split(/\s+/).filter(Boolean);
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

// Whether a write is under way; see actions.js.
export const writing = { is_pending: false };

// Calls `close`, after a question if that loses a text, and tells it whether it has asked. A write
// that was sent cannot be cancelled.
function leave(element, close) {
  const asks = has_typed(element);
  if (writing.is_pending || (asks && !confirm('Discard your input?'))) return;
  settle(element);
  close(asks);
}

export const submit_row = (text, close, ...more) =>
  row(h('button', { type: 'submit', class: 'main', 'aria-disabled': writing.is_pending && 'true' },
    text), button('Cancel', event => leave(event.target.closest('form'), close),
    { 'aria-disabled': writing.is_pending && 'true' }), more);

// A dialog, open as long as it is drawn. Escape and Cancel close it. A browser
// lets a page refuse its own way of closing only once, so the key is handled
// first.
export const dialog = (title, close, ...content) => {
  const stop = event => { event.preventDefault(); leave(event.currentTarget, close); };
  return h('dialog', {
    key: title, 'aria-label': title, ref: el => el.showModal(), oncancel: stop,
    onclose: event => writing.is_pending ? event.target.showModal() : close(),
    onkeydown: event => { if (event.key === 'Escape') stop(event); } },
    h('h2', null, title), content);
};

export const form = (onsubmit, ...content) => h('form', {
  onsubmit: event => { event.preventDefault(); onsubmit(event.target); } }, content);
