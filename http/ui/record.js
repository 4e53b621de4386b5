// One token, policy, role, auth method or configuration entry: its form, or its
// text as JSON if it has none.

import { h } from './view.js';
import { ask, escape_path, explain, get } from './api.js';
import { form_fields, FORMS } from './entry_forms.js';
import { access_test, follow_access_test } from './explain_access.js';
import { moment, parse_json, write_json } from './format.js';
import { follow_choices, grant_editor, grants_of, variables_of } from './grant_forms.js';
import { follow, poll, poll_part, POLL_MS } from './live.js';
import {
  button, chips, copy_button, copyable, facts, field, form, heading, none, not_yet, notice,
  quiet, row, shown, submit_row, url, writing,
} from './parts.js';
import { is_deciding, may_write, may_write_entry } from './permissions.js';
import { ask_to_delete, editable, edited, path_to, same, save } from './record_writes.js';
import { ENTRIES, record_url, writable_entry_kinds } from './records.js';
import { json_fault } from './syntax.js';
import { masked } from './private_keys.js';

// The start of the IDs of the anonymous token and the built-in policies, which cannot be deleted.
const BUILTIN_ID = '00000000-0000-0000-0000-0000000000';
const HIDDEN = '<hidden>'; // the secret, for those who may not write tokens

// What only the cluster sets, or what would make a copy the same record.
const OWN = ['ID', 'AccessorID', 'SecretID', 'Hash', 'CreateIndex', 'ModifyIndex', 'CreateTime'];

const entry_kind = view => Object.hasOwn(ENTRIES, view.query.get('new')) ? view.query.get('new')
  : Object.keys(ENTRIES)[0];

const blank = (view, kind) => kind.at !== 'configuration' ? kind.blank || {}
  : { Kind: entry_kind(view), Name: '', ...ENTRIES[entry_kind(view)] };

// Begins a new configuration entry of the chosen kind.
const entry_kinds = view => h('label', { class: 'field short', key: 'kinds' },
  h('span', null, 'Kind'), h('select', { value: entry_kind(view), onchange: ({ target }) => {
    view.go(url('config', '', { new: target.value }), { replace: true });
    view.redraw(); // shows the old one again if the user stays
  } }, Object.keys(ENTRIES)
    .filter(name => name === entry_kind(view) || writable_entry_kinds().includes(name))
    .map(one => h('option', { key: one, value: one }, one))));

export const is_dirty = ({ input }) => Boolean(input.base) && !same(edited(input), input.base);

// The editor shows the stored record for as long as the user has changed nothing.
function start_editor(view, kind, record) {
  const { input } = view, base = editable(record);
  if (is_dirty(view) || writing.is_pending || same(base, input.stored)) return;
  const has_form = kind.fields || (FORMS[base.Kind] && input.typed == null);
  Object.assign(input, { base, stored: base, draft: has_form ? structuredClone(base) : null,
    typed: has_form ? null : write_json(base, '  '), layout: (input.layout || 0) + 1 });
}

function copy_of(record, id) {
  const copy = Object.fromEntries(Object.entries(record).filter(([name]) => !OWN.includes(name)));
  if (copy.Name) copy.Name += '-copy';
  if (copy.TemplateName) copy.TemplateName = `${id.split('/').pop()}-copy`;
  return copy;
}

export function open_record(view, kind, id) {
  if (kind.links) follow_choices(view, kind);
  if (id && kind.at === 'tokens') follow_access_test(view, id);
  if (id && kind.at === 'templates') follow_preview(view, id);
  const copied = view.query.get('copy');
  if (id)
    follow(view, path_to(kind, id), kind.at === 'tokens' ? { user: '' } : {}, record => {
      view.data = record;
    });
  else if (copied)
    poll(view, POLL_MS, async signal => {
      view.data = copy_of(await get(path_to(kind, copied), {}, signal), copied);
    });
  else view.data = blank(view, kind);
}

// -- the preview of a template

function follow_preview(view, id) {
  const path = escape_path(`/v1/acl/templated-policy/preview/${id}`);
  view.refresh_preview = poll_part(view, 'preview', POLL_MS, async signal => view.variables
    && (await ask(path, { method: 'POST', is_read: true, body: view.variables, signal })).body);
}

function template_preview(view) {
  const { is, error } = view.preview || {};
  return h('section', { key: 'preview' }, h('h2', null, 'Preview the saved rules'),
    form(of => {
      view.variables = JSON.stringify(Object.fromEntries(new FormData(of)));
      view.refresh_preview();
    }, variables_of(view.data).map(name =>
      field(`Value of ${name}`, { name, class: 'short find' })),
    row(h('button', { type: 'submit' }, 'Preview'))),
    (is || error) && h('pre', { role: 'status', class: 'rules' },
      error ? explain(error).text : is.Rules.trim()));
}

// -- the form

// Edits `record[name]`.
function text_field(view, record, { name, label = name, is_long, fault, required, key = name }) {
  const props = { name, initial: record[key] || '', required,
                  oninput: event => { record[key] = event.target.value; view.redraw(); } };
  if (!is_long) return field(label, props);
  const wrong = fault?.(record[key] || '');
  return h('label', { class: 'field', key: name }, h('span', null, label),
    h('textarea', { ...props, spellcheck: 'false' }),
    h('small', { role: 'status', class: wrong ? 'fault' : '' },
      wrong || 'No syntax errors found.'));
}

const as_text = { name: 'text', key: 'typed', label: 'As JSON', is_long: true, fault: json_fault };

// `moves`: fields have changed places, and must be drawn anew.
const on_edit = view => moves => {
  if (moves) view.input.layout++;
  view.redraw();
};

// An entry is edited in its form or as text, and keeps its changes from one to the other.
function entry_editor(view) {
  const { input } = view, fields = FORMS[input.base.Kind];
  const turn = () => {
    Object.assign(input, input.draft ? { draft: null, typed: write_json(input.draft, '  ') }
      : { draft: parse_json(input.typed), typed: null });
    view.redraw();
  };
  return [
    fields && row(button(input.draft ? 'Edit as text' : 'Edit in the form', turn,
      { disabled: edited(input)?.Kind !== input.base.Kind })),
    h('div', { key: input.layout },
      input.draft ? form_fields(input.draft, fields, on_edit(view))
        : text_field(view, input, as_text))];
}

const editor = (view, kind, id) => !kind.fields ? entry_editor(view)
  : h('div', { key: write_json(view.input.stored) },
    kind.links ? grant_editor(view, kind, !id, on_edit(view))
      : kind.fields.map(one => text_field(view, view.input.draft, one)));

const token_facts = (view, token) => facts(
  ['Accessor ID', copyable(token.AccessorID, 'the accessor ID')],
  ['Secret ID', token.SecretID === HIDDEN ? HIDDEN
    : view.shows_secret ? copyable(token.SecretID, 'the secret ID')
      : [button('Show', () => { view.shows_secret = true; view.redraw(); }), ' ',
        copy_button(token.SecretID, 'the secret ID', 'Copy')]],
  ...token.User ? [['User', shown(token.User)]] : [],
  ['Expires', token.ExpirationTime ? moment(token.ExpirationTime) : 'never'],
  ['Local to this datacenter', token.Local ? 'yes' : 'no'],
  ['Policies and identities', grants_of(token).length ? chips(grants_of(token)) : 'none']);

const plain_text = text => h('pre', { class: 'rules' }, text);

const read_only_record = (kind, record) => !kind.fields
  ? plain_text(masked(write_json(record, '  '))) : [
  kind.at !== 'tokens' && facts(['Description', shown(record.Description || '–')],
    record.Datacenters?.length && ['Datacenters', chips(record.Datacenters)],
    kind.links && ['Policies and identities', chips(grants_of(record))]),
  kind.fields.filter(({ is_long }) => is_long).map(({ name }) => plain_text(record[name]))];

const name_of = (record, id) => record?.Name || record?.TemplateName || record?.Description || id;

const has_newer = ({ data, input }) =>
  data && !writing.is_pending && !same(editable(data), input.stored) && input.base === input.stored;

export function draw_record(view, kind, id) {
  const { data, input } = view;
  const head = heading(view, shown(id ? name_of(data, id) : `New ${kind.one}`));
  if (data) start_editor(view, kind, data);
  const waiting = not_yet(view, notice('quiet', none(`No such ${kind.one}`)));
  // Unsaved input stays, even if the record or the right to see it has gone.
  if (waiting && !is_dirty(view)) return [head, waiting];
  const may_save = name => kind.is_acl ? may_write('acl') : may_write_entry(input.base.Kind, name);
  const is_writable = may_save(id && input.base.Name);
  const has_form = is_writable || is_dirty(view);
  const is_stored = Boolean(id && data);
  const clone = is_stored && may_save()
    && h('a', { class: 'button', href: record_url(kind, '', { new: '', copy: id }) }, 'Clone');
  if (!has_form && is_deciding()) return [head, not_yet({})];
  if (is_stored && kind.at === 'templates' && id.startsWith('builtin/'))
    return [head, h('p', null, data.Description),
      h('pre', { class: 'rules' }, data.Template.trim()), row(clone), template_preview(view)];
  return [head, waiting,
    is_stored && kind.at === 'tokens' && token_facts(view, data),
    !id && kind.at === 'configuration' && entry_kinds(view),
    is_stored && has_newer(view) && notice('care', `Another client changed this ${kind.one}`,
      'The form has your version. Saving changes only the fields that you have edited.'),
    !has_form ? is_stored && read_only_record(kind, data) : form(of => save(view, kind, id, of),
      editor(view, kind, id),
      is_writable && submit_row(id ? 'Save' : 'Create',
        is_confirmed => view.go(record_url(kind), is_confirmed ? { input: {} } : {}))),
    !is_writable && quiet(`Your token cannot ${id ? 'change' : 'create'} this ${kind.one}.`),
    is_stored && row(clone, is_writable && !id.startsWith(BUILTIN_ID) && button('Delete …',
      () => ask_to_delete(view, kind, id, name_of(data, id)), { class: 'danger' })),
    is_stored && kind.at === 'tokens' && access_test(view),
    is_stored && kind.at === 'templates' && template_preview(view)];
}
