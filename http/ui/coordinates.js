// Network coordinates (Vivaldi): round-trip times between any two nodes.

import { h } from './view.js';
import { get, is_missing, is_unavailable } from './api.js';
import { duration } from './format.js';
import { quiet, shown } from './parts.js';

// The estimated round trip in seconds, computed as an agent does.
export function round_trip(a, b) {
  if (!a || !b || a.Vec.length !== b.Vec.length) return null;
  const away = Math.hypot(...a.Vec.map((x, i) => x - b.Vec[i])) + a.Height + b.Height;
  const adjusted = away + a.Adjustment + b.Adjustment;
  return adjusted > 0 ? adjusted : away;
}

export const COORDINATES_MS = 10_000; // agents update them no more often

// Coordinates by node; null if the agent keeps none.
export async function coordinates(signal) {
  try {
    const list = await get('/v1/coordinate/nodes', {}, signal);
    return new Map((list || []).map(one => [one.Node, one.Coord]));
  } catch (error) {
    const is_disabled = error.status === 401; // disable_coordinates
    if (is_disabled || is_unavailable(error) || is_missing(error)) return null;
    throw error;
  }
}

const MATRIX_MAX = 16; // nodes in the table

// Round trips between all nodes; the longer, the darker.
export function matrix(places) {
  if (!places) return quiet('Network coordinates are not available from this agent.');
  const names = [...places.keys()].sort().slice(0, MATRIX_MAX);
  if (names.length < 2) return quiet(
    'Round-trip times require at least two nodes with network coordinates.');
  const between = (a, b) => a === b ? null : round_trip(places.get(a), places.get(b));
  const longest = Math.max(...names.flatMap(a => names.map(b => between(a, b) || 0))) || 1;
  const cell = (a, b) => {
    const seconds = between(a, b);
    return h('td', { key: b, style: { '--share': String((seconds || 0) / longest) } },
      seconds == null ? '' : duration(seconds));
  };
  return h('div',
    { class: 'wide', tabindex: '0', role: 'region', 'aria-label': 'Round-trip times' },
    h('table', { class: 'matrix' },
      h('caption', { class: 'unseen-text' }, 'Round-trip times between nodes'),
      h('thead', null, h('tr', null, h('td', null),
        names.map(name => h('th', { key: name, scope: 'col' }, shown(name))))),
      h('tbody', null, names.map(a => h('tr', { key: a },
        h('th', { scope: 'row' }, shown(a)), names.map(b => cell(a, b)))))));
}
