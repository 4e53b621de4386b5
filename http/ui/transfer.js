// Import and export of keys, in the format of `praetor kv export`.

import { h } from './view.js';
import { act, open_dialog } from './actions.js';
import { explain, Mistake } from './api.js';
import { difference_list, differing, tally } from './differences.js';
import { base64_of_bytes, bytes_of_base64, count, parse_json, write_json } from './format.js';
import { common_folder, entry_map, keys_below, read_all, read_named, write_all } from './kv.js';
import { button, field, form, name_list, notice, row, settle, shown } from './parts.js';

const FLAGS_MAX = 2n ** 64n - 1n;

const progress = (label, { done, total }) => h('p', null,
  h('progress', { 'aria-label': label, max: String(total || 1), value: done }),
  ` ${done} of ${total}`);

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

const name_of_export = folder => folder.replace(/\/$/, '').replaceAll('/', '-') || 'keys';

export function ask_to_export(view) {
  const state = { done: 0, total: 0 };
  const run = async () => {
    const signal = view.dialog_signal();
    Object.assign(state, { is_running: true, problem: null });
    try {
      const list = await collect(view.name, state, signal, view.redraw);
      if (signal.aborted) return;
      state.file = URL.createObjectURL(new Blob([write_json(list, '\t')],
        { type: 'application/json' }));
      signal.addEventListener('abort', () => URL.revokeObjectURL(state.file));
      state.end = `${count(list.length, 'key')} ready.`;
    } catch (error) {
      state.problem = explain(error).text;
    }
    state.is_running = false;
    view.redraw();
  };
  const name = `${name_of_export(view.name)}.json`;
  open_dialog(view, 'Export', close => [
    h('p', null, view.name ? `All keys under ${view.name}` : 'All keys',
      ', in the format of “praetor kv export”. The file has no TTLs, so keys that an import ',
      'creates are permanent.'),
    row(state.file ? h('a', { class: 'button', href: state.file, download: name }, 'Save the file')
      : button('Prepare export', run, { class: 'main', disabled: Boolean(state.is_running) }),
    button('Close', close)),
    state.total > 0 && progress('Export', state),
    state.problem && notice('bad', 'Incomplete result', state.problem),
    state.end && notice('quiet', state.end)]);
}

function parse_entry(entry, i) {
  if (typeof entry?.key !== 'string' || !entry.key) throw new Mistake(`Entry ${i + 1} has no key.`);
  const { key, value = '', flags = 0 } = entry;
  if (entry.key_escaped)
    throw new Mistake(`The key “${key}” is not UTF-8. Use “praetor kv import”.`);
  if (!/^\d{1,20}$/.test(flags) || BigInt(flags) > FLAGS_MAX)
    throw new Mistake(`The flags of “${key}” are not a number from 0 to ${FLAGS_MAX}.`);
  try {
    return { Key: key, Value: base64_of_bytes(bytes_of_base64(value)) || null, Flags: flags };
  } catch {
    throw new Mistake(`The value of “${key}” is not base64.`);
  }
}

// Parses entries as `kv import` does. Throws an error that names the wrong one.
function parse_entries(text) {
  let list;
  try {
    list = parse_json(text);
  } catch (error) {
    throw new Mistake(`The file is not JSON: ${error.message}`);
  }
  if (!Array.isArray(list)) throw new Mistake('The file is not a list of entries.');
  return list.map(parse_entry);
}

// The folder of the file that becomes the open one. Keys never go anywhere else. Only the file's
// name tells which folder was exported; without that, it is taken to be as deep as the open one.
function source_folder(entries, file_name, destination) {
  const folder = common_folder(entries.map(({ Key }) => Key));
  if (folder.startsWith(destination)) return destination;
  const folders = folder.split(/(?<=\/)/).map((_, i, parts) => parts.slice(0, i + 1).join(''));
  return folders.findLast(one => file_name.startsWith(name_of_export(one)))
    ?? folders.slice(0, destination.split('/').length - 1).at(-1);
}

async function plan_import(entries, source, destination) {
  const stray = entries.find(({ Key }) => !Key.startsWith(source));
  if (stray) throw new Mistake(`The key “${stray.Key}” does not begin with “${source}”.`);
  const wanted = entry_map(entries
    .map(entry => ({ ...entry, Key: destination + entry.Key.slice(source.length) }))
    .filter(({ Key }) => Key));
  const steps = differing(entry_map(await read_named([...wanted.keys()])), wanted);
  return { steps, unchanged: wanted.size - steps.length };
}

function import_preview(view, { steps, unchanged }) {
  const locked = steps.filter(step => step.before?.Session).map(step => step.name);
  return [
    h('p', null, tally(steps, 'key'), unchanged > 0 && ` ${count(unchanged, 'key')} unchanged.`),
    h('p', null, 'Destination: ', h('strong', null, shown(view.name || 'the top level'))),
    locked.length > 0 && notice('care', 'These keys are locked', name_list('Locked keys', locked)),
    h('div', { class: 'preview', tabindex: '0', role: 'group', 'aria-label': 'Keys to import' },
      difference_list(steps, ['', 'will be created', 'will be overwritten']))];
}

export function ask_to_import(view) {
  const state = { source: '' };
  // A slower preview of an earlier choice must not replace this one.
  const preview = async read_entries => {
    const turn = state.turn = {};
    Object.assign(state, { plan: null, problem: null, end: null, conflicts: null });
    view.redraw();
    const outcome = await read_entries().then(
      async entries => ({ plan: await plan_import(entries, state.source, view.name) }))
      .catch(error => ({ problem: explain(error).text }));
    if (state.turn === turn) Object.assign(state, outcome);
    view.redraw();
  };
  const choose_file = ({ target }) => target.files[0] && preview(async () => {
    state.entries = null;
    state.entries = parse_entries(await target.files[0].text());
    state.source = source_folder(state.entries, target.files[0].name, view.name);
    return state.entries;
  });
  const choose_source = ({ target }) => {
    state.source = target.value;
    preview(async () => state.entries);
  };
  const run = of => act(view, async () => {
    const { steps } = state.plan;
    Object.assign(state, { plan: null, done: 0, total: steps.length, stop: new AbortController() });
    settle(of);
    const { done, conflicts } = await write_all(steps, state.stop.signal, written => {
      state.done = written;
      view.redraw();
    }).finally(() => { state.stop = null; });
    state.conflicts = conflicts;
    state.end = `${count(done, 'key')} imported`
      + (done + conflicts.length < steps.length ? ' before the import was stopped.' : '.');
  });
  open_dialog(view, 'Import', close => [form(run,
    field('File from “praetor kv export”',
      { type: 'file', name: 'file', accept: '.json,application/json', onchange: choose_file }),
    state.entries && field('Prefix to remove from the file’s keys',
      { name: 'source', class: 'find', value: state.source, oninput: choose_source },
      `The rest of each key is created under ${view.name || 'the top level'}.`),
    state.plan && import_preview(view, state.plan),
    state.problem && notice('bad', 'The file cannot be imported', state.problem),
    state.end && notice('quiet', state.end),
    state.conflicts?.length > 0 && notice('care', 'Skipped, because another client wrote them',
      name_list('Skipped keys', state.conflicts)),
    row(
      h('button', { type: 'submit', class: 'main', disabled: !state.plan?.steps.length }, 'Import'),
      button('Close', close)))],
  () => state.stop && [progress('Import', state), row(button('Stop', () => state.stop.abort()))]);
}
