// Shows a value: as highlighted JSON, YAML or HCL, as text, or as bytes.

import { h } from './view.js';
import { hex_dump, size, text_of_bytes } from './format.js';
import { button, notice, quiet, with_unseen } from './parts.js';
import {
  fault_of, highlighted, HIGHLIGHTED_MAX, json_fault, language_of, LANGUAGES,
} from './syntax.js';
import { masked } from './private_keys.js';

const HEX_MAX = 4 * 1024; // bytes

const TOKEN = /"(?:[^"\\]|\\.)*"|[{}[\],:]|[^\s{}[\],:"]+/g;

const is_json = text => /^\s*[[{]/.test(text) && json_fault(text) === null;

// Asks before a text with a syntax error is saved. Unless the user has selected
// a language, the key, the previous value or the look of JSON suggests one.
export function may_save(key, before, text, selected) {
  const is_meant = is_json(before || '') ? /^\s*[[{]|[\]}]\s*$/.test(text)
    : !before && /^\s*(\{\s*["}]|\[\s*["{[\d\]])[^]*[\]}]\s*$/.test(text);
  const detected = language_of(key, is_json(before || '') ? '' : before || '');
  const language = selected || (detected === 'text' && is_meant ? 'JSON' : detected);
  const fault = fault_of(language, text);
  return !fault || confirm(`This is not valid ${language}: ${fault}. Save it anyway?`);
}

// Formats JSON, as pairs of [class, text]. Literals stay as they were written,
// so that a number of twenty digits keeps all of them.
function set_out(json) {
  const parts = [];
  const tokens = json.match(TOKEN) || [];
  let depth = 0;
  const line = () => '\n' + '  '.repeat(depth);
  tokens.forEach((token, i) => {
    const next = tokens[i + 1];
    if (token === '{' || token === '[') {
      depth++;
      parts.push(['', token + (next === '}' || next === ']' ? '' : line())]);
    } else if (token === '}' || token === ']') {
      depth--;
      const empty = tokens[i - 1] === '{' || tokens[i - 1] === '[';
      parts.push(['', (empty ? '' : line()) + token]);
    } else if (token === ',') {
      parts.push(['', token + line()]);
    } else if (token === ':') {
      parts.push(['', ': ']);
    } else {
      const kind = token[0] !== '"' ? 'number' : next === ':' ? 'name' : 'string';
      parts.push([kind, token]);
    }
  });
  return parts;
}

// Invisible characters, which are marked. Lines and tabs are expected in texts.
const UNSEEN = /([^\P{Cc}\n\r\t]|[\p{Cf}\p{Zl}\p{Zp}\p{Co}])/u;
const marked = text => with_unseen(text, UNSEEN);

const box = (label, ...content) =>
  h('pre', { key: label, class: 'value', tabindex: '0', role: 'region', 'aria-label': label,
             dir: 'auto' }, content);

function more(view, label) {
  return button(label, () => { view.whole = true; view.redraw(); });
}

// `view.raw` shows JSON as it is stored, `view.whole` shows all of a long
// value.
export function value_box(view, bytes) {
  if (!bytes.length) return quiet('The value is empty.');
  const text = text_of_bytes(bytes);
  if (text === null) {
    const some = view.whole ? bytes : bytes.subarray(0, HEX_MAX);
    return [box('Value in hexadecimal', hex_dump(some)),
            some.length < bytes.length && more(view, `Show all ${size(bytes.length)}`)];
  }
  const toggle = masked(text) !== text && button(
    view.shows_keys ? 'Hide private keys' : 'Show private keys',
    () => { view.shows_keys = !view.shows_keys; view.redraw(); });
  return [text_box(view, view.shows_keys ? text : masked(text), bytes), toggle];
}

function text_box(view, text, bytes) {
  if (text.length > HIGHLIGHTED_MAX)
    return [box('Value', view.whole ? text : marked(text.slice(0, HIGHLIGHTED_MAX))),
            !view.whole && more(view, `Show all ${size(bytes.length)}`)];
  const language = language_of(view.name, text);
  const fault = fault_of(language, text);
  const tokens = is_json(text) && language === 'JSON' && !view.raw ? set_out(text)
    : LANGUAGES[language].tokens?.(text) || [['', text]];
  return [fault && notice('care', `This is not valid ${language}`, fault),
    box('Value', highlighted(tokens, marked))];
}

export const kind_of_value = (key, bytes) => {
  const text = text_of_bytes(bytes);
  return !bytes.length ? 'empty' : text === null ? 'binary' : language_of(key, text);
};
