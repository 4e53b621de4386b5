// Shows how two texts, two keys or two trees of keys differ.

import { h } from './view.js';
import { difference } from './diff.js';
import { bytes_of_base64, count, number, size, text_of_bytes } from './format.js';
import { quiet, shown } from './parts.js';
import { masked } from './private_keys.js';

const MARKS = { in: '+', out: '−', same: ' ', skip: '⋯' };
const SHOWN_MAX = 50; // keys whose values are shown; the others are named
const NAMED_MAX = 1000;

const shown_line = text => shown(text.replaceAll('\r', '').replaceAll('\t', '    '));

const line_list = (title, lines) => h('pre', { tabindex: '0', role: 'group', 'aria-label': title },
  lines.map((line, i) => h('span', { key: i, class: 'diff-' + line.kind },
    MARKS[line.kind], ' ', shown_line(line.text), '\n')));

export function text_difference(title, before, after) {
  const lines = difference(masked(before), masked(after));
  return h('section', { class: 'diff', 'aria-label': title, key: title }, h('h2', null, title),
    lines.length ? line_list(title, lines) : quiet('no change'));
}

function lines_between(before, after) {
  const bytes = [before, after].map(one => one && bytes_of_base64(one.Value));
  const texts = bytes.map(one => one && masked(text_of_bytes(one)));
  if (texts.every(one => typeof one === 'string')) return difference(...texts);
  return ['out', 'in'].flatMap((kind, i) => !bytes[i] ? []
    : (texts[i] ?? `${size(bytes[i].length)} of binary data`).split('\n')
      .map(text => ({ kind, text })));
}

// `before` and `after` map names to entries. Returns those that differ.
export const differing = (before, after) => [...new Set([...before.keys(), ...after.keys()])]
  .sort().map(name => ({ name, before: before.get(name), after: after.get(name) }))
  .filter(one => !one.before || !one.after || one.before.Value !== one.after.Value
    || String(one.before.Flags) !== String(one.after.Flags));

// The first line of a preview. Each step has the record `before` and `after` it, if there is one.
export function tally(steps, noun) {
  const created = steps.filter(step => !step.before).length;
  const deleted = steps.filter(step => !step.after).length;
  return `${count(created, noun)} will be created, ${number(steps.length - created - deleted)
  } changed and ${number(deleted)} deleted.`;
}

// `words` say that a key is only before, only after, or in both.
export function difference_list(list, words) {
  const title = one => [shown(one.name), ' ', h('span', { class: 'quiet' },
    words[!one.after ? 0 : !one.before ? 1 : 2])];
  return [
    list.slice(0, SHOWN_MAX).map(one => h('div', { class: 'diff card', key: one.name },
      h('h2', null, title(one)),
      one.before && one.after && String(one.before.Flags) !== String(one.after.Flags)
        && h('p', null, `Flags ${one.before.Flags} → ${one.after.Flags}`),
      (one.lines ||= lines_between(one.before, one.after)).length > 0
        && line_list(one.name, one.lines))),
    list.length > SHOWN_MAX && [h('p', null, `And ${count(list.length - SHOWN_MAX, 'more key')}`,
      list.length > NAMED_MAX && `, of which these are the first ${NAMED_MAX - SHOWN_MAX}`, ':'),
      h('ul', { class: 'preview', tabindex: '0', 'aria-label': 'More keys' },
        list.slice(SHOWN_MAX, NAMED_MAX).map(one => h('li', { key: one.name }, title(one))))]];
}
