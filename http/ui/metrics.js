// The agent's metrics: first how busy its loops and its main actors are, then
// all others.

import { h } from './view.js';
import { number, size } from './format.js';
import { quiet, shown } from './parts.js';
import { short_table } from './table.js';

const BUSY = /\b(?:loop\.(\d+)\.cpu_ms|actor\.(\w+)\.busy_ms)$/;
const MAILBOX = /\bactor\.(\w+)\.mailbox$/;

const all_of = metrics => [...metrics.Gauges, ...metrics.Counters, ...metrics.Samples];

const name_of = one => one.Name
  + Object.entries(one.Labels || {}).map(([name, value]) => ` ${name}=${value}`).join('');

function value_of({ Name, Value, Count, Mean, Max }) {
  if (Value === undefined)
    return `${number(Count)} samples, mean ${Mean.toFixed(3)}, max ${Max.toFixed(3)}`;
  return Name.endsWith('_bytes') ? size(Value) : number(Value);
}

const columns = [
  { title: 'Metric', sort: name_of, cell: one => shown(name_of(one)) },
  { title: 'Value', cell: value_of },
];

const who = ([, loop, actor]) => loop === undefined ? actor : `loop ${loop}`;

// Milliseconds of work, by loop and by actor.
const spent = metrics => new Map(all_of(metrics).filter(one => BUSY.test(one.Name))
  .map(one => [who(one.Name.match(BUSY)), one.Value]));

const depths = metrics => new Map(all_of(metrics).filter(one => MAILBOX.test(one.Name))
  .map(one => [one.Name.match(MAILBOX)[1], one.Value]));

// The share of the time between two answers that each loop and each actor
// worked, and the messages that wait for the actors now.
export function busy_shares(before, now) {
  if (!before?.is || !now.is) return [];
  const then = spent(before.is);
  const waiting = depths(now.is);
  return [...spent(now.is)].filter(([name]) => then.has(name)).map(([name, ms]) => ({
    name, waiting: waiting.get(name),
    share: Math.min(1, Math.max(0, (ms - then.get(name)) / (now.at - before.at))),
  })).sort((a, b) => b.share - a.share || (a.name < b.name ? -1 : 1));
}

const has_loops = ({ is }) => Boolean(is) && spent(is).size > 0;

const busy_columns = [
  { title: 'Event loop or actor', class: 'name', sort: one => one.name,
    cell: one => shown(one.name) },
  { title: 'Busy', sort: one => -one.share, cell: one => [`${(100 * one.share).toFixed(1)} % `,
    h('span', { class: 'share', 'aria-hidden': 'true',
                style: { width: `${Math.round(80 * one.share)}%` } })] },
  { title: 'Queued messages', sort: one => -(one.waiting ?? -1),
    cell: one => one.waiting === undefined ? '' : number(one.waiting) },
];

export function metrics_section(view, metrics, busy) {
  const others = (metrics.is ? all_of(metrics.is) : [])
    .filter(one => !BUSY.test(one.Name) && !MAILBOX.test(one.Name));
  return h('section', { key: 'metrics' },
    h('h2', null, 'Event loops and actors of this agent'),
    busy?.length ? short_table(view, 'busy', 'Utilization', busy_columns, busy, one => one.name)
      : quiet(has_loops(metrics) ? 'Measuring' : 'This agent reports no utilization metrics.'),
    h('h2', null, 'Metrics of this agent'),
    metrics.text ? quiet(metrics.text)
      : short_table(view, 'metrics', 'Metrics', columns, others, name_of));
}
