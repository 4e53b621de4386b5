// One key: shown first, then edited. Saving never overwrites a change that the
// user has not seen.

import { h } from './view.js';
import { explain, fits_a_path, get, path_of } from './api.js';
import { bytes_of_base64, bytes_of_text, count, size, text_of_bytes } from './format.js';
import {
  button, copy_button, dialog, facts, field, form, heading, link_to, none, not_yet, notice, row,
  shown, submit_row, url,
} from './parts.js';
import { may_write } from './permissions.js';
import { merge } from './diff.js';
import { text_difference } from './differences.js';
import { key_crumbs } from './folder.js';
import { history_links, read_versions, version_strip } from './history.js';
import { delete_key, kv_path, read_key, write_key } from './kv.js';
import { ask_to_end, may_release } from './sessions.js';
import { language_of, value_editor } from './syntax.js';
import { kind_of_value, may_save, value_box } from './value.js';
import { read_watchers, watcher_section } from './watchers.js';

const session_of = async id => (await get(path_of('session', 'info', id)))?.[0] || { ID: id };

async function on_entry(view, entry) {
  view.data = entry;
  view.bytes = entry ? bytes_of_base64(entry.Value) : new Uint8Array();
  view.redraw();
  const holder = entry?.Session;
  if (holder !== view.holder?.ID)
    view.holder = holder ? await session_of(holder) : null;
  await read_versions(view);
}

function open(view) {
  read_watchers(view, { key: view.name });
  view.is_dirty = () => view.edit
    && (view.edit.text !== view.edit.start || view.edit.flags !== String(view.edit.base?.Flags));
  if (fits_a_path(view.name))
    return view.follow(kv_path(view.name), {}, entries => on_entry(view, entries?.[0] || null));
  // No path can carry the name, so there is no blocking query for it: it is
  // read once.
  view.live = 'once';
  read_key(view.name, view.signal).then(entry => on_entry(view, entry))
    .catch(error => { view.error = error; }).finally(view.redraw);
}

// -- editing

// Text fields know only \n, so the line ends of the stored value are put back
// when it is saved.
const unix = text => text.replaceAll('\r\n', '\n');
const stored = edit => edit.crlf ? edit.text.replaceAll('\n', '\r\n') : edit.text;

function begin(view) {
  const text = text_of_bytes(view.bytes);
  const crlf = /\r\n/.test(text) && !/[^\r]\n|^\n/.test(text);
  const start = unix(text);
  view.edit = { base: view.data, start, text: start, flags: String(view.data.Flags), crlf,
                mixed: !crlf && text.includes('\r') };
  view.redraw();
}

function leave(view) {
  view.edit = null;
  view.redraw();
}

// Flags that the user left alone are those that are stored.
const flags_over = (edit, over) =>
  over && edit.flags === String(edit.base?.Flags) ? String(over.Flags) : edit.flags || '0';

// Whether saving over what somebody else stored meanwhile loses nothing of it.
function has_theirs(edit, theirs) {
  const text = theirs && text_of_bytes(bytes_of_base64(theirs.Value));
  return Boolean(text) && merge(edit.start, edit.text, unix(text)) === edit.text
    && [flags_over(edit, theirs), String(edit.base?.Flags)].includes(String(theirs.Flags));
}

async function save(view, over = view.edit.base) {
  const { edit } = view;
  if (!may_save(view.name, edit.start, edit.text, edit.language)) return;
  edit.error = null;
  const write = one => write_key(view.name, bytes_of_text(stored(edit)), flags_over(edit, one),
    one ? one.ModifyIndex : 0);
  try {
    let saved = await write(over);
    const theirs = saved ? null : await read_key(view.name);
    if (!saved && has_theirs(edit, theirs)) saved = await write(theirs);
    if (saved) {
      view.say('Saved.');
      view.edit = null;
      if (!fits_a_path(view.name)) await on_entry(view, await read_key(view.name));
    } else {
      edit.conflict = { theirs };
      view.say('Not saved: another client changed the key.');
    }
  } catch (error) {
    edit.error = explain(error).text;
  }
  view.redraw();
}

// A conflict: what each side has changed in the common text, and all ways out.
function conflict_box(view) {
  const { edit } = view;
  const { theirs } = edit.conflict;
  const base_text = edit.start;
  const bytes = theirs ? bytes_of_base64(theirs.Value) : null;
  const their_text = bytes ? text_of_bytes(bytes) : '';
  const readable = their_text !== null;
  const both = theirs && readable ? merge(base_text, edit.text, unix(their_text)) : null;
  const take_both = () => {
    edit.flags = flags_over(edit, theirs);
    Object.assign(edit, { text: both, base: theirs, start: unix(their_text), conflict: null });
    view.redraw();
  };
  // The next save asks again, unless the text then has their changes, too.
  const go_on = () => {
    edit.conflict = null;
    view.redraw();
  };
  return h('div', { class: 'notice care conflict', role: 'alert', key: 'conflict' },
    h('strong', null, theirs ? 'Another client changed this key while you were editing'
      : 'Another client deleted this key while you were editing'),
    h('p', null, `You started editing at index ${edit.base?.ModifyIndex ?? 0}; `,
      theirs ? `the stored value now has index ${theirs.ModifyIndex}. `
        : 'the key no longer exists. ',
      'Your text was not saved.'),
    h('div', { class: 'sides' },
      theirs && (readable ? text_difference('Their changes', base_text, unix(their_text))
        : h('p', null, `They stored ${size(bytes.length)} of binary data.`)),
      text_difference('Your changes', base_text, edit.text)),
    theirs && String(theirs.Flags) !== String(edit.base?.Flags)
      && h('p', null, `They also set the flags to ${theirs.Flags}.`),
    row(both !== null && button('Merge both changes', take_both, { class: 'main' }),
      button(theirs ? 'Overwrite theirs with mine' : 'Recreate the key with my value',
        () => save(view, theirs), { class: 'danger' }),
      button('Continue editing', go_on),
      button('Discard my changes', () => leave(view))));
}

function editor(view) {
  const { edit } = view;
  const newer = !edit.conflict
    && (view.data?.ModifyIndex || 0) !== (edit.base?.ModifyIndex || 0);
  return form(() => save(view),
    edit.conflict && conflict_box(view),
    newer && notice('care', 'The key has changed since you started editing',
      'Saving will show both changes and overwrite nothing.'),
    value_editor(view, edit, language_of(view.name, edit.start), { ref: el => el.focus(),
      onkeydown: event => {
        if (event.key !== 'Enter' || !(event.ctrlKey || event.metaKey)) return;
        event.preventDefault();
        save(view);
      } }),
    edit.crlf && h('small', null,
      'The value has CRLF line endings, which are preserved when you save.'),
    edit.mixed && notice('care', 'The value has mixed line endings',
      'Saving converts all line endings to LF.'),
    field('Flags', { name: 'flags', value: edit.flags, inputmode: 'numeric', pattern: '[0-9]+',
                     oninput: event => { edit.flags = event.target.value; } }),
    edit.error && notice('bad', 'Not saved', edit.error),
    submit_row('Save', () => leave(view)));
}

// -- other actions

function ask_to_delete(view) {
  const entry = view.data;
  const close = () => view.ask_user(null);
  view.ask_user(() => dialog('Delete this key?', close, h('p', null, shown(view.name)),
    row(button('Delete', async () => {
      close();
      try {
        if (!await delete_key(view.name, entry.ModifyIndex))
          return view.say('Not deleted: another client changed the key. Review the current value.');
        view.say('Deleted.');
        view.go(url('kv', view.name.replace(/[^/]*\/?$/, '')));
      } catch (error) {
        view.say(explain(error).text);
      }
    }, { class: 'danger' }), button('Cancel', close))));
}

function download(view) {
  const address = URL.createObjectURL(new Blob([view.bytes]));
  const a = Object.assign(document.createElement('a'),
    { href: address, download: view.name.split('/').filter(Boolean).pop() || 'value' });
  a.click();
  URL.revokeObjectURL(address);
}

function replace_by_file(view) {
  const entry = view.data;
  const close = () => view.ask_user(null);
  view.ask_user(() => dialog('Replace the value with a file', close, form(async of => {
    const file = of.elements.file.files[0];
    close();
    try {
      const bytes = new Uint8Array(await file.arrayBuffer());
      if (!may_save(view.name, text_of_bytes(view.bytes), text_of_bytes(bytes) ?? '')) return;
      const saved = await write_key(view.name, bytes, String(entry.Flags), entry.ModifyIndex);
      view.say(saved ? 'Saved.'
        : 'Not saved: another client changed the key. Review the current value.');
    } catch (error) {
      view.say(explain(error).text);
    }
  }, field('File', { name: 'file', type: 'file', required: true }),
  submit_row('Replace', close))));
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
  if (view.edit) return [head, editor(view)];
  const missing = notice('quiet', none('No such key'),
    'The key appears here automatically once it is created.');
  return [head, not_yet(view, missing) || reader(view), version_strip(view),
    view.data !== undefined && watcher_section(view)];
}

export const key = { title: view => view.name, open, draw };
