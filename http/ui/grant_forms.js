// The forms of tokens and roles: policies, roles, identities and expiry.

import { h } from './view.js';
import { explain, get } from './api.js';
import { form_fields } from './entry_forms.js';
import { by, moment } from './format.js';
import { field, quiet, shown } from './parts.js';

const SEARCH_FROM = 8; // choices

export const variables_of = template =>
  template?.Schema ? JSON.parse(template.Schema).required : [];

// A value that the chosen template does not use stays visible, so that it can be cleared.
const template_fields = templates => ({ TemplateName, TemplateVariables }) => [
  ['TemplateName', 'Template',
    [...new Set([...Object.keys(templates), TemplateName || []].flat())]],
  ...[...new Set([...variables_of(templates[TemplateName]),
    ...Object.keys(TemplateVariables || {})])]
    .map(name => [`TemplateVariables.${name}`, `Value of ${name}`])];

const identities = view => [
  ['ServiceIdentities', 'Service identity', { list: [
    ['ServiceName', 'Service'], ['Datacenters', 'Datacenters (default: all)', 'words']] }],
  ['NodeIdentities', 'Node identity', { list: [
    ['NodeName', 'Node'], ['Datacenter', 'Datacenter']] }],
  ['TemplatedPolicies', 'Templated policy', { list: template_fields(view.templates || {}) }]];

// Everything that gives a token or a role its permissions, as short texts.
export const grants_of = record => [
  record.NodeIdentities?.map(({ NodeName }) => `node: ${NodeName}`),
  record.ServiceIdentities?.map(({ ServiceName }) => `service: ${ServiceName}`),
  record.Policies?.map(({ Name }) => Name), record.Roles?.map(({ Name }) => `role: ${Name}`),
  record.TemplatedPolicies?.map(({ TemplateName, TemplateVariables }) =>
    [TemplateName, Object.values(TemplateVariables || {}).join(', ')].filter(Boolean).join(': ')),
].flatMap(texts => texts || []);

export function read_choices(view, kind) {
  view.choices = {};
  get('/v1/acl/templated-policies', {}, view.signal).catch(() => ({}))
    .then(templates => { view.templates = templates; view.redraw(); });
  for (const name of kind.links)
    get(`/v1/acl/${name.toLowerCase()}`, {}, view.signal)
      .then(list => ({ list: list || [] }), error => ({ error }))
      .then(choices => { view.choices[name] = choices; view.redraw(); });
}

// The saved links come first, so that they are visible in a long list.
function picker(view, name, edited) {
  const choices = view.choices[name] || {};
  const has = (record, id) => Boolean(record[name]?.some(({ ID }) => ID === id));
  const set = ({ ID }, is_on) => {
    const others = (view.draft[name] || []).filter(other => other.ID !== ID);
    view.draft[name] = is_on ? [...others, { ID }] : others;
    edited();
  };
  const list = choices.list?.filter(({ ID, Name }) =>
    has(view.draft, ID) || Name.toLowerCase().includes(choices.search || ''))
    .sort(by(({ ID, Name }) => `${+!has(view.base, ID)} ${Name}`));
  return h('fieldset', { key: name }, h('legend', null, name),
    choices.list?.length >= SEARCH_FROM && h('input', { type: 'search', placeholder: 'Search',
      'aria-label': `Search ${name.toLowerCase()}`,
      onkeydown: event => { if (event.key === 'Enter') event.preventDefault(); },
      oninput: event => { choices.search = event.target.value.toLowerCase(); view.redraw(); } }),
    list?.length ? h('div', { class: 'picker' }, list.map(choice =>
      h('label', { class: 'choice', key: choice.ID },
        h('input', { type: 'checkbox', name, value: choice.Name,
          checked: has(view.draft, choice.ID),
          onchange: event => set(choice, event.target.checked) }),
        h('span', null, shown(choice.Name), ' ',
          h('small', null, shown(choice.Description || ''))))))
      : quiet(choices.error ? explain(choices.error).text : list ? 'None found.' : 'Loading'));
}

// A clone expires with its original, unless it gets a lifetime of its own.
const expiry_field = ({ draft, base }, edited) => field('Expires after', {
  name: 'ExpirationTTL', class: 'short', initial: draft.ExpirationTTL || '',
  placeholder: base.ExpirationTime ? `at ${moment(base.ExpirationTime)}` : 'never',
  oninput: event => {
    draft.ExpirationTTL = event.target.value.trim() || undefined;
    draft.ExpirationTime = draft.ExpirationTTL ? undefined : base.ExpirationTime;
    edited();
  } }, 'A duration such as 30m or 8h. It cannot be changed later.');

export function grant_editor(view, kind, is_new, edited) {
  const draft = view.draft ||= structuredClone(view.base);
  return [
    kind.fields.map(({ name, required }) => field(name, { name, required,
      initial: draft[name] || '', oninput: event => { draft[name] = event.target.value; } })),
    h('div', { class: 'sides', key: 'links' }, kind.links.map(name => picker(view, name, edited))),
    h('div', { key: `identities ${view.layout}`, class: 'identities' },
      form_fields(draft, identities(view), edited)),
    is_new && kind.at === 'tokens' && [expiry_field(view, edited),
      form_fields(draft, [['Local', 'Only in this datacenter', 'flag']], edited)]];
}
