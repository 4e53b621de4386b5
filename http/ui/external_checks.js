// Which agents run the checks of an external node, or why none does.

import { h } from './view.js';
import { get } from './api.js';
import { poll_part } from './live.js';
import { link_to, quiet, shown } from './parts.js';
import { table } from './table.js';

const POLL_MS = 3_000;

const is_external = node => node?.Meta?.['external-node'] === 'true';

export function follow_external_checks(view) {
  if (!is_external(view.data) || view.refresh_external) return;
  view.refresh_external = poll_part(view, 'external', POLL_MS, signal =>
    get('/v1/operator/external-checks', { node: view.data?.Node ?? view.name }, signal));
}

const COLUMNS = [
  { title: 'Check', class: 'name', cell: check => shown(check.CheckID) },
  { title: 'Run by', cell: check => (check.Checkers.length
    ? check.Checkers.map((name, i) => [i ? ', ' : '', link_to('nodes', name)]) : 'no agent') },
];

function details(view) {
  const { error, is: { Checks, Truncated, FilteredByACLs } = {} } = view.external;
  if (error) return quiet(error.status === 403
    ? 'Listing the agents that run them requires operator:read.'
    : ['Failed to list the agents that run them: ', shown(error.message)]);
  return [
    Checks.filter(check => check.Problem).map(check =>
      h('p', null, h('strong', null, shown(check.CheckID)), ': ', shown(check.Problem))),
    Checks.length > 0
      && table(view, 'external', 'External checks', COLUMNS, Checks, check => check.CheckID),
    Truncated || FilteredByACLs ? quiet('Some checks are not shown.')
      : !Checks.length && quiet('No check of this node has a Definition.')];
}

export const external_checks = view => is_external(view.data) && view.external
  && [h('h2', null, 'External checks'), details(view)];
