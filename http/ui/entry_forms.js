// The forms of configuration entries: the usual fields of each kind. Whatever a
// form does not show stays as it is, and the entry's text has everything.

import { h } from './view.js';
import { button, field, row } from './parts.js';

// A field is [path, label, type]. The type is 'text' unless given, 'number',
// 'flag', 'words' (a list of texts), the choices, { list: fields } or
// { map: fields, key: label }. `list` can also be a function of the element.
const PROTOCOLS = ['tcp', 'http', 'http2', 'grpc'];
const GATEWAY = ['MeshGateway.Mode', 'Mesh gateway', ['none', 'local', 'remote']];
const LOCALITY = ['PrioritizeByLocality.Mode', 'Prefer the caller’s zone', ['failover', 'none']];
const NAME = ['Name', 'Name'];

export const FORMS = {
  'service-defaults': [NAME, ['Protocol', 'Protocol', PROTOCOLS], GATEWAY,
    ['LocalRequestTimeoutMs', 'Request timeout, ms', 'number'],
    ['MaxInboundConnections', 'Max inbound connections', 'number'],
    ['MinHealthyPercent', 'Minimum healthy percent', 'number']],
  'proxy-defaults': [NAME, ['Config.protocol', 'Protocol', PROTOCOLS], GATEWAY,
    ['AccessLogs.Enabled', 'Access logs', 'flag'], LOCALITY],
  'service-resolver': [NAME, ['DefaultSubset', 'Default subset'],
    ['ConnectTimeout', 'Connect timeout'], LOCALITY,
    ['LoadBalancer.Policy', 'Load balancing',
      ['round_robin', 'least_request', 'random', 'ring_hash', 'maglev']],
    ['Failover.*.Datacenters', 'Failover to datacenters', 'words'],
    ['Redirect.Service', 'Redirect to service'],
    ['Subsets', 'Subset', { key: 'Name', map: [['Filter', 'Filter'],
      ['OnlyPassing', 'Only passing', 'flag']] }]],
  'service-router': [NAME, ['Routes', 'Route', { list: [
    ['Match.HTTP.PathPrefix', 'Path prefix'], ['Match.HTTP.Methods', 'Methods', 'words'],
    ['Destination.Service', 'To service'], ['Destination.ServiceSubset', 'Subset'],
    ['Destination.PrefixRewrite', 'New prefix'], ['Destination.RequestTimeout', 'Timeout'],
    ['Destination.NumRetries', 'Retries', 'number']] }]],
  'service-splitter': [NAME, ['Splits', 'Split', { list: [
    ['Weight', 'Percent', 'number'], ['Service', 'Service'], ['ServiceSubset', 'Subset']] }]],
  'ingress-gateway': [NAME, ['TLS.Enabled', 'TLS', 'flag'], ['Listeners', 'Listener', { list: [
    ['Port', 'Port', 'number'], ['Protocol', 'Protocol', PROTOCOLS],
    ['Services', 'Service', { list: [NAME, ['Hosts', 'Hosts', 'words']] }]] }]],
  'terminating-gateway': [NAME, ['Services', 'Service', { list: [NAME, ['CAFile', 'CA file'],
    ['CertFile', 'Certificate file'], ['KeyFile', 'Key file'], ['SNI', 'SNI']] }]],
};

const read = (from, path) => path.split('.').reduce((at, name) => at?.[name], from);

// Without a value the field goes, and so do the objects that it leaves empty.
function write(to, path, value) {
  const [name, ...rest] = path.split('.');
  if (rest.length) write(to[name] ||= {}, rest.join('.'), value);
  else to[name] = value;
  if (to[name] === undefined || (rest.length && !Object.keys(to[name]).length)) delete to[name];
}

function input(record, [path, label, type = 'text'], changed) {
  const now = read(record, path);
  const set = value => { write(record, path, value); changed(); };
  if (type === 'flag')
    return h('label', { class: 'choice', key: path }, h('input', { type: 'checkbox', name: path,
      checked: Boolean(now), onchange: ({ target }) => set(target.checked || undefined) }), label);
  if (Array.isArray(type))
    return h('label', { class: 'field', key: path }, h('span', null, label),
      h('select', { name: path, value: now || '',
                    onchange: ({ target }) => set(target.value || undefined) },
        ['', ...type].map(one => h('option', { key: one, value: one }, one || 'default'))));
  const parse = { number: Number, words: text => text.split(/[\s,]+/).filter(Boolean) }[type];
  return field(label, { name: path, initial: [now ?? ''].flat().join(', '),
    ...type === 'number' && { type, step: 'any' },
    oninput: ({ target }) => set(target.value ? (parse || String)(target.value) : undefined) });
}

// `changed(true)` draws all fields anew: their places have moved.
function parts(record, [path, label, { list, map, key }], changed) {
  const all = Object.entries(record[path] || {});
  const keep = (entries, moves) => {
    record[path] = list ? entries.map(one => one[1]) : Object.fromEntries(entries);
    changed(moves);
  };
  const rename = (i, { target }) => {
    const is_taken = all.some(([name], k) => k !== i && name === target.value);
    target.setCustomValidity(is_taken ? 'This name is already in use.' : '');
    if (!is_taken)
      keep(all.map((one, k) => k === i ? [target.value, one[1]] : one), /^\d+$/.test(target.value));
  };
  return h('div', { key: path, class: 'parts' },
    all.map(([name, part], i) => h('fieldset', { key: i }, h('legend', null, `${label} ${i + 1}`),
      key && field(key, { initial: name, required: true, onchange: event => rename(i, event) }),
      form_fields(part, list instanceof Function ? list(part) : list || map, changed),
      button(`Remove ${label.toLowerCase()} ${i + 1}`,
        () => keep(all.filter((one, k) => k !== i), true)))),
    row(button(`Add a ${label.toLowerCase()}`,
      () => keep([...all, all.find(([name]) => !name) || ['', {}]]))));
}

export const form_fields = (record, fields, changed) => h('div', { class: 'fields' },
  fields.map(one => (one[2]?.list || one[2]?.key ? parts : input)(record, one, changed)));
