// Compares two texts line by line, and merges two changes of the same text.

import { diffArrays } from 'diff';

// The library's time grows with the square of the changed lines, and Debian 12's version has no
// limit for it. So more than about a thousand of them count as one change.
const CHANGED_LINES_MAX = 1000;

const lines_of = text => text.split('\n');

function parts_of(a, b) {
  const whole = [{ removed: true, value: a }, { added: true, value: b }];
  if (Math.abs(a.length - b.length) > CHANGED_LINES_MAX) return whole;
  let left = CHANGED_LINES_MAX ** 2 / 2 + a.length;
  const comparator = (x, y) => {
    if (--left < 0) throw new RangeError('Too many changed lines');
    return x === y;
  };
  try {
    return diffArrays(a, b, { comparator });
  } catch {
    return whole;
  }
}

// Changes from a to b: { from, to, lines } says that `lines` replace a's lines
// from `from` to before `to`.
function changes(a, b) {
  const shorter = Math.min(a.length, b.length), found = [];
  let at = 0, end = 0;
  while (at < shorter && a[at] === b[at]) at++;
  while (at + end < shorter && a.at(-1 - end) === b.at(-1 - end)) end++;
  const middle = lines => lines.slice(at, lines.length - end);
  for (const { added, removed, value } of parts_of(middle(a), middle(b))) {
    if (!value.length) continue;
    if ((added || removed) && found.at(-1)?.to !== at) found.push({ from: at, to: at, lines: [] });
    if (added) found.at(-1).lines = [...found.at(-1).lines, ...value];
    else at += value.length;
    if (removed) found.at(-1).to = at;
  }
  return found;
}

const CONTEXT = 2; // lines shown around a change

// Returns [{ kind: 'same' | 'out' | 'in' | 'skip', text }].
export function difference(before, after) {
  const a = lines_of(before), found = changes(a, lines_of(after)), shown = [];
  let at = 0;
  const same = (from, to) => {
    for (let i = from; i < to; i++) shown.push({ kind: 'same', text: a[i] });
  };
  const skip = (from, to, first, last) => {
    const head = first ? from : Math.min(from + CONTEXT, to);
    const tail = last ? to : Math.max(to - CONTEXT, head);
    same(from, head);
    if (tail > head) shown.push({ kind: 'skip', text: `unchanged lines: ${tail - head}` });
    same(tail, to);
  };
  found.forEach((one, i) => {
    skip(at, one.from, i === 0, false);
    for (let k = one.from; k < one.to; k++) shown.push({ kind: 'out', text: a[k] });
    for (const text of one.lines) shown.push({ kind: 'in', text });
    at = one.to;
  });
  if (found.length) skip(at, a.length, false, true);
  return shown;
}

// Merges both changes of the base; null if they touch.
export function merge(base, mine, theirs) {
  const lines = lines_of(base);
  const all = [...changes(lines, lines_of(mine)), ...changes(lines, lines_of(theirs))]
    .sort((x, y) => x.from - y.from || x.to - y.to);
  const merged = [];
  let at = 0, before = null;
  for (const one of all) {
    if (before && JSON.stringify(before) === JSON.stringify(one)) continue; // both made this change
    if (before && one.from <= before.to) return null;
    merged.push(...lines.slice(at, one.from), ...one.lines);
    at = one.to;
    before = one;
  }
  return [...merged, ...lines.slice(at)].join('\n');
}
