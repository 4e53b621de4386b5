// Returns a policy, a role or a config entry to its version before a change.

import { h } from './view.js';
import { explain, path_of, put } from './api.js';
import { text_difference } from './differences.js';
import { button, dialog, notice, row, shown } from './parts.js';
import { may_write, may_write_entry } from './permissions.js';

const BUILT_IN_ID = '00000000-0000-0000-0000-0000000000';
const HIDDEN_FIELDS = ['CreateIndex', 'ModifyIndex', 'Hash'];
const EFFECTS = { create: 'will be created again', update: 'will change',
                  delete: 'will be deleted' };

// The record of a change, if it can be restored.
export function revertible({ Kind, Name, Before, After }) {
  const record = After || Before;
  if (Kind === 'role' || (Kind === 'policy' && !record.ID.startsWith(BUILT_IN_ID)))
    return { kind: Kind, key: record.ID, title: `${Kind} ${Name}` };
  if (Kind !== 'config' && Kind !== 'intention') return null;
  const key = Kind === 'config' ? Name : `service-intentions/${record.DestinationName}`;
  return { kind: 'config', key, title: `config entry ${key}` };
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

async function ask_to_revert(view, record, at, is_again) {
  const path = path_of('record-restore', record.kind, record.key);
  const close = () => view.ask_user(null);
  const report = text => { close(); view.say(text); };
  const failed = error => report(`Failed to restore the ${record.title}: ${explain(error).text}`);
  const plan = await put(path, { at, 'dry-run': '' }).catch(failed);
  if (!plan || view.signal.aborted) return;
  const effect = EFFECTS[plan.Action], verb = plan.Action === 'delete' ? 'Delete' : 'Restore';
  const restore = () => put(path, { at, cas: plan.PreviousIndex }).then(
    () => report(`${verb}d the ${record.title}.`),
    error => error.status === 409 ? ask_to_revert(view, record, at, true) : failed(error));
  view.ask_user(() => dialog(`Restore the version at index ${at}?`, close,
    is_again && notice('care', 'Another client changed this record',
      'Nothing was restored. Review the updated changes below.'),
    plan.Warnings.length > 0
      && notice('care', 'Some links are not restored', shown(plan.Warnings.join('; '))),
    effect ? text_difference(`The ${record.title} ${effect}`,
      comparable(plan.Before), comparable(plan.After)) : h('p', null, 'Nothing would change.'),
    row(effect && button(verb, restore, { class: 'danger' }), button('Cancel', close))));
}

export function revert_button(view, record, index) {
  const [kind, ...name] = record.key.split('/');
  return (record.kind === 'config' ? may_write_entry(kind, name.join('/')) : may_write('acl'))
    && button('Revert …', () => ask_to_revert(view, record, index - 1),
      { 'aria-label': `Revert the ${record.title} to before index ${index}` });
}
