// What this agent's DNS interface really answers. Health checks and tags only
// supply the reasons.

import { explain, get, place } from './api.js';
import { zone_of } from './discovery.js';
import { poll, POLL_MS } from './live.js';
import { command, notice, shown, status } from './parts.js';

// Returns the response, or { error }. Without a kind, the name is a complete DNS name.
export function read_dns(name, kind, signal) {
  const datacenter = kind && place.datacenter !== place.own && place.datacenter;
  return get('/v1/agent/dns', { name: [name, kind, datacenter].filter(Boolean).join('.') }, signal)
    .catch(error => signal.aborted ? Promise.reject(error) : { error: explain(error).text });
}

// Changes of the DNS token have no index to wait for. Returns a function that queries again
// at once.
export const follow_dns = (view, name, kind) => poll(view, POLL_MS, async signal => {
  await place.learnt;
  view.dns = await read_dns(name, kind, signal);
});

// One address has several spellings, such as 2001:DB8:0::1 and 2001:db8::1.
function canonical(host) {
  if (/^[\d.]+$/.test(host)) return host.replace(/\b0+(?=\d)/g, '');
  try {
    return new URL(`http://[${host}]`).hostname;
  } catch {
    return host.toLowerCase().replace(/\.$/, '');
  }
}

const records_by_port = new WeakMap();

// A response can have a thousand records, and its service as many instances.
function records_on(dns, port) {
  if (!records_by_port.has(dns)) {
    const ports = new Map();
    for (const { Target, Address, Port } of dns.Records) {
      if (!ports.has(Port)) ports.set(Port, []);
      ports.get(Port).push({ target: Target.toLowerCase(), address: canonical(Address) });
    }
    records_by_port.set(dns, ports);
  }
  return records_by_port.get(dns).get(port) || [];
}

function has_record(dns, { Node, Service }) {
  const tagged = Object.values(Service.TaggedAddresses || {});
  const ports = [Service, ...tagged, ...Service.Ports || []].map(({ Port }) => Port || 0);
  const hosts = [Service.Address || Node.Address, ...tagged.map(({ Address }) => Address),
    ...Service.Address ? [] : Object.values(Node.TaggedAddresses || {})].map(canonical);
  const node = `${Node.Node.toLowerCase()}.node.`;
  return ports.some(port => records_on(dns, port).some(({ target, address }) =>
    hosts.includes(target)
      || (target.includes('.node.') ? target.startsWith(node) : hosts.includes(address))));
}

const token_fault = dns => (dns.TokenProblem || dns.MissingPermission)
  && `DNS uses the ${dns.Token} token, which ${
    dns.TokenProblem || `lacks ${dns.MissingPermission}`}`;

// `dns.Locality` is the agent's, and is set only for lookups that it can affect.
const is_too_far = (dns, instance) => dns.Locality && instance.Locality && dns.Records.length > 0
  && zone_of(dns) !== zone_of(instance);

// Returns { yes, why }, where `yes` is null if unknown. `expected` is the same
// by checks and tags; it tells apart instances that share an address and port.
export function dns_verdict(dns, instance, expected) {
  if (!expected.yes) return expected;
  if (!dns) return { yes: null, why: 'the response is pending' };
  if (dns.error) return { yes: null, why: `this page cannot test DNS: ${dns.error}` };
  if (!dns.Enabled) return { yes: false, why: 'DNS is disabled on this agent' };
  if (has_record(dns, instance)) return expected;
  if (is_too_far(dns, instance))
    return { yes: false, why: `its zone is ${zone_of(instance)}, and PrioritizeByLocality finds `
      + 'enough healthy instances nearer to this agent'
      + (token_fault(dns) ? `; also, ${token_fault(dns)}` : '') };
  if (dns.Full)
    return token_fault(dns) ? { yes: null, why: `the response is full, and ${token_fault(dns)}` }
      : { yes: true, why: `${expected.why}; a response holds only some of the instances` };
  return { yes: false, why: (dns.Code !== 'SERVFAIL' && token_fault(dns))
    || `it is not in the DNS response (${dns.Code})` };
}

export const yes_or_no = yes => yes === null ? status('none', 'unknown')
  : status(yes ? 'passing' : 'critical', yes ? 'yes' : 'no');

export const dns_notice = dns => dns?.Enabled && dns.Code === 'NXDOMAIN' && token_fault(dns)
  && notice('care', 'DNS answers NXDOMAIN', shown(token_fault(dns)),
    '. Create a token with the templated policy builtin/dns, then run: ',
    command('praetor acl set-agent-token dns TOKEN'));
