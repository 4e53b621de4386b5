// What the token may do, so that pages offer only the actions that it can use. Views call
// these functions while they draw. The agent decides, and the page is then drawn again.

import { access, ask, is_token_not_found, place, token } from './api.js';

const BATCH_MAX = 64; // the limit of the route
const DECISIONS_MAX = 10_000;
// A line of /v1/internal/acl/rules that grants a write.
const WRITE_RULE = /^([a-z]+)(?:_prefix)? (".*") \{[^{]*"write"[^{]*\}$/gm;

let current = {};

// Called for each page, because policies change. The previous decisions apply meanwhile, so
// that buttons do not flicker, and a form with input survives a change of the token.
export function refresh_permissions(view, { has_input = false } = {}) {
  const subject = `${place.datacenter}\n${token.get()}`;
  const known = has_input || (subject === current.subject && current.decisions.size < DECISIONS_MAX)
    ? current : { decisions: new Map(), rules: [] };
  current = { subject, decisions: known.decisions, rules: known.rules, requested: new Set(),
              queue: [], is_reading_rules: false, signal: view.signal, redraw: view.redraw };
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

export const is_deciding = () => current.queue.length > 0 || current.is_reading_rules;

// Sets `rules` to null if they are unknown.
async function read_rules(state) {
  state.requested.add('rules');
  state.is_reading_rules = true;
  try {
    const { body } = await ask('/v1/internal/acl/rules',
      { raw: true, query: { datacenter: place.datacenter || null }, signal: state.signal });
    state.rules = [...new TextDecoder().decode(body).matchAll(WRITE_RULE)]
      .map(([, resource, name]) => ({ resource, name: JSON.parse(name) }));
  } catch (error) {
    if (state.signal.aborted) return;
    state.rules = is_token_not_found(error) ? [] : null;
  }
  state.is_reading_rules = false;
  state.redraw();
}

// For a form in which the user chooses the name: whether any name with the prefix is writable.
// The token's rules only supply the names to test, since another policy may deny them.
export function may_write_any(resource, prefix = '') {
  if (may_write(resource, prefix)) return true;
  if (!current.requested.has('rules')) read_rules(current);
  const kind = resource === 'intention' ? 'service' : resource;
  return !current.rules || current.rules
    .filter(rule => rule.resource === kind && rule.name.startsWith(prefix))
    .map(rule => may_write(resource, rule.name)).includes(true);
}

// Without a name: whether any config entry of the kind is writable.
export function may_write_entry(kind, name) {
  if (!kind.startsWith('service-')) return may_write('mesh');
  const resource = kind === 'service-intentions' ? 'intention' : 'service';
  return name ? may_write(resource, name) : may_write_any(resource);
}
