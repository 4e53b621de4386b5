// Takes back one change of keys, which may have written or deleted many of them.

import { h } from './view.js';
import { act, ask_first } from './actions.js';
import { ask, explain, Mistake } from './api.js';
import { difference_list, differing, tally } from './differences.js';
import { count, size } from './format.js';
import { common_folder, entry_map, id_of, read_at, write_all } from './kv.js';
import { button, name_list, notice } from './parts.js';

// An estimate of what the history needs for a change, besides its key and its value.
const CHANGE_BYTES = 256;

// The index of the newest change, and how many bytes of changes the servers retain.
export const read_history_state = prefix =>
  ask('/v1/changes', { query: { prefix, kind: 'key', last: 1 } }).then(
    ({ index, history_bytes }) => ({ index, bytes: history_bytes || Infinity }),
    error => ({ problem: explain(error).text }));

export const no_undo = reason => notice('care', 'This cannot be undone', reason);

export const later_changes_warning = subject => notice('bad', `${subject} was changed again later`,
  'Those later changes are taken back too.');

// Warns if the history cannot hold the deletion of these entries.
export function history_warning(history, entries) {
  if (history.problem) return no_undo(history.problem);
  const bytes = entries.reduce((sum, { Key, Value }) =>
    sum + 2 * Key.length + (Value?.length || 0) * 3 / 4 + CHANGE_BYTES, 0);
  return bytes > history.bytes && no_undo(`The keys have about ${size(bytes)}, but the change `
    + `history holds only ${size(history.bytes)}. Export them first.`);
}

// All changes of keys with the prefix after an index, oldest first.
async function changes_since(prefix, since) {
  const { body, index, is_truncated } =
    await ask('/v1/changes', { query: { prefix, kind: 'key', since } });
  return is_truncated ? [...body, ...await changes_since(prefix, index)] : body;
}

const changed_id = change => id_of(change.After || change.Before);

// The writes that return the keys of one change to their state before it. `later` are the IDs of
// keys to leave alone.
async function plan_revert(changes, later) {
  const ids = new Set(changes.map(changed_id));
  const is_tree = ids.size > 1 || Boolean((changes[0].After || changes[0].Before).KeyEscaped);
  const name = is_tree ? common_folder(changes.map(({ Name }) => Name)) : changes[0].Name;
  const [now, then] = await Promise.all([{}, { at: changes[0].Index - 1 }].map(async query =>
    entry_map((await read_at(name, is_tree, query)).filter(entry => ids.has(id_of(entry))))));
  const all = differing(now, then);
  const is_skipped = step => later.has(step.name) || step.before?.Session;
  return { steps: all.filter(step => !is_skipped(step)),
           skipped: all.filter(is_skipped).map(step => step.name) };
}

const written_after = (changes, index) =>
  new Set(changes.filter(({ Index }) => Index > index).map(changed_id));

const verb_of = steps =>
  steps.length > 0 && steps.every(step => !step.after) ? 'Delete' : 'Restore';

async function carry_out({ steps, skipped }) {
  const { done, conflicts } = await write_all(steps);
  const left = skipped.length + conflicts.length;
  return `${verb_of(steps)}d ${count(done, 'key')}.`
    + (left ? ` Skipped ${count(left, 'key')} that another client has written or locked.` : '');
}

// The only key of a change goes back whatever was written since, because the user has named it.
async function preview(view, scope, index, is_again) {
  const all = await scope.changes_since(index - 1);
  const changes = all.filter(({ Index }) => Index === index);
  if (!changes.length) throw new Mistake('The change history no longer has this change.');
  const later = written_after(all, index);
  const plan = await plan_revert(changes, changes.length > 1 ? later : new Set());
  const { steps, skipped } = plan;
  ask_first(view, `Revert the change at index ${index}?`, [
    h('p', null, tally(steps, 'key')),
    is_again && notice('care', 'Another client changed these keys',
      'Nothing was restored. Review the updated changes below.'),
    steps.some(step => later.has(step.name)) && later_changes_warning('The key'),
    skipped.length > 0 && notice('care', 'Keys that are locked, or were written since, are skipped',
      name_list('Skipped keys', skipped)),
    difference_list(steps, ['will be deleted', 'will be created', 'will change'])],
  steps.length > 0 && `${verb_of(steps)} ${count(steps.length, 'key')}`, async () => {
    if (changes.length > 1) return carry_out(plan);
    return (await write_all(steps)).done ? `${verb_of(steps)}d 1 key.`
      : preview(view, scope, index, true);
  });
}

// Reverts what the change with this index did below a prefix, or to one key.
function ask_to_revert_keys(view, name, is_tree, index) {
  // A key's own versions are retained for longer than the list of all changes.
  const scope = { changes_since: async since => is_tree ? changes_since(name, since)
    : (await read_at(name, false, { history: '' })).filter(({ Index }) => Index > since) };
  act(view, () => preview(view, scope, index, false));
}

export const revert_keys_button = (view, name, is_tree, index) =>
  button('Revert …', () => ask_to_revert_keys(view, name, is_tree, index),
    { 'aria-label': `Revert to before index ${index}` });

// Returns the function that undoes the deletion of `entries`, which were read after `history`.
export const undo_of_deletion = (prefix, entries, history) => !history.problem && (async () => {
  const all = await changes_since(prefix, history.index);
  // The deletion is the change that removed the last of these keys.
  const known = entry_map(entries), left = new Set(known.keys());
  const last = all.find(change => !change.After && left.delete(changed_id(change)) && !left.size);
  if (!last) throw new Mistake('The change history does not have this deletion.');
  const plan = await plan_revert(all.filter(({ Index }) => Index === last.Index),
    written_after(all, last.Index));
  for (const { name, after } of plan.steps) after.ExpirationTTL = known.get(name)?.ExpirationTTL;
  return carry_out(plan);
});
