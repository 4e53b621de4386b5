// Reads and writes keys: by their own endpoint, or by transactions if there are
// many or a name fits no path.

import { ask, fits_a_path, get, is_missing, path_of, put, Refusal, send } from './api.js';
import { base64_of_bytes, write_json } from './format.js';

const OPERATIONS_MAX = 64; // in one transaction, the agent's limit
const BODY_BYTES_MAX = 256 * 1024; // in one transaction that writes; the agent's limit is 512 KiB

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

// Writes if the key still has this index (0: if there is none); else returns
// false.
export async function write_key(key, bytes, flags, index) {
  if (fits_a_path(key)) return put(kv_path(key), { cas: index, flags }, bytes);
  return guarded({ Verb: 'cas', Key: key, Value: base64_of_bytes(bytes), Flags: flags,
                   Index: index });
}

export async function delete_key(key, index) {
  if (fits_a_path(key)) return send('DELETE', kv_path(key), { cas: index });
  return guarded({ Verb: 'delete-cas', Key: key, Index: index });
}

// Keeps the value. Returns false if the key has changed since it was read.
export const release_key = ({ Key, Value, Flags, Session, ModifyIndex }) => guarded(
  { Verb: 'check-index', Key, Index: ModifyIndex }, { Verb: 'unlock', Key, Value, Flags, Session });

async function guarded(...operations) {
  try {
    await transaction(operations);
    return true;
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

// Writes entries { key, value (base64), flags }, as many in a transaction as
// fit.
export async function* write_all(entries, signal) {
  let done = 0;
  while (done < entries.length && !signal.aborted) {
    const some = [];
    let bytes = 0;
    while (done + some.length < entries.length && some.length < OPERATIONS_MAX) {
      const { key, value, flags } = entries[done + some.length];
      bytes += value.length + 6 * key.length + 100; // 100 for the names of fields
      if (some.length && bytes > BODY_BYTES_MAX) break;
      some.push({ Verb: 'set', Key: key, Value: value, Flags: flags });
    }
    await transaction(some);
    done += some.length;
    yield done;
  }
}
