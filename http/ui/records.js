// The kinds of records that say who may do what, and what their forms have.

import { h } from './view.js';
import { moment } from './format.js';
import { grants_of, variables_of } from './grant_forms.js';
import { fitting_chips, link, shown, status, url } from './parts.js';
import { may_write, may_write_entry } from './permissions.js';
import { rules_fault } from './rules.js';

// The page of a record, or without an ID the list of its kind.
export const record_url = (kind, id, query) => kind === config_entries ? url('config', id, query)
  : url('access', id ? `${kind.at}/${id}` : kind.at, query);

export const writable_entry_kinds = () =>
  Object.keys(ENTRIES).filter(kind => may_write_entry(kind));

const may_create = kind =>
  kind.is_acl ? may_write('acl') : writable_entry_kinds().length > 0;

export const new_record_link = kind => may_create(kind)
  && h('a', { class: 'button', href: record_url(kind, '',
    { new: kind.is_acl ? '' : writable_entry_kinds()[0] }) }, `New ${kind.one} …`);

const description = { name: 'Description' };
const grants = { title: 'Policies and identities', class: 'tags',
                 cell: one => fitting_chips(grants_of(one)) };

const named = (kind, name_of) => ({ title: kind.title, class: 'name', sort: name_of,
  cell: one => link(record_url(kind, kind.id(one)), shown(name_of(one))) });
const described = { title: 'Description', class: 'second',
                    cell: one => shown(one.Description || '') };

// `path` is that of one record, and `list` that of all.
export const kinds = {
  tokens: {
    title: 'Tokens', one: 'token', list: '/v1/acl/tokens', path: '/v1/acl/token',
    id: one => one.AccessorID, is_acl: true,
    fields: [description], links: ['Policies', 'Roles'],
    columns: kind => [named(kind, one => one.User || one.Description || one.AccessorID),
      { title: 'Accessor ID', class: 'second uuid', cell: one => h('code', null, one.AccessorID) },
      grants, { title: 'Expires', class: 'second when', sort: one => one.ExpirationTime || 'never',
                cell: one => one.ExpirationTime ? moment(one.ExpirationTime) : 'never' }],
  },
  policies: {
    title: 'Policies', one: 'policy', list: '/v1/acl/policies', path: '/v1/acl/policy',
    id: one => one.ID, is_acl: true,
    fields: [{ name: 'Name', required: true }, description,
      { name: 'Rules', is_long: true, fault: rules_fault }],
    columns: kind => [named(kind, one => one.Name), described],
  },
  templates: {
    title: 'Templates', one: 'policy template', list: '/v1/acl/templated-policies',
    path: '/v1/acl/templated-policy', named_path: '/v1/acl/templated-policy/name',
    id: one => one.TemplateName, is_acl: true,
    blank: { Template: 'key_prefix "apps/{{.Name}}/" {\n  policy = "write"\n}\n' },
    fields: [{ name: 'TemplateName', label: 'Name', required: true }, description,
      { name: 'Template', label: 'Rules', is_long: true, fault: rules_fault }],
    columns: kind => [named(kind, one => one.TemplateName),
      { title: 'Variables', cell: one => variables_of(one).join(', ') }, described],
  },
  roles: {
    title: 'Roles', one: 'role', list: '/v1/acl/roles', path: '/v1/acl/role',
    id: one => one.ID, is_acl: true,
    fields: [{ name: 'Name', required: true }, description], links: ['Policies'],
    columns: kind => [named(kind, one => one.Name), described, grants],
  },
  'auth-methods': {
    title: 'Auth methods', one: 'auth method', list: '/v1/acl/auth-methods',
    path: '/v1/acl/auth-method', id: one => one.Name, is_acl: true,
    blank: { Name: '', Type: 'jwt', Description: '', Config: {} },
    columns: kind => [named(kind, one => one.Name), { title: 'Type', cell: one => one.Type },
      described],
  },
};
for (const at in kinds) kinds[at].at = at;

export const config_entries = {
  at: 'configuration', title: 'Configuration entries', one: 'configuration entry',
  path: '/v1/config', id: one => `${one.Kind}/${one.Name}`,
  columns: kind => [{ ...named(kind, one => one.Name), title: 'Name' },
    { title: 'Kind', sort: one => one.Kind, cell: one => one.Kind }],
};

// The kinds of configuration entries, of which the API has no list, and what a
// new one of each begins with.
export const ENTRIES = {
  'service-defaults': { Protocol: 'http' },
  'service-resolver': { DefaultSubset: 'v1',
                        Subsets: { v1: { Filter: 'Service.Meta.version == "1"' } } },
  'service-router': { Routes: [{ Match: { HTTP: { PathPrefix: '/api' } },
                                 Destination: { Service: 'api' } }] },
  'service-splitter': { Splits: [{ Weight: 90, Service: 'web' },
                                 { Weight: 10, Service: 'web-next' }] },
  'proxy-defaults': { Name: 'global', Config: { protocol: 'http' } },
  mesh: { Name: 'mesh', TransparentProxy: { MeshDestinationsOnly: false } },
  'ingress-gateway': { Listeners: [{ Port: 8080, Protocol: 'tcp', Services: [{ Name: 'web' }] }] },
  'terminating-gateway': { Services: [{ Name: 'billing' }] },
  'exported-services': { Name: 'default', Services: [] },
  'api-gateway': { Listeners: [{ Name: 'web', Port: 8080, Protocol: 'http' }] },
  'http-route': { Rules: [] }, 'tcp-route': { Services: [] },
  'service-intentions': { Sources: [{ Name: 'web', Action: 'allow' }] },
  'file-system-certificate': { Certificate: '/etc/cert.pem', PrivateKey: '/etc/key.pem' },
  'inline-certificate': { Certificate: '', PrivateKey: '' },
  'jwt-provider': { Issuer: '', JSONWebKeySet: { Local: { Filename: '/etc/keys.json' } } },
};

export const allowed = yes => status(yes ? 'passing' : 'critical', yes ? 'allow' : 'deny');
