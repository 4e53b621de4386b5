// Checks as cards.

import { h } from './view.js';
import { by } from './format.js';
import { state_of } from './health.js';
import { quiet, shown, status } from './parts.js';
import { masked } from './private_keys.js';

const RANK = { critical: 0, warning: 1, passing: 2 };

export const check_output = text => h('pre', {
  class: 'output', tabindex: '0', role: 'group', 'aria-label': 'Output' }, masked(text));

const check_item = witness => check => h('li', {
  key: check.CheckID, class: `check ${state_of([check])}` },
  h('div', { class: 'line' }, status(state_of([check])),
    h('strong', null, shown(check.Name || check.CheckID)),
    h('small', null, check.Type || 'untyped', check.ServiceID ? '' : ', node check'),
    h('small', null, witness.since(check), `, index ${check.ModifyIndex}`)),
  check.Notes && h('p', null, shown(check.Notes)),
  check.Output && check_output(check.Output));

// The worst come first.
export const check_list = (checks, witness) => checks.length
  ? h('ul', { class: 'checks' },
      [...checks].sort(by(one => RANK[one.Status] + one.CheckID)).map(check_item(witness)))
  : quiet('No checks.');
