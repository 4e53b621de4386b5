// The forms of tokens and roles: policies, roles, identities and expiry.

import { h } from './view.js';
import { explain, get } from './api.js';
import { form_fields } from './entry_forms.js';
import { by, moment } from './format.js';
import { poll_part } from './live.js';
import { field, quiet, shown } from './parts.js';

const SEARCH_FROM = 8; // choices
const CHOICES_MS = 3_000;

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
  ['TemplatedPolicies', 'Templated policy', { list: template_fields(view.templates?.is || {}) }]];

// Everything that gives a token or a role its permissions, as short texts.
export const grants_of = record => [
  record.NodeIdentities?.map(({ NodeName }) => `node: ${NodeName}`),
  record.ServiceIdentities?.map(({ ServiceName }) => `service: ${ServiceName}`),
  record.Policies?.map(({ Name }) => Name), record.Roles?.map(({ Name }) => `role: ${Name}`),
  record.TemplatedPolicies?.map(({ TemplateName, TemplateVariables }) =>
    [TemplateName, Object.values(TemplateVariables || {}).join(', ')].filter(Boolean).join(': ')),
].flatMap(texts => texts || []);

export function follow_choices(view, kind) {
  const read = path => signal => get(path, {}, signal);
  poll_part(view, 'templates', CHOICES_MS, read('/v1/acl/templated-policies'));
  for (const name of kind.links)
    poll_part(view, name, CHOICES_MS, read(`/v1/acl/${name.toLowerCase()}`));
}

// The saved links come first, so that they are visible in a long list.
function picker(view, name, edited) {
  const { input } = view, { is: all, error } = view[name] || {};
  const searches = input.searches ||= {};
  const has = (record, id) => Boolean(record[name]?.some(({ ID }) => ID === id));
  const set = ({ ID }, is_on) => {
    const others = (input.draft[name] || []).filter(other => other.ID !== ID);
    input.draft[name] = is_on ? [...others, { ID }] : others;
    edited();
  };
  const list = all?.filter(({ ID, Name }) =>
    has(input.draft, ID) || Name.toLowerCase().includes(searches[name] || ''))
    .sort(by(({ ID, Name }) => `${+!has(input.base, ID)} ${Name}`));
  return h('fieldset', { key: name }, h('legend', null, name),
    all?.length >= SEARCH_FROM && h('input', { type: 'search', placeholder: 'Search',
      initial: searches[name] || '',
      'aria-label': `Search ${name.toLowerCase()}`,
      onkeydown: event => { if (event.key === 'Enter') event.preventDefault(); },
      oninput: event => { searches[name] = event.target.value.toLowerCase(); view.redraw(); } }),
    list?.length ? h('div', { class: 'picker' }, list.map(choice =>
      h('label', { class: 'choice', key: choice.ID },
        h('input', { type: 'checkbox', name, value: choice.Name,
          checked: has(input.draft, choice.ID),
          onchange: event => set(choice, event.target.checked) }),
        h('span', null, shown(choice.Name), ' ',
          h('small', null, shown(choice.Description || ''))))))
      : quiet(error ? explain(error).text : list ? 'None found.' : 'Loading'));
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
  const { draft, layout } = view.input;
  return [
    kind.fields.map(({ name, required }) => field(name, { name, required,
      initial: draft[name] || '',
      oninput: event => { draft[name] = event.target.value; edited(); } })),
    h('div', { class: 'sides', key: 'links' }, kind.links.map(name => picker(view, name, edited))),
    h('div', { key: `identities ${layout}`, class: 'identities' },
      form_fields(draft, identities(view), edited)),
    is_new && kind.at === 'tokens' && [expiry_field(view.input, edited),
      form_fields(draft, [['Local', 'Only in this datacenter', 'flag']], edited)]];
}
