// A search in all keys and values below a prefix. The server selects the keys, and
// this page reads their values. There may be many, so it shows its progress and can
// be stopped.

import { h } from './view.js';
import { explain } from './api.js';
import { by, bytes_of_base64, count } from './format.js';
import { button, heading, link_to, none, notice, row, shown } from './parts.js';
import { key_crumbs, search_form } from './folder.js';
import { keys_below, read_all } from './kv.js';
import { search_text } from './paging.js';
import { masked } from './private_keys.js';
import { table } from './table.js';

const FOUND_MAX = 1000; // results; with more the search was too wide
const AROUND = 40; // characters shown before and after a match

const loose = new TextDecoder();

// On one line, as the values may have many.
function excerpt(text, at, length) {
  const line = (from, to) => text.slice(Math.max(0, from), to).replace(/\s+/g, ' ');
  const end = at + length;
  return { before: line(at - AROUND, at), hit: line(at, end), after: line(end, end + AROUND) };
}

function look(entry, wanted) {
  const value = loose.decode(bytes_of_base64(entry.Value));
  // An excerpt may lack the first line, by which a private key is recognized.
  const text = masked(value);
  const has = where => where.toLowerCase().includes(wanted);
  if (has(value) && has(text))
    return { key: entry.Key,
      excerpt: excerpt(text, text.toLowerCase().indexOf(wanted), wanted.length) };
  if (has(entry.Key)) return { key: entry.Key, place: 'in the key’s name' };
  return has(value) && { key: entry.Key, place: 'in a private key' };
}

// The server ignores the case of ASCII letters only, so it gets the longest part of the
// text without other letters that have a case.
const server_text = wanted => search_text(
  wanted.split(/(?![a-z])\p{Changes_When_Casemapped}/u).sort(by(part => -part.length))[0]);

async function candidates(prefix, wanted, signal) {
  const search = server_text(wanted);
  const keys = await keys_below(prefix, signal, { search, limit: FOUND_MAX });
  // If the limit cut the matches of a part, those of the whole text may be missing.
  return search !== wanted && keys.length === FOUND_MAX ? keys_below(prefix, signal) : keys;
}

async function run(view) {
  const wanted = view.query.get('find').toLowerCase();
  view.data = { found: [], done: 0, total: 0, running: true, problem: null };
  const { data } = view;
  const runner = view.runner = new AbortController();
  view.read_at = Date.now();
  view.signal.addEventListener('abort', () => runner.abort());
  try {
    const keys = await candidates(view.name, wanted, runner.signal);
    data.total = keys.length;
    for await (const { entries, done } of read_all(keys, runner.signal)) {
      data.done = done;
      data.found.push(...entries.map(entry => look(entry, wanted)).filter(Boolean));
      if (data.found.length >= FOUND_MAX) {
        data.problem = `The search stopped at the limit of ${FOUND_MAX} matches.`;
        break;
      }
      view.redraw();
    }
  } catch (error) {
    if (!runner.signal.aborted) data.problem = explain(error).text;
  }
  data.running = false;
  if (view.runner === runner && view.is_shown())
    view.say(`${count(data.found.length, 'key')} found.`);
}

// The name has the whole width of the row, and the match is below it.
const columns = [
  { title: 'Key', class: 'two', sort: one => one.key, cell: one => [
    h('div', null, link_to('kv', one.key)),
    one.excerpt ? h('div', { class: 'mono' }, shown(one.excerpt.before),
        h('mark', null, shown(one.excerpt.hit)), shown(one.excerpt.after))
      : h('div', { class: 'quiet' }, one.place)] },
];

function draw(view) {
  const { data } = view;
  const stopped = view.runner.signal.aborted;
  return [
    key_crumbs(view.name),
    heading(view, 'Search'),
    search_form(view, { type: 'search', initial: view.query.get('find') },
      data.running && button('Stop', () => view.runner.abort())),
    row(h('progress', { 'aria-label': 'Keys searched', max: String(data.total || 1),
                        value: data.done }),
      h('span', { class: 'quiet' }, count(data.found.length, 'key'),
        ' found', data.running && ' so far', stopped ? ', stopped' : '')),
    data.problem && notice('care', 'Incomplete result', data.problem),
    data.found.length ? table(view, 'found', 'Keys found', columns, data.found, one => one.key)
      : !data.running && !stopped && !data.problem
        && notice('quiet', none('Nothing found'), 'The search is case-insensitive.')];
}

export const search = { title: 'Search', open: run, draw };
