// Reads and writes keys: by their own endpoint, or by transactions if there are
// many or a name fits no path.

import { ask, fits_a_path, get, is_missing, path_of, put, Refusal, send } from './api.js';
import { bytes_of_base64, count, write_json } from './format.js';

const OPERATIONS_MAX = 64; // in one transaction, the agent's limit
const BODY_BYTES_MAX = 256 * 1024; // in one transaction that writes; the agent's limit is 512 KiB
const SINGLE_READS_MAX = 200;

export const kv_path = key => path_of('kv', key);

// Runs the operations. Status 409 means that one of them failed, and none was
// carried out.
const transaction = operations =>
  put('/v1/txn', {}, write_json(operations.map(one => ({ KV: one }))));

const is_conflict = error => error instanceof Refusal && error.status === 409;

// Returns the entry of a key, or null.
export async function read_key(key, signal) {
  try {
    if (fits_a_path(key)) return (await get(kv_path(key), {}, signal))[0];
    const body = JSON.stringify([{ KV: { Verb: 'get', Key: key } }]);
    return (await ask('/v1/txn', { method: 'PUT', body, is_read: true })).body.Results[0].KV;
  } catch (error) {
    if (is_missing(error) || is_conflict(error)) return null;
    throw error;
  }
}

// Whether a page is about a folder; `?key` means the folder's own value.
export const is_folder = ({ name, query }) => !name || (name.endsWith('/') && !query.has('key'));

// The entries of a key or a tree. The query may name an index and a datacenter.
export const read_at = (name, is_tree, query, signal) =>
  get(kv_path(name), { ...query, recurse: is_tree ? '' : null }, signal)
    .catch(error => is_missing(error) ? [] : Promise.reject(error));

// A key that is not UTF-8 has a second form, which tells it from similar ones.
export const id_of = entry => entry.KeyEscaped || entry.Key;
export const entry_map = entries => new Map(entries.map(entry => [id_of(entry), entry]));

export const parent_of = name => name.replace(/[^/]*\/?$/, '');

// The deepest folder that has all these keys.
export const common_folder = keys => keys.reduce((folder, key) => {
  while (!key.startsWith(folder)) folder = parent_of(folder);
  return folder;
}, (keys[0] || '').replace(/[^/\uFFFD]*$/, '').replace(/[^/]*\uFFFD.*/s, ''));

// Returns the entries of those keys that exist. Unlike those of a transaction, they have their TTL.
export async function read_named(keys) {
  const wanted = new Set(keys);
  const existing = (await keys_below(common_folder(keys))).filter(key => wanted.has(key));
  if (existing.length > SINGLE_READS_MAX)
    return (await read_at(common_folder(existing), true)).filter(({ Key }) => wanted.has(Key));
  const entries = [];
  for (const key of existing) entries.push(await read_key(key));
  return entries.filter(Boolean);
}

// A step replaces the entry `before` by `after`; either may be missing. It succeeds only if the key
// has not changed since `before` was read. The key keeps its lock and its TTL, which starts again.

const ttl_of = ({ before, after }) => after && (before || after).ExpirationTTL;
const step_bytes = ({ before, after }) =>
  (after?.Value?.length || 0) + 6 * (before || after).Key.length + 100; // for the names of fields

const fits_a_transaction = step => !ttl_of(step) && !(step.before || step.after).KeyEscaped
  && step_bytes(step) <= BODY_BYTES_MAX;

const operation_of = ({ before, after }) => ({ Key: (before || after).Key,
  Index: before?.ModifyIndex || 0,
  ...after ? { Verb: 'cas', Value: after.Value, Flags: after.Flags } : { Verb: 'delete-cas' } });

// Returns false if the key has changed.
export function write_step(step) {
  const { before, after } = step;
  const { Key, KeyEscaped } = before || after;
  if (!fits_a_path(Key) && fits_a_transaction(step)) return guarded(operation_of(step));
  const path = KeyEscaped ? `/v1/kv/${KeyEscaped}` : kv_path(Key);
  const query = { cas: before?.ModifyIndex || 0, literal: KeyEscaped && '' };
  return !after ? send('DELETE', path, query)
    : put(path, { ...query, flags: after.Flags, ttl: ttl_of(step) }, bytes_of_base64(after.Value));
}

// Keeps the value and the TTL. Returns false if the key has changed since it was read.
export async function release_key(entry) {
  const { Key, Value, Flags, Session, ModifyIndex } = entry;
  const ExpirationTTL = (await read_key(Key))?.ExpirationTTL;
  const released = await guarded({ Verb: 'check-index', Key, Index: ModifyIndex },
    { Verb: 'unlock', Key, Value, Flags, Session });
  // A transaction has no TTL, and `?release` no check-and-set. Any write in between has its own.
  if (released && ExpirationTTL)
    await write_step({ before: { ...released.Results.at(-1).KV, ExpirationTTL }, after: entry })
      .catch(error => Promise.reject(Object.assign(error,
        { progress: 'The lock is released, but the key may have lost its TTL.' })));
  return Boolean(released);
}

async function guarded(...operations) {
  try {
    return await transaction(operations);
  } catch (error) {
    if (is_conflict(error)) return false;
    throw error;
  }
}

export async function delete_below(prefix) {
  if (fits_a_path(prefix)) return send('DELETE', kv_path(prefix), { recurse: '' });
  return transaction([{ Verb: 'delete-tree', Key: prefix }]);
}

// All keys below a prefix, sorted. If no path can carry the prefix, all keys
// are read and filtered here. A server may use `search` and `limit` to return fewer.
export async function keys_below(prefix, signal, { search, limit } = {}) {
  const fitting = fits_a_path(prefix) ? prefix : '';
  try {
    const keys = await get(kv_path(fitting),
      { keys: '', ...fitting === prefix && { search, limit } }, signal);
    return keys.filter(key => key.startsWith(prefix));
  } catch (error) {
    if (is_missing(error)) return [];
    throw error;
  }
}

// Reads entries one transaction at a time, so that neither side holds all of
// them. Keys that were deleted meanwhile are left out.
export async function* read_all(keys, signal) {
  for (let at = 0; at < keys.length && !signal.aborted; at += OPERATIONS_MAX) {
    const some = keys.slice(at, at + OPERATIONS_MAX);
    const entries = await read_some(some, signal);
    yield { entries, done: at + some.length };
  }
}

async function read_some(keys, signal) {
  const operations = keys.map(Key => ({ KV: { Verb: 'get', Key } }));
  try {
    const body = JSON.stringify(operations);
    const got = await ask('/v1/txn', { method: 'PUT', body, signal, is_read: true });
    return got.body.Results.map(one => one.KV);
  } catch (error) {
    if (!is_conflict(error)) throw error;
    const found = [];
    for (const key of keys) found.push(await read_key(key, signal));
    return found.filter(Boolean);
  }
}

// As many of the steps from this one on as fit into a transaction, and at least one.
function batch_of(steps, from) {
  let end = from, bytes = 0;
  while (end < steps.length && end - from < OPERATIONS_MAX && fits_a_transaction(steps[end])
         && (bytes += step_bytes(steps[end])) <= BODY_BYTES_MAX) end++;
  return steps.slice(from, Math.max(end, from + 1));
}

// Returns the number of steps that are `done`, and the names of keys that had changed.
export async function write_all(steps, signal, on_progress) {
  const conflicts = [];
  let done = 0;
  try {
    while (done + conflicts.length < steps.length && !signal?.aborted) {
      const batch = batch_of(steps, done + conflicts.length);
      if (batch.length > 1 && await guarded(...batch.map(operation_of))) done += batch.length;
      else for (const step of batch) await write_step(step) ? done++ : conflicts.push(step.name);
      on_progress?.(done + conflicts.length);
    }
  } catch (error) {
    throw Object.assign(error,
      done > 0 && { progress: `The first ${count(done, 'key')} of ${steps.length} are written.` });
  }
  return { done, conflicts };
}
