// Saves and deletes the record that record.js shows.

import { h } from './view.js';
import { act, ask_first } from './actions.js';
import { escape_path, get, is_missing, Mistake, place, put, send } from './api.js';
import { parse_json, write_json } from './format.js';
import { own_accessor } from './identity.js';
import { no_undo, read_history_state } from './key_revert.js';
import { notice, settle, shown } from './parts.js';
import { masked, unmasked } from './private_keys.js';
import { record_url } from './records.js';
import { undo_of_record } from './revert.js';
import { json_fault } from './syntax.js';

export const path_to = (kind, id) => escape_path(`${kind.named_path || kind.path}/${id}`);

// The editor has neither a secret ID nor a private key: `save` puts the keys back.
export function editable(record) {
  const copy = parse_json(masked(write_json(record)));
  delete copy.SecretID;
  return copy;
}

// An editor has the record that it began with in `base`, and the user's version in `draft`, or as
// text in `typed`. Returns null while that text is no JSON.
export const edited = ({ base, draft, typed }) =>
  draft || (typed == null ? base : json_fault(typed) ? null : parse_json(typed));

export const same = (a, b) => write_json(a ?? null) === write_json(b ?? null);

// Applies the user's changes to the stored record, field by field. Returns null if the user does
// not want to overwrite a field that another client has changed.
function merged(base, mine, stored) {
  const changed = Object.keys({ ...base, ...mine }).filter(name => !same(base[name], mine[name]));
  const both = changed.filter(name => ![base, mine].some(side => same(side[name], stored[name])));
  if (both.length && !confirm(`Another client changed ${both.join(', ')}. Overwrite that change?`))
    return null;
  return { ...stored, ...Object.fromEntries(changed.map(name => [name, mine[name]])) };
}

// `crypto.randomUUID` exists only on HTTPS and localhost.
function random_uuid() {
  const digits = crypto.getRandomValues(new Uint8Array(32)).values();
  return 'xxxxxxxx-xxxx-4xxx-8xxx-xxxxxxxxxxxx'
    .replaceAll('x', () => (digits.next().value % 16).toString(16));
}

// The form chooses the token's ID, so that repeating it after a lost response makes no second one.
function create_token(input, kind, token) {
  const AccessorID = input.accessor ||= random_uuid();
  return put(kind.path, {}, write_json({ ...token, AccessorID })).then(() => AccessorID,
    error => /AccessorID is already in use/.test(error.message)
      ? AccessorID : Promise.reject(error));
}

// Returns the ID of the saved record. `stored` is the version that it replaces, if any.
async function write(input, kind, id, record, stored) {
  const body = unmasked(write_json(record));
  if (kind.at === 'configuration') {
    const replaces = kind.id(record) === id;
    if (!await put(kind.path, { cas: replaces ? stored.ModifyIndex : 0 }, body))
      throw new Mistake(replaces ? 'Another client has just changed this entry. Save again.'
        : 'An entry with this name already exists.');
    return kind.id(record);
  }
  if (id) return put(path_to(kind, id), {}, body).then(() => id);
  return kind.at === 'tokens' ? create_token(input, kind, record)
    : kind.id(await put(kind.path, {}, body));
}

const read_stored = (kind, id) => get(path_to(kind, id)).then(editable, error =>
  Promise.reject(is_missing(error)
    ? new Mistake(`Another client deleted this ${kind.one}.`) : error));

export const save = (view, kind, id, of) => act(view, async () => {
  const { input } = view;
  const sent = structuredClone(edited(input));
  if (!sent) throw new Mistake(`This is not valid JSON: ${json_fault(input.typed)}`);
  const stored = id && await read_stored(kind, id);
  const record = stored ? merged(input.base, sent, stored) : sent;
  if (!record) return null;
  const saved_id = await write(input, kind, id, record, stored);
  const has_typed_more = !same(edited(input), sent);
  input.base = sent;
  if (!has_typed_more) settle(of);
  if (saved_id !== id)
    view.go(record_url(kind, saved_id),
      { replace: Boolean(id), input: has_typed_more ? input : {} });
  return has_typed_more ? 'Saved, except for what you have typed since.' : 'Saved.';
});

const RESTORED_AS = { policies: 'policy', roles: 'role', configuration: 'config' };

// Returns why a deletion could not be undone, or else the history's current index.
async function undo_state(kind) {
  const primary = place.agent?.Config.PrimaryDatacenter || place.datacenter;
  if (!RESTORED_AS[kind.at]) return { problem: `The change history cannot restore a ${kind.one}.` };
  return primary === place.datacenter ? read_history_state(null)
    : { problem: `Only the primary datacenter, “${primary}”, can restore it.` };
}

export const ask_to_delete = (view, kind, id, name) => act(view, async () => {
  const { ModifyIndex, Sources } = view.data;
  const { problem } = await undo_state(kind);
  const title = `${kind.one} “${name}”`;
  ask_first(view, `Delete this ${kind.one}?`, [
    h('p', null, h('strong', null, shown(name)), name !== id && [' (', shown(id), ')']),
    Sources?.length > 0 && h('p', null, 'These intentions are deleted with it: ', shown(
      Sources.map(({ Name, Action }) => `${Name} (${Action || 'L7 rules'})`).join(', '))),
    ['policies', 'roles'].includes(kind.at)
      && h('p', null, 'All tokens that have it lose the rights that it grants.'),
    id === own_accessor()
      && notice('bad', 'This is your own token', 'You will lose access at once.'),
    problem && no_undo(problem)], 'Delete', async () => {
    const { index } = await undo_state(kind);
    if ((await read_stored(kind, id)).ModifyIndex !== ModifyIndex || await send('DELETE',
      path_to(kind, id), kind.at === 'configuration' ? { cas: ModifyIndex } : {}) === false)
      throw new Mistake(`Another client changed this ${kind.one}. Review it first.`);
    view.go(record_url(kind), { input: {} });
    return { text: `Deleted the ${title}.`,
             undo: index && undo_of_record({ kind: RESTORED_AS[kind.at], key: id, title }, index) };
  });
});
