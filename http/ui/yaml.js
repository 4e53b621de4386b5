// Highlights and validates YAML.

import { FAILSAFE_SCHEMA, loadAll, Type, types } from 'js-yaml';

// Programs define their own tags, such as `!Ref`, so every tag is valid.
const schema = FAILSAFE_SCHEMA.extend({ implicit: [types.merge],
  explicit: ['scalar', 'sequence', 'mapping'].map(kind => new Type('', { kind, multi: true })) });

// Returns the first error with its line, or null.
export function yaml_fault(text) {
  try {
    loadAll(text, { schema });
    return null;
  } catch (error) {
    return error.mark ? `Line ${error.mark.line + 1}: ${error.reason}` : error.message;
  }
}

const QUOTED = /"(?:[^"\\\n]|\\.)*"|'[^'\n]*'/.source;
const WORD = /[^\s,[\]{}]+/.source;
const TOKEN = new RegExp([
  /(?<comment>#.*|^(?:---|\.\.\.)(?!\S))/.source,
  `(?<name>(?:${QUOTED}|[^\\s,:[\\]{}"'](?:[^\\s,[\\]{}]{0,256}?))(?=:(?:\\s|$)))`,
  `(?<number>(?:[-+]?\\.?\\d[\\d_.]*|true|false|null|~|[&*!]${WORD})(?![^\\s,\\]}]))`,
  `[-?:|>](?!\\S)|(?<string>${QUOTED}|${WORD})|[^]`].join('|'), 'gm');

export const yaml_tokens = text => [...text.matchAll(TOKEN)].map(({ 0: token, groups }) =>
  [Object.keys(groups).find(kind => groups[kind]) || '', token]);
