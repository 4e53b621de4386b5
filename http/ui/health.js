// The state of an instance, and why its checks exclude it from results.

import { clock } from './format.js';
import { masked } from './private_keys.js';

const NODE_MAINTENANCE = '_node_maintenance';
const SERVICE_MAINTENANCE = '_service_maintenance:';

export const in_maintenance = (checks, service_id) => checks.find(check =>
  check.CheckID === (service_id ? SERVICE_MAINTENANCE + service_id : NODE_MAINTENANCE));

const is_maintenance = ({ CheckID }) =>
  CheckID === NODE_MAINTENANCE || CheckID.startsWith(SERVICE_MAINTENANCE);

// In the order of lists.
export const STATES = ['critical', 'warning', 'maintenance', 'passing'];

// Maintenance takes precedence, because checks are expected to fail during it.
export const state_of = checks => checks.some(is_maintenance) ? 'maintenance'
  : STATES.find(state => checks.some(check => check.Status === state)) || 'passing';

export const instance_id = ({ Node, Service }) => `${Node.Node}\n${Service.ID}`;

// Adds to each instance its `sidecars`, and `all_checks` and `state`, which include theirs.
export function with_sidecars(instances, proxies) {
  const by_owner = new Map(instances.map(instance => [instance_id(instance), []]));
  for (const proxy of proxies.filter(({ Service }) => Service.Kind === 'connect-proxy'))
    by_owner.get(`${proxy.Node.Node}\n${proxy.Service.Proxy.DestinationServiceID}`)?.push(proxy);
  return instances.map(instance => {
    const sidecars = instance.Service.Kind ? [] : by_owner.get(instance_id(instance));
    const all_checks = [...instance.Checks,
      ...sidecars.flatMap(proxy => proxy.Checks.filter(check => check.ServiceID))];
    return { ...instance, sidecars, all_checks, state: state_of(all_checks) };
  });
}

function reason(check) {
  if (check.CheckID === NODE_MAINTENANCE)
    return `the node is in maintenance${check.Notes ? ': ' + check.Notes : ''}`;
  if (check.CheckID.startsWith(SERVICE_MAINTENANCE))
    return `the instance is in maintenance${check.Notes ? ': ' + check.Notes : ''}`;
  const whose = check.ServiceID ? 'check' : 'the node’s check';
  return `${whose} “${check.Name || check.CheckID}” is ${check.Status}`;
}

const OUTPUT_HEAD = 100, OUTPUT_TAIL = 200; // characters

// Omits the middle, because an output usually ends with the cause.
function excerpt(output) {
  const line = masked(output).trim().replace(/\s+/g, ' ');
  return line.length <= OUTPUT_HEAD + OUTPUT_TAIL ? line
    : `${line.slice(0, OUTPUT_HEAD)} … ${line.slice(-OUTPUT_TAIL)}`;
}

export const failure_reason = check =>
  [reason(check), excerpt(check.Output)].filter(Boolean).join(': ');

// DNS reads a name with a dot as a tag and a service, and a label has 63
// characters at most.
const has_dns_name = name => /^[^.]{1,63}$/.test(name);

// Returns { yes, why } for DNS, for ?passing, and for `tolerant` queries, which
// leave out only what is critical. `only_passing` is the agent's setting
// dns_config.only_passing, if that may be read.
export function returned_by({ Service, Checks, HeldByFloor }, only_passing) {
  const failing = Checks.filter(check => check.Status !== 'passing');
  const critical = failing.filter(check => check.Status === 'critical');
  const dns = only_passing ? failing : critical;
  const reasons = failing.map(reason).join('; ');
  const held = HeldByFloor && reasons
    && { yes: true, why: `MinHealthyPercent holds it, although ${reasons}` };
  const passing = held || { yes: !failing.length, why: reasons || 'all its checks are passing' };
  const tolerated = failing.length
    ? 'no check is critical, and warnings do not exclude an instance' : passing.why;
  const without = list =>
    held || { yes: !list.length, why: list.map(reason).join('; ') || tolerated };
  return { passing, tolerant: without(critical), dns: has_dns_name(Service.Service)
    ? without(dns) : { yes: false, why: 'its name is not a single DNS label' } };
}

// The API has no times of changes, so a page remembers those that it has seen.
export class Witness {
  constructor() {
    this.opened = Date.now();
    this.seen = new Map();
  }

  // To be called with all checks after each answer.
  look(checks) {
    for (const check of checks) {
      const id = check.Node + '\n' + check.CheckID;
      const before = this.seen.get(id);
      if (before?.status === check.Status) continue;
      const late = this.looked;
      this.seen.set(id, { status: check.Status, at: late ? Date.now() : 0, was: before?.status });
    }
    this.looked = true;
  }

  since(check) {
    const seen = this.seen.get(check.Node + '\n' + check.CheckID);
    if (!seen?.at) return `since before ${clock(this.opened)}, when this page was opened`;
    return `since ${clock(seen.at)}` + (seen.was ? ` (was ${seen.was})` : ' (new)');
  }
}
