// Sessions, locks, prepared queries and events: one tab each.

import { h } from './view.js';
import { is_missing, is_unavailable } from './api.js';
import { events_tab } from './events.js';
import { follow } from './live.js';
import { follow_locks, locks_tab } from './locks.js';
import { heading, not_yet, notice, tabs, url } from './parts.js';
import { queries_tab } from './queries.js';
import { session_table } from './sessions.js';

const with_data = draw => view => not_yet(view) || draw(view);

const pages = {
  sessions: { title: 'Sessions', path: '/v1/session/list',
              draw: with_data(view => session_table(view, view.data)) },
  locks: { title: 'Locks', path: '/v1/session/list', draw: with_data(locks_tab),
    open: follow_locks },
  queries: { title: 'Prepared queries', path: '/v1/query', draw: with_data(queries_tab) },
  events: { title: 'Events', path: '/v1/event/list', draw: events_tab },
};
const tab_of = view => pages[view.name] || pages.sessions;

function open(view) {
  follow(view, tab_of(view).path, {}, list => { view.data = list || []; });
  tab_of(view).open?.(view);
}

const menu = here => tabs('Coordination', Object.entries(pages).map(([name, one]) =>
  [url('coordination', name), one.title, one === here]));

function draw(view) {
  const tab = tab_of(view);
  const missing = view.error && (is_unavailable(view.error) || is_missing(view.error));
  return [
    heading(view, 'Coordination'),
    menu(tab),
    h('h2', { class: 'unseen-text' }, tab.title),
    (missing && notice('quiet', 'Not available', 'This agent does not support this feature.'))
      || tab.draw(view)];
}

export const coordination = { title: view => tab_of(view).title, open, draw };
