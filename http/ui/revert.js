// Returns a policy, a role, a config entry or an intention to its version before a change.

import { h } from './view.js';
import { act, ask_first } from './actions.js';
import { Mistake, path_of, put } from './api.js';
import { tally, text_difference } from './differences.js';
import { intention_title, read_intention, write_intention } from './intentions.js';
import { later_changes_warning } from './key_revert.js';
import { button, notice, shown } from './parts.js';
import { may_write, may_write_entry } from './permissions.js';

const BUILT_IN_ID = '00000000-0000-0000-0000-0000000000';
const HIDDEN_FIELDS = ['CreateIndex', 'ModifyIndex', 'Hash', 'CreatedAt', 'UpdatedAt'];

// The record of a change, if it can be restored.
export function revertible({ Kind, Name, Before, After }) {
  const record = After || Before;
  if (Kind === 'role' || (Kind === 'policy' && !record.ID.startsWith(BUILT_IN_ID)))
    return { kind: Kind, key: record.ID, result: After, title: `${Kind} ${Name}` };
  if (Kind === 'intention')
    return { kind: Kind, ends: record, before: Before, result: After,
             title: intention_title(record) };
  return Kind === 'config'
    ? { kind: Kind, key: Name, result: After, title: `config entry ${Name}` } : null;
}

// Rules follow as plain text, so that they are compared line by line.
function comparable(record) {
  if (!record) return '';
  const has_text = typeof record.Rules === 'string';
  const fields = Object.entries(record)
    .filter(([name]) => !HIDDEN_FIELDS.includes(name) && !(has_text && name === 'Rules'));
  return JSON.stringify(Object.fromEntries(fields), null, 2)
    + (has_text ? `\n${record.Rules}` : '');
}

// A plan has the record `before` and `after` the restore, and `write`, which returns false if the
// record has changed meanwhile.

async function plan_record({ kind, key }, at) {
  const path = path_of('record-restore', kind, key);
  const { Before, After, Warnings, PreviousIndex } = await put(path, { at, 'dry-run': '' });
  return { before: Before, after: After, warnings: Warnings,
    write: () => put(path, { at, cas: PreviousIndex }).then(() => true,
      error => error.status === 409 ? false : Promise.reject(error)) };
}

// The other intentions of the same destination stay as they are, and so does the JWT requirement
// that they share.
async function plan_intention({ ends, before }) {
  const now = await read_intention(ends);
  const after = before && { ...before, ...now && { ID: now.ID, JWT: now.JWT } };
  return { before: now, after, warnings: [], write: () => write_intention(ends, now, after) };
}

const plan_of = (record, at) =>
  record.kind === 'intention' ? plan_intention(record) : plan_record(record, at);

const was_changed_again = ({ result }, now, index) =>
  now && result ? now.ModifyIndex > Math.max(index, result.ModifyIndex) : Boolean(now || result);

async function preview(view, record, at, is_again) {
  const plan = await plan_of(record, at);
  const { before, after, warnings } = plan;
  const differs = comparable(before) !== comparable(after);
  const verb = after ? 'Restore' : 'Delete';
  const effect = !after ? 'be deleted' : before ? 'change' : 'be created again';
  ask_first(view, `Restore the version at index ${at}?`, [
    h('p', null, tally(differs ? [plan] : [], 'record')),
    is_again && notice('care', 'Another client changed this record',
      'Nothing was restored. Review the updated changes below.'),
    differs && was_changed_again(record, before, at + 1) && later_changes_warning('The record'),
    warnings.length > 0
      && notice('care', 'Some links are not restored', shown(warnings.join('; '))),
    differs && text_difference(`The ${record.title} will ${effect}`,
      comparable(before), comparable(after))],
  differs && verb, async () =>
    await plan.write() ? `${verb}d the ${record.title}.` : preview(view, record, at, true));
}

// Returns the function that brings back a record that existed at this index.
export const undo_of_record = (record, at) => async () => {
  const plan = await plan_of(record, at);
  if (plan.before || !await plan.write())
    throw new Mistake(`Another client has created the ${record.title} again. It stays as it is.`);
  return [`Restored the ${record.title}.`, ...plan.warnings].join(' ');
};

function may_restore({ kind, key, ends }) {
  if (kind === 'intention') return may_write('intention', ends.DestinationName);
  const [entry_kind, ...name] = key.split('/');
  return kind === 'config' ? may_write_entry(entry_kind, name.join('/')) : may_write('acl');
}

export const revert_button = (view, record, index) => may_restore(record)
  && button('Revert …', () => act(view, () => preview(view, record, index - 1, false)),
    { 'aria-label': `Revert the ${record.title} to before index ${index}` });
