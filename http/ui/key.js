// One key: shown first, then edited. Saving never overwrites a change that the
// user has not seen.

import { h } from './view.js';
import { act, ask_first, ask_for_input } from './actions.js';
import { fits_a_path, get, Mistake, path_of } from './api.js';
import {
  base64_of_bytes, bytes_of_base64, bytes_of_text, count, size, text_of_bytes,
} from './format.js';
import {
  button, copy_button, facts, field, form, heading, link_to, none, not_yet, notice, row,
  shown, submit_row, url, writing,
} from './parts.js';
import { may_write } from './permissions.js';
import { merge } from './diff.js';
import { text_difference } from './differences.js';
import { key_crumbs } from './folder.js';
import { follow_versions, history_links, version_strip } from './history.js';
import { history_warning, read_history_state, undo_of_deletion } from './key_revert.js';
import { kv_path, parent_of, read_key, write_step } from './kv.js';
import { follow, poll, POLL_MS } from './live.js';
import { ask_to_end, may_release } from './sessions.js';
import { language_of, value_editor } from './syntax.js';
import { kind_of_value, may_save, value_box } from './value.js';
import { read_watchers, watcher_section } from './watchers.js';

const CHANGED = 'Another client changed the key. Review its current value.';

const session_of = async (id, signal) =>
  (await get(path_of('session', 'info', id), {}, signal))?.[0] || { ID: id };

function open(view) {
  read_watchers(view, { key: view.name });
  const refresh_versions = follow_versions(view);
  const on_entry = async (entry, signal) => {
    if (entry?.Session !== view.holder?.ID)
      view.holder = entry?.Session ? await session_of(entry.Session, signal) : null;
    if (entry?.ModifyIndex !== view.data?.ModifyIndex) refresh_versions();
    view.data = entry;
    view.bytes = bytes_of_base64(entry?.Value);
  };
  if (fits_a_path(view.name))
    follow(view, kv_path(view.name), {}, (list, signal) => on_entry(list?.[0] || null, signal));
  else poll(view, POLL_MS, async signal => on_entry(await read_key(view.name, signal), signal));
}

// -- editing

const text_of = entry => text_of_bytes(bytes_of_base64(entry.Value));

// Text fields know only \n, so the line ends of the stored value are put back
// when it is saved.
const unix = text => text.replaceAll('\r\n', '\n');
const line_ends_of = text =>
  !text.includes('\r') ? 'LF' : /\r(?!\n)|(?<!\r)\n/.test(text) ? 'mixed' : 'CRLF';

const value_of = edit => edit.text === edit.start && edit.base ? edit.base.Value
  : base64_of_bytes(bytes_of_text(
    edit.line_ends === 'CRLF' ? edit.text.replaceAll('\n', '\r\n') : edit.text)) || null;

// What an edit remembers of the entry that it starts from.
const start_of = base =>
  ({ base, start: unix(text_of(base)), line_ends: line_ends_of(text_of(base)) });

function begin(view) {
  const start = start_of(view.data);
  view.input.edit = { ...start, text: start.start, flags: String(view.data.Flags) };
  view.redraw();
}

const is_dirty = ({ input: { edit } }) =>
  edit && (edit.text !== edit.start || edit.flags !== String(edit.base.Flags));

function leave(view) {
  view.input.edit = view.conflict = view.failure = null;
  view.redraw();
}

// Flags that the user left alone are those that are stored.
const flags_over = (edit, over) =>
  over && edit.flags === String(edit.base.Flags) ? String(over.Flags) : edit.flags || '0';

// Whether saving over what another client stored meanwhile loses nothing of it.
function has_theirs(edit, theirs) {
  const text = theirs && text_of(theirs);
  return Boolean(text) && merge(edit.start, edit.text, unix(text)) === edit.text
    && line_ends_of(text) === edit.line_ends && edit.line_ends !== 'mixed'
    && [flags_over(edit, theirs), String(edit.base.Flags)].includes(String(theirs.Flags));
}

// `over` is the entry that the user has seen and replaces, or null.
const save = (view, over = view.input.edit.base) => act(view, async () => {
  const { edit } = view.input;
  if (!may_save(view.name, edit.start, edit.text, edit.language)) return null;
  const sent = { ...edit }, Value = value_of(edit);
  // A renewal can change the TTL without a new index, so the key is read again.
  let theirs = await read_key(view.name);
  const may_replace = theirs?.ModifyIndex === over?.ModifyIndex || has_theirs(sent, theirs);
  const after = { Key: view.name, Value, Flags: flags_over(sent, theirs),
                  ExpirationTTL: sent.base.ExpirationTTL };
  const is_saved = may_replace && await write_step({ before: theirs, after });
  if (is_saved && edit.text === sent.text && edit.flags === sent.flags) {
    leave(view);
    return 'Saved.';
  }
  if (may_replace) theirs = await read_key(view.name);
  if (!is_saved) {
    view.conflict = { theirs };
    return 'Not saved: another client changed the key.';
  }
  view.conflict = null;
  if (theirs?.Value === Value) Object.assign(edit, start_of(theirs));
  return 'Saved, except for what you have typed since.';
});

// A conflict: what each side has changed in the common text, and all ways out.
function conflict_box(view) {
  const { edit } = view.input;
  const { theirs } = view.conflict;
  const base_text = edit.start;
  const bytes = theirs ? bytes_of_base64(theirs.Value) : null;
  const their_text = bytes ? text_of_bytes(bytes) : '';
  const readable = their_text !== null;
  const both = theirs && readable ? merge(base_text, edit.text, unix(their_text)) : null;
  const take_both = () => {
    edit.flags = flags_over(edit, theirs);
    Object.assign(edit, start_of(theirs), { text: both });
    view.conflict = null;
    view.redraw();
  };
  // The next save asks again, unless the text then has their changes, too.
  const go_on = () => {
    view.conflict = null;
    view.redraw();
  };
  return h('div', { class: 'notice care conflict', role: 'alert', key: 'conflict' },
    h('strong', null, theirs ? 'Another client changed this key while you were editing'
      : 'Another client deleted this key while you were editing'),
    h('p', null, `You started editing at index ${edit.base.ModifyIndex}; `,
      theirs ? `the stored value now has index ${theirs.ModifyIndex}. `
        : 'the key no longer exists. ',
      'Your text was not saved.'),
    h('div', { class: 'sides' },
      theirs && (readable ? text_difference('Their changes', base_text, unix(their_text))
        : h('p', null, `They stored ${size(bytes.length)} of binary data.`)),
      text_difference('Your changes', base_text, edit.text)),
    theirs && readable && unix(their_text) === base_text && theirs.Value !== edit.base.Value
      && h('p', null, `They changed the line endings to ${line_ends_of(their_text)}.`),
    theirs && String(theirs.Flags) !== String(edit.base.Flags)
      && h('p', null, `They also set the flags to ${theirs.Flags}.`),
    row(both !== null && button('Merge both changes', take_both, { class: 'main' }),
      button(theirs ? 'Overwrite theirs with mine' : 'Recreate the key with my value',
        () => save(view, theirs), { class: 'danger' }),
      button('Continue editing', go_on),
      button('Discard my changes', () => leave(view))));
}

function editor(view) {
  const { edit } = view.input;
  const newer = !view.conflict && view.data !== undefined && !writing.is_pending
    && (view.data?.ModifyIndex ?? Infinity) > edit.base.ModifyIndex;
  return form(() => save(view),
    view.data === undefined && view.error && not_yet(view),
    view.conflict && conflict_box(view),
    newer && notice('care', 'The key has changed since you started editing',
      'Saving will show both changes and overwrite nothing.'),
    value_editor(view, edit, language_of(view.name, edit.start), { ref: el => el.focus(),
      onkeydown: event => {
        if (event.key !== 'Enter' || !(event.ctrlKey || event.metaKey)) return;
        event.preventDefault();
        save(view);
      } }),
    edit.line_ends === 'CRLF' && h('small', null,
      'The value has CRLF line endings, which are preserved when you save.'),
    edit.line_ends === 'mixed' && notice('care', 'The value has mixed line endings',
      'Saving converts all line endings to LF.'),
    field('Flags', { name: 'flags', value: edit.flags, inputmode: 'numeric', pattern: '[0-9]+',
                     oninput: event => { edit.flags = event.target.value; } }),
    view.data?.ExpirationTTL
      && h('p', null, `The key keeps its TTL of ${view.data.ExpirationTTL}, which starts again.`),
    submit_row('Save', () => leave(view)));
}

// -- other actions

const ask_to_delete = view => act(view, async () => {
  const history = await read_history_state(view.name);
  const entry = view.data;
  ask_first(view, 'Delete this key?', [h('p', null, shown(view.name)),
    entry.Session && notice('care', 'The key is locked', 'Its holder is ', holder_of(view),
      '. Another client can then take the lock while the holder is still running.'),
    history_warning(history, [entry])], 'Delete', async () => {
    if (!await write_step({ before: entry })) throw new Mistake(CHANGED);
    view.go(url('kv', parent_of(view.name)));
    return { text: `Deleted ${view.name}.`, undo: undo_of_deletion(view.name, [entry], history) };
  });
});

function download(view) {
  const address = URL.createObjectURL(new Blob([view.bytes]));
  const a = Object.assign(document.createElement('a'),
    { href: address, download: view.name.split('/').filter(Boolean).pop() || 'value' });
  a.click();
  URL.revokeObjectURL(address);
}

function replace_by_file(view) {
  const before = view.data;
  ask_for_input(view, 'Replace the value with a file', close => [h('p', null, shown(view.name)),
    field('File', { name: 'file', type: 'file', required: true }), submit_row('Replace', close)],
  async of => {
    const bytes = new Uint8Array(await of.elements.file.files[0].arrayBuffer());
    if (!may_save(view.name, text_of(before), text_of_bytes(bytes) ?? '')) return null;
    if (!await write_step({ before, after: { ...before, Value: base64_of_bytes(bytes) } }))
      throw new Mistake(CHANGED);
    return 'Saved.';
  });
}

const holder_of = view => view.holder && [
  shown(view.holder.Name || view.holder.ID),
  view.holder.Node ? [' on ', link_to('nodes', view.holder.Node)] : null];

function reader(view) {
  const entry = view.data;
  const kind = kind_of_value(view.name, view.bytes);
  const is_writable = may_write('key', view.name);
  return [
    facts(['Kind', kind], ['Size', size(view.bytes.length)], ['Flags', String(entry.Flags)],
      ['TTL', entry.ExpirationTTL && `${entry.ExpirationTTL} after each write or renewal`],
      ['Lock held by', holder_of(view) || 'none'],
      ['Lock acquired', count(entry.LockIndex, 'time')],
      ['Created at index', entry.CreateIndex], ['Modified at index', entry.ModifyIndex]),
    row(is_writable && kind !== 'binary'
        && button('Edit', () => begin(view), { class: 'main', 'data-key': 'e' }),
      kind === 'JSON' && button(view.raw ? 'Formatted' : 'As stored',
        () => { view.raw = !view.raw; view.redraw(); }),
      kind !== 'binary' && copy_button(text_of_bytes(view.bytes), 'the value', 'Copy value'),
      copy_button(view.name, 'the key', 'Copy key'), history_links(view),
      view.holder && may_release(view.holder, entry)
        && button('Release the lock …', () => ask_to_end(view, view.holder, entry)),
      button('Download', () => download(view)),
      is_writable && button('Replace with file …', () => replace_by_file(view)),
      is_writable && button('Delete …', () => ask_to_delete(view), { class: 'danger' })),
    value_box(view, view.bytes)];
}

function draw(view) {
  const head = [key_crumbs(view.name), heading(view, shown(view.name.replace(/.*\/(?=.)/, '')))];
  if (view.input.edit) return [head, editor(view)];
  const missing = notice('quiet', none('No such key'),
    'The key appears here automatically once it is created.');
  return [head, not_yet(view, missing) || reader(view), version_strip(view),
    view.data !== undefined && watcher_section(view)];
}

export const key = { title: view => view.name, open, draw, is_dirty };
