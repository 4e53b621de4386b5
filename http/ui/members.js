// The members of the gossip pool.

import { own_node } from './api.js';
import { round_trip } from './coordinates.js';
import { by, duration } from './format.js';
import { link_to, shown, status } from './parts.js';
import { short_table } from './table.js';

// The API's numbers for the states.
const STATES = ['none', 'alive', 'leaving', 'left', 'failed'];
const SIGNS = { alive: 'passing', leaving: 'warning', failed: 'critical',
                unreachable: 'critical' };

export const member_state = one => STATES[one.Status] || `state ${one.Status}`;
export const state_sign = state => status(SIGNS[state], state);
const role = one => one.Tags.role === 'consul' ? 'server' : 'client';

function columns(places) {
  const here = places?.get(own_node());
  const far = one => round_trip(here, places?.get(one.Name));
  return [
    { title: 'Member', class: 'name', sort: one => one.Name,
      cell: one => link_to('nodes', one.Name) },
    { title: 'State', sort: one => one.state, cell: one => state_sign(one.state) },
    { title: 'Role', sort: role, cell: role },
    { title: 'Round trip', class: 'number', sort: one => far(one) ?? Infinity,
      cell: one => far(one) == null ? '–' : duration(far(one)) },
    { title: 'Address', class: 'second address', cell: one => shown(`${one.Addr}:${one.Port}`) },
    { title: 'API', class: 'second', cell: one => shown((one.Tags.build || '').split(':')[0]) },
    { title: 'Release', class: 'second', cell: one => shown(one.Tags.praetor || '–') },
  ];
}

// Members that need attention come first, and then the servers. Each has its `state` as a text.
export const members_table = (view, members, places) =>
  short_table(view, 'members', 'Members', columns(places),
    [...members].sort(by(member => Number(role(member) === 'client')))
      .sort(by(member => ['alive', 'left'].indexOf(member.state))), one => one.Name);
