// What the token may do, so that pages offer only the actions that it can use. Views call
// these functions while they draw. The agent decides, and the page is then drawn again.

import { access, ask, is_token_not_found, place, token } from './api.js';
import { has_expired } from './identity.js';
import { poll, POLL_MS } from './live.js';

const BATCH_MAX = 64; // the limit of the route
const DECISIONS_MAX = 10_000;
// A line of /v1/internal/acl/rules that grants a write.
const WRITE_RULE = /^([a-z]+)(?:_prefix)? (".*") \{[^{]*"write"[^{]*\}$/gm;

let current = {};

const INVALID = 'invalid', UNKNOWN = 'unknown';

async function read_rules(signal) {
  if (has_expired()) return INVALID;
  return ask('/v1/internal/acl/rules',
    { raw: true, query: { datacenter: place.datacenter || null }, signal }).then(
    ({ body }) => new TextDecoder().decode(body),
    error => signal.aborted ? Promise.reject(error)
      : is_token_not_found(error) ? INVALID : UNKNOWN);
}

// Called for each page. Calls `on_change` when the token's rules change or the token ends, which
// a blocking query would not notice for minutes. The previous decisions apply until the new ones
// arrive, so that buttons do not flicker, and a form with input survives a change of the token.
export function watch_permissions(view, on_change, has_input) {
  const subject = `${place.datacenter}\n${token.get()}`;
  const is_same = subject === current.subject;
  const known = has_input || (is_same && current.decisions.size < DECISIONS_MAX)
    ? current : { decisions: new Map() };
  const state = current = { subject, decisions: known.decisions, rules: known.rules,
    text: is_same ? current.text : undefined, requested: new Set(), queue: [],
    signal: view.signal, redraw: view.redraw };
  poll(view, POLL_MS, async signal => {
    await place.learnt;
    const text = place.lacks_acls ? '' : await read_rules(signal);
    state.rules = text === UNKNOWN ? state.rules ?? null : [...text.matchAll(WRITE_RULE)]
      .map(([, resource, name]) => ({ resource, name: JSON.parse(name) }));
    if (text === UNKNOWN || text === state.text) return;
    const is_change = state.text !== undefined || text === INVALID;
    state.text = text;
    if (is_change) on_change();
  });
}

// If the agent cannot decide, the action is offered, and reports its own error.
async function decide({ queue, decisions, signal, redraw }) {
  while (queue.length) {
    const batch = queue.slice(0, BATCH_MAX);
    const { body, error } = await ask('/v1/internal/acl/authorize',
      { method: 'POST', body: `[${batch}]`, is_read: true, signal })
      .catch(failure => ({ error: failure }));
    if (signal.aborted) return;
    batch.forEach((key, i) =>
      decisions.set(key, error ? !is_token_not_found(error) : body[i].Allow));
    queue.splice(0, batch.length);
    redraw();
  }
}

export function may(Access, Resource, Segment = '') {
  if (place.lacks_acls) return true;
  const state = current, key = JSON.stringify({ Resource, Segment, Access });
  if (!state.requested.has(key)) {
    state.requested.add(key);
    if (state.queue.push(key) === 1) queueMicrotask(() => decide(state));
  }
  // Until then, only a cluster that looks as if it had no ACLs offers the action.
  return state.decisions.get(key) ?? (access.policy === 'allow' && !token.get());
}

export const may_write = (resource, name) => may('write', resource, name);

export const is_deciding = () =>
  current.queue.length > 0 || (current.rules === undefined && !place.lacks_acls);

// For a form in which the user chooses the name: whether any name with the prefix is writable.
// The token's rules only supply the names to test, since another policy may deny them.
export function may_write_any(resource, prefix = '') {
  if (may_write(resource, prefix)) return true;
  const kind = resource === 'intention' ? 'service' : resource;
  // If the rules cannot be read, the action is offered.
  return current.rules === null || (current.rules || [])
    .filter(rule => rule.resource === kind && rule.name.startsWith(prefix))
    .map(rule => may_write(resource, rule.name)).includes(true);
}

// Without a name: whether any config entry of the kind is writable.
export function may_write_entry(kind, name) {
  if (!kind.startsWith('service-')) return may_write('mesh');
  const resource = kind === 'service-intentions' ? 'intention' : 'service';
  return name ? may_write(resource, name) : may_write_any(resource);
}
