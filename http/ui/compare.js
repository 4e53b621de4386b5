// Compares two keys or two folders, each of any datacenter and at any index.

import { h } from './view.js';
import { place } from './api.js';
import { difference_list, differing } from './differences.js';
import { key_crumbs } from './folder.js';
import { count } from './format.js';
import { is_folder, read_at } from './kv.js';
import { poll, POLL_MS } from './live.js';
import { field, form, heading, none, not_yet, notice, row, url } from './parts.js';

const sides_of = ({ name, query }) => [
  { name, dc: place.datacenter, at: query.get('at') || null },
  { name: query.get('compare'), dc: query.get('other-dc') || place.datacenter,
    at: query.get('other-at') || null }];

const open = view => poll(view, POLL_MS, async signal => {
  await place.learnt;
  const is_tree = is_folder(view);
  const both = await Promise.all(sides_of(view).map(async ({ name, dc, at }) => {
    const whole = is_tree ? name.replace(/[^/]$/, '$&/') : name;
    const entries = await read_at(whole, is_tree, { dc: dc.toLowerCase(), at }, signal);
    return new Map(entries.map(one => [one.Key.slice(whole.length) || view.name, one]));
  }));
  view.data = { list: differing(...both),
    total: new Set(both.flatMap(one => [...one.keys()])).size };
});

function chooser(view) {
  const [first, second] = sides_of(view);
  const input = (label, name, initial, more) =>
    field(label, { name, initial: initial ?? '', class: 'find', ...more });
  const index = { pattern: '[0-9]*', inputmode: 'numeric', placeholder: 'now' };
  const what = is_folder(view) ? 'Folder' : 'Key';
  return form(of => {
    const { first, ...query } = Object.fromEntries(new FormData(of));
    view.go(url('kv', first, { ...query, ...view.query.has('key') && { key: '' } }));
  }, h('div', { class: 'sides', key: location.search + place.datacenter },
    h('fieldset', null, h('legend', null, `− First, in ${first.dc}`),
      input(what, 'first', first.name), input('At index', 'at', first.at, index)),
    h('fieldset', null, h('legend', null, '+ Second'),
      input(what, 'compare', second.name), input('At index', 'other-at', second.at, index),
      input('Datacenter', 'other-dc', second.dc))),
  row(h('button', { type: 'submit', class: 'main' }, 'Compare')));
}

function outcome({ list, total }) {
  if (!total) return notice('quiet', none('No keys'), 'Both sides are empty.');
  if (!list.length) return notice('quiet', 'No difference', `${count(total, 'key')} compared.`);
  return [h('p', { class: 'summary' }, `Different: ${list.length} of ${count(total, 'key')}`),
    difference_list(list, ['only in the first', 'only in the second', 'differs'])];
}

const draw = view => [view.name && key_crumbs(view.name), heading(view, 'Compare'), chooser(view),
  not_yet(view) || outcome(view.data)];

export const compare = { title: view => `Compare ${view.name}`, open, draw };
