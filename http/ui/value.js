// Shows a value: as formatted and coloured JSON, as text, or as bytes.

import { h } from './view.js';
import { hex_dump, size, text_of_bytes } from './format.js';
import { button, quiet, with_unseen } from './parts.js';

const COLOURED_MAX = 64 * 1024; // characters; longer values are plain, and cut off at first
const HEX_MAX = 4 * 1024; // bytes

const TOKEN = /"(?:[^"\\]|\\.)*"|[{}[\],:]|[^\s{}[\],:"]+/g;

// What is wrong with a text as JSON, or null.
function fault(text) {
  try {
    JSON.parse(text);
    return null;
  } catch (error) {
    return error.message;
  }
}

const is_json = text => /^\s*[[{]/.test(text) && fault(text) === null;

// Asks before a text is saved that is broken JSON: one that replaces JSON, or
// looks like it.
export function may_save(before, text = '') {
  const is_meant = is_json(before || '') ? /^\s*[[{]|[\]}]\s*$/.test(text)
    : !before && /^\s*(\{\s*["}]|\[\s*["{[\d\]])[^]*[\]}]\s*$/.test(text);
  const wrong = is_meant && fault(text);
  return !wrong || confirm(`This is not valid JSON: ${wrong}. Save it anyway?`);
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

const coloured = json => set_out(json).map(([kind, text]) =>
  kind ? h('span', { class: 'json-' + kind }, marked(text)) : text);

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
  if (text.length > COLOURED_MAX)
    return [box('Value', view.whole ? text : marked(text.slice(0, COLOURED_MAX))),
            !view.whole && more(view, `Show all ${size(bytes.length)}`)];
  return box('Value', is_json(text) && !view.raw ? coloured(text) : marked(text));
}

export const kind_of_value = bytes => {
  const text = text_of_bytes(bytes);
  return !bytes.length ? 'empty' : text === null ? 'binary' : is_json(text) ? 'JSON' : 'text';
};
