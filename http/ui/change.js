// One change of the journal in words.

import { bytes_of_base64, size, text_of_bytes } from './format.js';
import { url } from './parts.js';
import { tag_result } from './checks.js';
import { masked } from './private_keys.js';

const SHORT_MAX = 40; // longer values are told by their size
const COMPARED_MAX = 16384; // of a value in base 64, whose lines are compared
const BOOKKEEPING = ['CreateIndex', 'ModifyIndex', 'Hash', 'UpdatedAt'];

export function short_value(entry) {
  if (entry.Hidden) return 'a hidden value';
  const bytes = bytes_of_base64(entry.Value);
  const text = bytes.length <= SHORT_MAX ? text_of_bytes(bytes) : null;
  return text === null || text.includes('\n') ? size(bytes.length) : `“${text}”`;
}

// Of two texts, the line that differs, if it is one short line.
function value_change(before, after) {
  const [old, now] = [before, after].map(one => one.Value?.length > COMPARED_MAX ? []
    : masked(text_of_bytes(bytes_of_base64(one.Value)))?.split('\n') || []);
  const lines = now.length > 1 && old.length === now.length
    ? now.flatMap((line, i) => line === old[i] ? [] : [[old[i].trim(), line.trim()]]) : [];
  return lines.length === 1 && lines[0].every(line => line.length <= SHORT_MAX)
    ? `one line: “${lines[0][0]}” → “${lines[0][1]}”`
    : `${short_value(before)} → ${short_value(after)}`;
}

function key_words(before, after) {
  if (!after) return before.ModifyIndex ? `deleted, was ${short_value(before)}` : 'deleted';
  if (before?.Hidden) return `${short_value(before)} → ${short_value(after)}`;
  const lock = (before?.Session || '') === (after.Session || '') ? ''
    : after.Session ? `locked by session ${after.Session.slice(0, 8)}` : 'unlocked';
  const value = !before ? `set to ${short_value(after)}`
    : before.Value !== after.Value ? value_change(before, after)
      : before.Flags !== after.Flags ? `flags ${before.Flags} → ${after.Flags}` : '';
  return [value, lock].filter(Boolean).join(', ') || 'rewritten, unchanged';
}

function differences(before, after) {
  const text = value => JSON.stringify(value ?? null).replace(/\\(["\\])|"/g, '$1') || '“”';
  return Object.keys({ ...before, ...after })
    .filter(name => !BOOKKEEPING.includes(name) && text(before[name]) !== text(after[name]))
    .map(name => [before, after].every(one => one[name]?.constructor === Object)
      ? `${name} (${differences(before[name], after[name])})`
      : [before, after].some(one => text(one[name]).length > SHORT_MAX) ? name
        : `${name} ${text(before[name])} → ${text(after[name])}`).join(', ')
          || 'rewritten, unchanged';
}

function check_words(before, after) {
  if ((after || before).Type === 'maintenance')
    return after ? `maintenance enabled: ${after.Notes}` : 'maintenance disabled';
  if (!after) return 'removed';
  const [was, is] = [before && tag_result(before), tag_result(after)];
  if (is && was?.state !== is.state)
    return `tag check ${was ? was.state + ' →' : 'added,'} ${is.state}: ${is.effect}`;
  if (before?.Status === after.Status) return differences(before, after);
  const output = masked(after.Output).trim().split('\n')[0];
  return `${before ? before.Status + ' →' : 'added,'} ${after.Status}${output && ': ' + output}`;
}

const BEGIN_AND_END = {
  service: ['registered', 'deregistered'], node: ['joined', 'left'],
  session: ['created', 'invalidated'], server: ['joined Raft', 'left Raft'],
};

export function change_words({ Kind, Before, After }) {
  if (Kind === 'restore') return 'the cluster state was restored from a snapshot';
  if (Kind === 'key') return key_words(Before, After);
  if (Kind === 'check') return check_words(Before, After);
  if (Kind === 'leader')
    return `elected leader in term ${After.Term}${Before ? ', replacing ' + Before.Node : ''}`;
  if (Before && After) return differences(Before, After);
  const word = (BEGIN_AND_END[Kind] || ['created', 'deleted'])[After ? 0 : 1];
  const { Service, Name, Action } = After || Before;
  const more = { service: Service, session: Name, intention: Action }[Kind];
  return more ? `${word}: ${more}` : word;
}

export const author = ({ By }) => !By ? 'the servers' : [
  By.User ? `user ${By.User},`
    : By.Description ? `“${By.Description}”,`
      : By.AccessorID === 'host-owner' ? 'the host’s owner,'
        : By.AccessorID && `token ${By.AccessorID.slice(0, 8)},`,
  By.Address ? `${By.Address} at` : 'the agent', By.Node].filter(Boolean).join(' ');

// The address of the page that shows what changed, or nothing.
export function subject_of({ Kind, Name, Before, After }) {
  const one = After || Before;
  if (Kind === 'key') return url('kv', Name, { history: '', key: '' });
  if (Kind === 'service') return url('services', one.Service);
  if (Kind === 'check' && one.ServiceName) return url('services', one.ServiceName);
  if (['check', 'node', 'session'].includes(Kind)) return url('nodes', one.Node);
  if (['leader', 'server'].includes(Kind)) return url('cluster');
  if (Kind === 'rate-limit') return url('cluster', 'clients');
  if (Kind === 'config') return url('config', Name);
  return Kind === 'intention' ? url('access', 'intentions') : null;
}
