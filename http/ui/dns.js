// What this agent's DNS interface really answers. Health checks and tags only
// supply the reasons.

import { explain, get, place, poll } from './api.js';
import { zone_of } from './discovery.js';
import { command, notice, shown, status } from './parts.js';

const POLL_MS = 5_000; // changes of the DNS token have no index to wait for

// Keeps the response, or { error }, in `view.dns`. Returns a function that
// queries again at once. Without a kind, the name is a complete DNS name.
export const follow_dns = (view, name, kind) => poll(view, POLL_MS, async () => {
  await place.learnt;
  const datacenter = kind && place.datacenter !== place.own && place.datacenter;
  const query = { name: [name, kind, datacenter].filter(Boolean).join('.') };
  view.dns = await get('/v1/agent/dns', query, view.signal)
    .catch(error => ({ error: explain(error).text }));
});

function has_record({ Records }, { Node, Service }) {
  const tagged = Object.values(Service.TaggedAddresses || {});
  const ports = [Service, ...tagged, ...Service.Ports || []].map(({ Port }) => Port || 0);
  const hosts = [Service.Address || Node.Address, ...tagged.map(({ Address }) => Address),
    ...Service.Address ? [] : Object.values(Node.TaggedAddresses || {})]
    .map(host => host.toLowerCase().replace(/\.$/, ''));
  return Records.some(({ Target, Address, Port }) => {
    const target = Target.toLowerCase();
    return ports.includes(Port) && (hosts.includes(target) || (target.includes('.node.')
      ? target.startsWith(`${Node.Node.toLowerCase()}.node.`) : hosts.includes(Address)));
  });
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
  return { yes: false, why: (dns.Code !== 'SERVFAIL' && token_fault(dns))
    || `it is not in the DNS response (${dns.Code})` };
}

export const yes_or_no = yes => yes === null ? status('none', 'unknown')
  : status(yes ? 'passing' : 'critical', yes ? 'yes' : 'no');

export const dns_notice = dns => dns?.Enabled && dns.Code === 'NXDOMAIN' && token_fault(dns)
  && notice('care', 'DNS answers NXDOMAIN', shown(token_fault(dns)),
    '. Create a token with the templated policy builtin/dns, then run: ',
    command('praetor acl set-agent-token dns TOKEN'));
