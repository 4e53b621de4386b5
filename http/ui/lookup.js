// "Why don't I get it?": what a name returns now, and what decides for each
// instance whether it is in the answer.

import { h } from './view.js';
import { explain, get, path_of, place } from './api.js';
import { floor_notice, zone_of } from './discovery.js';
import { dns_notice, dns_verdict, read_dns, yes_or_no } from './dns.js';
import { by, count } from './format.js';
import { instance_id, returned_by } from './health.js';
import { poll, POLL_MS } from './live.js';
import {
  chips, facts, form, heading, link, link_to, none, not_yet, notice, row, shown, url,
} from './parts.js';
import { table } from './table.js';

const setting = name => place.agent?.DebugConfig?.[name];

// Parses what was typed: a plain name, or one of DNS (TAG.NAME.service.DC.consul,
// _NAME._TAG.service.consul, NAME.query.consul). The kind of a plain name is
// unknown.
function parse(text) {
  const domain = (setting('DNSDomain') || 'consul').replace(/\.$/, '');
  const name = text.trim().replace(/\.$/, '');
  const at = name.toLowerCase().lastIndexOf('.' + domain.toLowerCase());
  const dns = at > 0 && at + 1 + domain.length === name.length && name.slice(0, at).split('.');
  if (!dns) return { name, kind: '', datacenter: place.datacenter };
  const kind = dns.findLastIndex(part => /^(service|query|connect|ingress)$/i.test(part));
  if (kind < 1) return { name, kind: '', datacenter: place.own,
    problem: 'This DNS name is neither a service lookup nor a prepared query lookup.' };
  const peer = /^peer$/i.test(dns[kind + 2]) && dns[kind + 1].toLowerCase();
  // DNS knows nothing of the datacenter that this page shows.
  const datacenter = (!peer && dns[kind + 1]?.toLowerCase()) || place.own;
  const left = dns.slice(0, kind);
  if (/^query$/i.test(dns[kind])) return { name: left.join('.'), kind: 'query', datacenter };
  const [service, tag] = left[0].startsWith('_') ? left.map(part => part.slice(1))
    : [left.at(-1), left.slice(0, -1).join('.')];
  return { name: service, kind: 'service', datacenter, peer,
           route: /^(connect|ingress)$/i.exec(dns[kind])?.[0].toLowerCase(),
           tag: /^tcp$|^udp$/.test(tag) ? '' : tag };
}

const dc_of = datacenter => ({ dc: datacenter || null });

// What is asked for, as a prepared query defines it; null if there is none.
async function definition_of({ name, datacenter }, signal) {
  try {
    return (await get(path_of('query', name, 'explain'), dc_of(datacenter), signal)).Query.Service;
  } catch (error) {
    if (error.status === 404 || error.status === 403) return null;
    throw error;
  }
}

const health_path = (asked, wanted) => path_of('health', asked.route || 'service', wanted.Service);

const catalog_scope = ({ datacenter }, { Peer }) =>
  ({ ...dc_of(datacenter), peer: Peer || null });

// With dns_config.multiple_tags, the text may be several tags joined by dots.
function has_tag({ Service }, text, multiple_tags) {
  const tags = (Service.Tags || []).map(tag => tag.toLowerCase());
  const suffixes = new Set([text.toLowerCase()]);
  for (const suffix of multiple_tags ? suffixes : [])
    for (const tag of tags)
      if (suffix.startsWith(`${tag}.`)) suffixes.add(suffix.slice(tag.length + 1));
  return tags.some(tag => suffixes.has(tag));
}

async function read_answer(asked, wanted, signal) {
  if (asked.kind === 'query')
    return get(path_of('query', asked.name, 'execute'), dc_of(asked.datacenter), signal);
  const query = { passing: '', ...catalog_scope(asked, wanted),
                  ...(asked.tag && !asked.multiple_tags && { tag: asked.tag }) };
  const passing = await get(health_path(asked, wanted), query, signal);
  return { Nodes: passing.filter(one => !asked.multiple_tags || has_tag(one, asked.tag, true)) };
}

async function allowed(view, asked, wanted, signal) {
  const source = view.query.get('from');
  // The intentions for an imported service are in the peer's cluster.
  return source && !wanted.Peer ? (await get('/v1/connect/intentions/check',
    { source, destination: wanted.Service, ...dc_of(asked.datacenter) }, signal)).Allowed : null;
}

// Everything is read together, so that the parts of a result belong to the same name and moment.
async function look_up(view, text, signal) {
  await place.learnt;
  const asked = parse(text);
  const is_dns_name = Boolean(asked.kind || asked.problem);
  asked.multiple_tags = asked.tag?.includes('.')
    && (await get('/v1/agent/dns', {}, signal).catch(() => ({}))).MultipleTags;
  const is_service = asked.kind === 'service' || (!asked.kind && (await get(
    path_of('catalog', 'service', asked.name), dc_of(asked.datacenter), signal)).length > 0);
  const definition = is_service ? null : await definition_of(asked, signal);
  if (definition) asked.kind = 'query';
  const wanted = definition
    || { Service: asked.name, Tags: asked.tag ? [asked.tag] : [], OnlyPassing: true,
      Peer: asked.peer };
  const [all, answer, may_connect, dns] = await Promise.all([
    get(health_path(asked, wanted), catalog_scope(asked, wanted), signal),
    asked.kind === 'query' && !definition ? { Nodes: [] } : read_answer(asked, wanted, signal),
    allowed(view, asked, wanted, signal).catch(explain),
    read_dns(text.trim(), is_dns_name ? '' : definition ? 'query' : 'service', signal)]);
  const given = new Set(answer.Nodes.map(instance_id));
  const instances = (asked.kind === 'query' && !definition ? [] : all)
    .map(one => ({ ...one, is_in: given.has(instance_id(one)) }))
    .sort(by(one => `${one.is_in ? 1 : 0} ${instance_id(one)}`));
  view.data = { asked, wanted, answer, may_connect, instances, dns };
}

function open(view) {
  const text = view.query.get('ask');
  if (text) poll(view, POLL_MS, signal => look_up(view, text, signal));
  else view.data = {};
}

// Which tag or check decides, for DNS and for the answer over HTTP.
function decided(one, { Tags, OnlyPassing, IgnoreCheckIDs }, asked, only_passing) {
  const has = tag => has_tag(one, tag, asked.multiple_tags);
  const wrong = (Tags || []).find(tag => tag[0] === '!' ? has(tag.slice(1)) : !has(tag));
  if (wrong) {
    const no = { yes: false, why: wrong[0] === '!' ? `it has the tag “${wrong.slice(1)}”`
      : `it lacks ${asked.multiple_tags ? 'one of the tags' : 'the tag'} “${wrong}”` };
    return { dns: no, http: no };
  }
  const checks = one.Checks.filter(check => !(IgnoreCheckIDs || []).includes(check.CheckID));
  const { dns, passing, tolerant } = returned_by({ ...one, Checks: checks }, only_passing);
  if (asked.kind !== 'query') return { dns, http: passing };
  const by_query = OnlyPassing ? passing : tolerant;
  return { dns: by_query, http: by_query };
}

function reason({ is_in, http, dns }) {
  const why = is_in === http.yes ? http.why
    : 'another condition of the query, such as its limit or the node metadata';
  return dns.yes !== false || why.includes(dns.why) ? why : is_in ? dns.why : `${why}; ${dns.why}`;
}

const columns = (is_query, page_of) => [
  { title: 'Instance', class: 'name', sort: one => one.Service.ID,
    cell: one => shown(one.Service.ID) },
  { title: is_query ? 'Query' : '?passing', class: 'answered', sort: one => one.is_in ? 1 : 0,
    cell: one => yes_or_no(one.is_in) },
  { title: 'DNS', class: 'answered', sort: one => one.dns.yes ? 1 : 0,
    cell: one => yes_or_no(one.dns.yes) },
  { title: 'Reason', class: 'reason', cell: one => shown(reason(one)) },
  { title: 'Node', class: 'second address', sort: one => one.Node.Node,
    cell: one => one.Node.PeerName ? shown(one.Node.Node) : page_of('nodes', one.Node.Node) },
];

function intention({ may_connect, wanted }, from) {
  if (may_connect === null) return null;
  if (may_connect.title) return notice('bad', may_connect.title, may_connect.text);
  return h('p', null, yes_or_no(may_connect), ' Intentions ', may_connect ? 'allow' : 'deny',
    ' connections from “', shown(from), '” to “', shown(wanted.Service), '”.');
}

function result(view) {
  const { asked, dns, wanted, answer } = view.data;
  const page_of = (section, name) => link(url(section, name, {}, asked.datacenter), shown(name));
  const instances = view.data.instances.map(instance => {
    const expected = decided(instance, wanted, asked, dns.OnlyPassing);
    return { ...instance, http: expected.http, dns: dns_verdict(dns, instance, expected.dns) };
  });
  const is_query = asked.kind === 'query';
  const limit = setting('DNSUDPAnswerLimit'), a_limit = setting('DNSARecordLimit');
  const by_dns = instances.filter(one => one.dns.yes).length;
  if (!instances.length && !answer.Nodes.length)
    return notice('quiet', none('No such service or prepared query'), asked.problem
      || 'Check the name. Results also depend on the ACL token: applications use their own, '
       + 'and DNS uses the agent’s.');
  return [
    dns.error ? notice('care', 'DNS was not tested', dns.error) : dns_notice(dns),
    floor_notice(instances),
    facts(['Kind', is_query ? 'prepared query' : 'service'],
      ['Service', wanted.Peer ? shown(wanted.Service) : page_of('services', wanted.Service)],
      ['Datacenter', shown(asked.datacenter)],
      ['Peer', wanted.Peer ? link_to('peers', wanted.Peer) : null],
      ['Tag', (wanted.Tags || []).join(', ')],
      ['Returned over HTTP', `${answer.Nodes.length} of ${count(instances.length, 'instance')}`],
      dns.Code && ['DNS response', !dns.Enabled ? 'DNS is disabled on this agent'
        : `${dns.Code}, ${count(dns.Records.length, 'SRV record')}`],
      ['Order of addresses', dns.WeightedOrder && 'in proportion to the weights'],
      instances.some(zone_of) && ['Preferred zone', shown(zone_of(dns) || 'none')],
      ['DNS token', dns.Token && `the ${dns.Token} token`],
      ['Answered by',
        answer.Failovers ? `${answer.PeerName || answer.Datacenter}, after a failover` : null]),
    intention(view.data, view.query.get('from')),
    !asked.multiple_tags && asked.tag?.includes('.') && by_dns === 0
      && notice('quiet', 'This agent reads the labels before the service as one tag',
        'To look up several tags at once, set dns_config.multiple_tags.'),
    limit > 0 && by_dns > limit && notice('care',
      `A DNS response over UDP contains only ${limit} of these instances`,
      `dns_config.udp_answer_limit is ${limit}; the selection changes with each query.`),
    dns.Full && notice('care', `A DNS response holds only ${dns.Records.length} of these instances`,
      'The selection changes with each query.'),
    a_limit > 0 && by_dns > a_limit && notice('care',
      `A DNS response contains only ${a_limit} addresses`,
      `dns_config.a_record_limit is ${a_limit}; the selection changes with each query.`),
    table(view, 'instances', 'Instances', columns(is_query, page_of), instances, instance_id,
      { limit: Infinity }),
    dns.Enabled && dns.Records.length > 0 && [h('h2', null, 'SRV records'),
      chips(dns.Records.map(({ Address, Target, Port }) => `${Address || Target}:${Port}`).sort())],
  ];
}

const input = (view, name, label, more) => h('input', {
  name, class: 'find', autocomplete: 'off', spellcheck: 'false', 'aria-label': label,
  placeholder: label, initial: view.query.get(name) || '', ...more });

function draw(view) {
  const ask = of => view.go(url('lookup', '', Object.fromEntries(['ask', 'from']
    .map(name => [name, of.elements[name].value.trim()]).filter(pair => pair[1]))));
  return [
    heading(view, 'Troubleshoot a lookup'),
    form(ask, row(
      input(view, 'ask', 'Service, DNS name or prepared query', { required: true, type: 'search' }),
      input(view, 'from', 'Source service (optional)'),
      h('button', { type: 'submit', class: 'main' }, 'Look up'))),
    view.query.get('ask') && (not_yet(view) || result(view))];
}

export const lookup = { title: 'Look up', open, draw };
