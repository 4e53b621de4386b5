// One token, policy, role, auth method or configuration entry: its form, or its
// text as JSON if it has none.

import { h } from './view.js';
import { escape_path, explain, get, put, send } from './api.js';
import { form_fields, FORMS } from './entry_forms.js';
import { access_test } from './explain_access.js';
import { moment, parse_json, write_json } from './format.js';
import { grant_editor, grants_of, read_choices, variables_of } from './grant_forms.js';
import {
  button, chips, copy_button, copyable, dialog, facts, field, form, heading, none, not_yet, notice,
  quiet, row, settle, shown, submit_row, url,
} from './parts.js';
import { is_deciding, may_write, may_write_entry } from './permissions.js';
import { ENTRIES, record_url, writable_entry_kinds } from './records.js';
import { json_fault } from './syntax.js';
import { masked, unmasked } from './private_keys.js';

const path_to = (kind, id) => escape_path(`${kind.named_path || kind.path}/${id}`);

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

// The editor never has a private key: `save` puts it back.
const masked_record = record => record && parse_json(masked(write_json(record)));

export function open_record(view, kind, id) {
  if (kind.links) read_choices(view, kind);
  if (id) {
    view.follow(path_to(kind, id), kind.at === 'tokens' ? { user: '' } : {}, one => {
      view.data = masked_record(one);
      view.base ??= view.data;
    });
    return;
  }
  view.live = 'once';
  const copied = view.query.get('copy');
  (copied ? get(path_to(kind, copied), {}, view.signal) : Promise.resolve(blank(view, kind)))
    .then(one => {
      const rest = Object.entries(one).filter(([name]) => !OWN.includes(name));
      view.base = view.data = masked_record(Object.fromEntries(rest));
      if (copied && one.Name) view.base.Name = `${one.Name}-copy`;
      if (copied && one.TemplateName) view.base.TemplateName = `${copied.split('/').pop()}-copy`;
    }).catch(error => { view.error = error; }).finally(view.redraw);
}

// The record with what the form has. Fields that were not changed stay as they
// are, also where the form shows them in short.
function changed(kind, base, elements) {
  if (!kind.fields) return parse_json(elements.text.value);
  const record = { ...base };
  for (const { name } of kind.fields) {
    const { value, initial } = elements[name];
    if (value !== initial) record[name] = value;
  }
  return record;
}

async function save(view, kind, id, of) {
  view.problem = null;
  try {
    const record = view.draft || changed(kind, view.base, of.elements);
    const now = id ? await get(path_to(kind, id)) : null;
    if (now && now.ModifyIndex !== view.base.ModifyIndex
        && !confirm('Another client changed this record. Overwrite that change?')) return;
    const is_entry = kind.at === 'configuration';
    const cas = now ? now.ModifyIndex : 0;
    const saved = await put(is_entry || !id ? kind.path : path_to(kind, id),
      is_entry ? { cas } : {}, unmasked(write_json(record)));
    if (saved === false) throw new Error(
      'An entry with this name already exists, or another client changed it.');
    view.say('Saved.');
    settle(of);
    view.is_dirty = null;
    view.go(record_url(kind, is_entry ? kind.id(record) : id || kind.id(saved)),
      { replace: Boolean(id) });
  } catch (error) {
    view.problem = error.status ? explain(error).text : error.message;
    view.redraw();
  }
}

function ask_to_delete(view, kind, id) {
  const close = () => view.ask_user(null);
  view.ask_user(() => dialog(`Delete this ${kind.one}?`, close, h('p', null, shown(id)),
    row(button('Delete', async () => {
      close();
      try {
        await send('DELETE', path_to(kind, id));
        view.say('Deleted.');
        view.go(record_url(kind));
      } catch (error) {
        view.say(explain(error).text);
      }
    }, { class: 'danger' }), button('Cancel', close))));
}

// -- the preview of a template

async function preview(view, id, of) {
  const values = JSON.stringify(Object.fromEntries(new FormData(of)));
  view.preview = await send('POST', escape_path(`/v1/acl/templated-policy/preview/${id}`), {},
    values).then(policy => policy.Rules.trim(), error => explain(error).text);
  view.redraw();
}

const template_preview = (view, id) => h('section', { key: 'preview' },
  h('h2', null, 'Preview the saved rules'),
  form(of => preview(view, id, of),
    variables_of(view.data).map(name => field(`Value of ${name}`, { name, class: 'short' })),
    row(h('button', { type: 'submit' }, 'Preview'))),
  view.preview && h('pre', { role: 'status', class: 'rules' }, view.preview));

// -- the form

const text_field = (view, base, { name, label = name, is_long, fault, required }) => {
  const initial = base[name] || '';
  if (!is_long) return field(label, { name, initial, required });
  const wrong = fault?.(view.typed ?? initial);
  return h('label', { class: 'field', key: name }, h('span', null, label),
    h('textarea', { name, initial, spellcheck: 'false',
                    oninput: event => { view.typed = event.target.value; view.redraw(); } }),
    h('small', { role: 'status', class: wrong ? 'fault' : '' },
      wrong || 'No syntax errors found.'));
};

const as_text = { name: 'text', label: 'As JSON', is_long: true, fault: json_fault };

// `moves`: fields have changed places, and must be drawn anew.
const on_edit = view => moves => {
  view.is_dirty = () => true;
  if (moves) view.layout = (view.layout || 0) + 1;
  view.redraw();
};

// An entry is edited in its form (`view.draft`) or as text, and keeps its
// changes from one to the other.
function entry_editor(view, base) {
  if (view.draft === undefined) view.draft = FORMS[base.Kind] ? structuredClone(base) : null;
  const text = view.typed ?? write_json(base, '  ');
  const typed = !view.draft && !json_fault(text) && parse_json(text);
  const edited = on_edit(view);
  const turn = () => {
    if (write_json(view.draft || typed) !== write_json(base)) edited();
    view.typed = view.draft && write_json(view.draft, '  ');
    view.draft = view.draft ? null : typed;
    view.redraw();
  };
  return [
    FORMS[base.Kind] && row(button(view.draft ? 'Edit as text' : 'Edit in the form', turn,
      { disabled: !view.draft && typed?.Kind !== base.Kind })),
    h('div', { key: `${base.Kind} ${view.layout || 0}` }, view.draft
      ? form_fields(view.draft, FORMS[base.Kind], edited) : text_field(view, { text }, as_text))];
}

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

const read_only_record = (kind, record) => !kind.fields ? plain_text(write_json(record, '  ')) : [
  kind.at !== 'tokens' && facts(['Description', shown(record.Description || '–')],
    record.Datacenters?.length && ['Datacenters', chips(record.Datacenters)],
    kind.links && ['Policies and identities', chips(grants_of(record))]),
  kind.fields.filter(({ is_long }) => is_long).map(({ name }) => plain_text(record[name]))];

export function draw_record(view, kind, id) {
  const title = !id ? `New ${kind.one}`
    : view.data?.Name || view.data?.TemplateName || view.data?.Description || id;
  const waiting = not_yet(view, notice('quiet', none(`No such ${kind.one}`)));
  if (waiting) return [heading(view, shown(title)), waiting];
  const base = view.base ||= view.data;
  const may_save = name => kind.is_acl ? may_write('acl') : may_write_entry(base.Kind, name);
  const is_writable = may_save(id && base.Name);
  const clone = id && may_save()
    && h('a', { class: 'button', href: record_url(kind, '', { new: '', copy: id }) }, 'Clone');
  if (!is_writable && !view.has_form && is_deciding())
    return [heading(view, shown(title)), not_yet({})];
  if (kind.at === 'templates' && id.startsWith('builtin/'))
    return [heading(view, shown(title)), h('p', null, base.Description),
      h('pre', { class: 'rules' }, base.Template.trim()), row(clone), template_preview(view, id)];
  const source = kind.fields ? base : { text: write_json(base, '  ') };
  return [heading(view, shown(title)),
    id && kind.at === 'tokens' && token_facts(view, base),
    !id && kind.at === 'configuration' && entry_kinds(view),
    // A form stays when the token changes, because it may hold unsaved input.
    !(view.has_form ||= is_writable) ? id && read_only_record(kind, view.data) : form(
      of => save(view, kind, id, of),
      kind.at === 'configuration' ? entry_editor(view, base)
        : kind.links ? grant_editor(view, kind, !id, on_edit(view))
          : (kind.fields || [as_text]).map(one => text_field(view, source, one)),
      view.problem && notice('bad', 'Not saved', view.problem),
      is_writable && submit_row(id ? 'Save' : 'Create', () => view.go(record_url(kind)))),
    !is_writable && quiet(`Your token cannot ${id ? 'change' : 'create'} this ${kind.one}.`),
    id && row(clone,
      is_writable && !id.startsWith(BUILTIN_ID)
        && button('Delete …', () => ask_to_delete(view, kind, id), { class: 'danger' })),
    id && kind.at === 'tokens' && access_test(view),
    id && kind.at === 'templates' && template_preview(view, id)];
}
