// Tests one permission of a token, and shows the rules behind the decision.

import { h } from './view.js';
import { explain, get } from './api.js';
import { form, link, row, shown, url } from './parts.js';
import { allowed } from './records.js';

const RESOURCES = ['key', 'service', 'node', 'session', 'query', 'event', 'agent', 'intention',
  'operator', 'acl', 'keyring', 'mesh', 'peering'];

async function test_access(view, { Resource, Access, Segment }) {
  try {
    view.decision = await get('/v1/acl/explain', { accessor: view.base.AccessorID,
      resource: Resource.value, access: Access.value, name: Segment.value });
  } catch (error) {
    view.decision = { Reason: explain(error).text };
  }
  view.redraw();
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
  h('div', { role: 'status', class: 'rules' }, view.decision && describe(view.decision)));
