// Checks as cards.

import { h } from './view.js';
import { by } from './format.js';
import { state_of } from './health.js';
import { quiet, shown, status } from './parts.js';
import { masked } from './private_keys.js';

const RANK = { critical: 0, warning: 1, passing: 2 };

export const check_output = text => h('pre', {
  class: 'output', tabindex: '0', role: 'group', 'aria-label': 'Output' }, masked(text));

// A check with TagsWhenPassing always passes in the catalog. Its agent writes the real status into
// the first line of the output.
const TAG_LINE = /^Tag check is (passing|warning|critical); ((?:not )?adding ".*")(?:\n|$)/;

export function tag_result({ Status, Output }) {
  const found = Status === 'passing' && TAG_LINE.exec(Output);
  return found && { state: found[1], effect: found[2], output: Output.slice(found[0].length) };
}

const check_item = witness => check => {
  const tagging = tag_result(check);
  const state = tagging && tagging.state !== 'passing' ? 'none' : state_of([check]);
  const output = tagging ? tagging.output : check.Output;
  return h('li', { key: check.CheckID, class: `check ${state}` },
    h('div', { class: 'line' }, status(state, tagging ? tagging.state : state),
      h('strong', null, shown(check.Name || check.CheckID)),
      h('small', null, check.Type || 'untyped', check.ServiceID ? '' : ', node check'),
      h('small', null, tagging ? 'does not affect health' : witness.since(check),
        `, index ${check.ModifyIndex}`)),
    tagging && h('p', null, 'Tag check: ', shown(tagging.effect)),
    check.Notes && h('p', null, shown(check.Notes)),
    output && check_output(output));
};

// The worst come first.
export const check_list = (checks, witness) => checks.length
  ? h('ul', { class: 'checks' },
      [...checks].sort(by(one => RANK[one.Status] + one.CheckID)).map(check_item(witness)))
  : quiet('No checks.');
