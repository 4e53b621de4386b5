// Import and export of keys, in the format of `praetor kv export`.

import { h } from './view.js';
import { explain } from './api.js';
import { bytes_of_base64, count, parse_json, write_json } from './format.js';
import { button, dialog, field, form, notice, row } from './parts.js';
import { keys_below, read_all, write_all } from './kv.js';

const progress = (label, { done, total }) => h('p', null,
  h('progress', { 'aria-label': label, max: String(total || 1), value: done }),
  ` ${done} of ${total}`);

// A dialog around work that can be stopped; `state` has its progress.
function job(view, title, state, content) {
  const stop = new AbortController();
  view.signal.addEventListener('abort', () => stop.abort());
  const close = () => { stop.abort(); view.ask_user(null); };
  view.ask_user(() => dialog(title, close, content(close),
    state.total > 0 && progress(title, state),
    state.problem && notice('bad', 'Incomplete result', state.problem),
    state.end && notice('quiet', state.end)));
  return stop.signal;
}

async function collect(prefix, state, signal, redraw) {
  const keys = await keys_below(prefix, signal);
  state.total = keys.length;
  const list = [];
  for await (const { entries, done } of read_all(keys, signal)) {
    for (const { Key, Flags, Value } of entries)
      list.push({ key: Key, flags: Flags, value: Value || '' });
    state.done = done;
    redraw();
  }
  const is_replaced = key => key.includes('\uFFFD');
  if (keys.filter(is_replaced).length > list.filter(({ key }) => is_replaced(key)).length)
    state.problem = 'Keys that are not UTF-8 were skipped. Use “praetor kv export”.';
  return list;
}

export function ask_to_export(view) {
  const state = { done: 0, total: 0 };
  const run = async () => {
    try {
      const list = await collect(view.name, state, signal, view.redraw);
      if (signal.aborted) return;
      state.file = URL.createObjectURL(new Blob([write_json(list, '\t')],
        { type: 'application/json' }));
      state.end = `${count(list.length, 'key')} ready.`;
    } catch (error) {
      state.problem = explain(error).text;
    }
    view.redraw();
  };
  const name = (view.name.replace(/\/$/, '').replaceAll('/', '-') || 'keys') + '.json';
  const signal = job(view, 'Export', state, close => [
    h('p', null, view.name ? `All keys under ${view.name}` : 'All keys',
      ', in the format of “praetor kv export”.'),
    row(state.file ? h('a', { class: 'button', href: state.file, download: name }, 'Save the file')
        : button('Prepare export', run, { class: 'main', disabled: state.total > 0 }),
      button('Close', close))]);
}

// Parses entries as `kv import` does. Throws an error that names the wrong one.
function parse_entries(text) {
  const list = parse_json(text);
  if (!Array.isArray(list)) throw new Error('The file is not a list of entries.');
  return list.map((one, i) => {
    if (typeof one?.key !== 'string' || !one.key) throw new Error(`Entry ${i + 1} has no key.`);
    const { key, value = '', flags = 0 } = one;
    if (one.key_escaped) throw new Error(`The key “${key}” is not UTF-8. Use “praetor kv import”.`);
    if (!/^\d{1,20}$/.test(flags))
      throw new Error(`The flags of “${key}” are not a number.`);
    try {
      bytes_of_base64(value);
    } catch {
      throw new Error(`The value of “${key}” is not base64.`);
    }
    return { key, value: value || '', flags };
  });
}

async function compare(view, state, file, signal) {
  try {
    state.entries = null;
    state.problem = null;
    const entries = parse_entries(await file.text());
    const there = new Set(await keys_below('', signal));
    state.known = entries.filter(one => there.has(one.key)).length;
    state.entries = entries;
  } catch (error) {
    state.problem = error instanceof SyntaxError ? `The file is not JSON: ${error.message}`
      : error.status ? explain(error).text : error.message;
  }
  view.redraw();
}

export function ask_to_import(view) {
  const state = { done: 0, total: 0, entries: null };
  const run = async () => {
    state.total = state.entries.length;
    try {
      for await (const done of write_all(state.entries, signal)) {
        state.done = done;
        view.redraw();
      }
      state.end = `${count(state.done, 'key')} imported.`;
    } catch (error) {
      state.problem =
        `${count(state.done, 'key')} were imported before this error: ${explain(error).text}`;
    }
    view.redraw();
  };
  const signal = job(view, 'Import', state, close => form(run,
    field('File from “praetor kv export”', {
      type: 'file', name: 'file', accept: '.json,application/json',
      onchange: ({ target }) => target.files[0] && compare(view, state, target.files[0], signal) }),
    state.entries && h('p', null, `${count(state.entries.length, 'key')}: `
      + `${state.entries.length - state.known} new, ${state.known} that will be overwritten.`),
    row(h('button', { type: 'submit', class: 'main',
                      disabled: !state.entries?.length || state.total > 0 }, 'Import'),
      button(state.total > state.done && !state.problem ? 'Stop' : 'Close', close))));
}
