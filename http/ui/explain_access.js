// Tests one permission of a token, and shows the rules behind the decision.

import { h } from './view.js';
import { explain, get } from './api.js';
import { poll_part, POLL_MS } from './live.js';
import { form, link, row, shown, url } from './parts.js';
import { allowed } from './records.js';

const RESOURCES = ['key', 'service', 'node', 'session', 'query', 'event', 'agent', 'intention',
  'operator', 'acl', 'keyring', 'mesh', 'peering'];

// The answer follows the token's rules.
export function follow_access_test(view, accessor) {
  view.refresh_test = poll_part(view, 'decision', POLL_MS, async signal =>
    view.question && get('/v1/acl/explain', { accessor, ...view.question }, signal));
}

function test_access(view, { Resource, Access, Segment }) {
  view.question = { resource: Resource.value, access: Access.value, name: Segment.value };
  view.refresh_test();
}

const choice = (name, list) => h('select', { name, 'aria-label': name },
  list.map(value => h('option', { key: value, value }, value)));

function source_of({ Kind, Name, ID }) {
  if (Kind === 'policy') return link(url('access', `policies/${ID}`), shown(Name));
  return Kind === 'templated-policy'
    ? link(url('access', `templates/${Name.split(' ')[0]}`), shown(Name)) : shown(Name);
}

const rule_list = (title, rules) => rules?.length > 0 && h('div', { key: title },
  h('strong', null, title),
  h('ul', null, rules.map((rule, key) => h('li', { key },
    h('code', null, shown(rule.Rule || rule.Error)), ` from ${rule.Kind.replace('-', ' ')} `,
    source_of(rule), rule.Role && `, through role ${rule.Role}`))));

const describe = decision => [
  decision.Access && h('p', null, allowed(decision.Allow),
    ` ${decision.Access} ${decision.Resource} `, shown(decision.Segment)),
  h('p', null, decision.Reason), rule_list('Invalid', decision.Invalid),
  rule_list('Decided by', decision.Rules), rule_list('Overridden', decision.Overridden)];

export const access_test = view => h('section', { key: 'question' },
  h('h2', null, 'Test this token’s permissions'),
  form(of => test_access(view, of.elements),
    row(choice('Access', ['read', 'write', 'list']), choice('Resource', RESOURCES),
      h('input', { name: 'Segment', class: 'find', 'aria-label': 'Name', placeholder: 'Name' }),
      h('button', { type: 'submit' }, 'Test'))),
  h('div', { role: 'status', class: 'rules' },
    view.decision?.error ? explain(view.decision.error).text
      : view.decision?.is && describe(view.decision.is)));
