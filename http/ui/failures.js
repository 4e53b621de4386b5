// Counts the failing services and nodes, and reads the first few of each kind.

import { get } from './api.js';
import { state_of } from './health.js';
import { local_page } from './paging.js';
import { service_list } from './services.js';

const SERVICE_STATES = ['failed', 'drained', 'degraded'];
const NODE_STATES = ['critical', 'maintenance'];
const NODES = '/v1/internal/ui/nodes';

const by_state = async (states, read) => Object.fromEntries(
  await Promise.all(states.map(async state => [state, await read(state)])));

async function from_pages(services, limit, signal) {
  async function read(path, query) {
    const page = await get(path, { ...query, paged: '' }, signal);
    // Throwing repeats the first read, which detects the release.
    if (!page.Items) throw new Error('The request reached a server of an earlier release');
    return page;
  }
  const first_rows = (path, { Counts }) => health =>
    Counts[health] ? read(path, { health, limit }) : { Matches: 0, Items: [] };
  // Servers of earlier releases do not group failures.
  const report = await get('/v1/internal/ui/failures', {}, signal).catch(error => {
    if (error.status !== 404) throw error;
  });
  return { services, report,
    ...await by_state(report ? ['drained'] : SERVICE_STATES,
      first_rows(service_list.path, services)),
    ...await by_state(report ? ['maintenance'] : NODE_STATES,
      first_rows(NODES, await read(NODES, { limit: 0 }))) };
}

// For servers of earlier releases.
async function from_whole_lists(body, limit, signal) {
  const rows = await service_list.rows_of(body, signal);
  const checks = await get('/v1/health/state/critical', {}, signal) || [];
  const pages = await by_state(SERVICE_STATES,
    health => local_page(service_list, rows, { health, limit }));
  for (const row of pages.failed.Items)
    row.Cause = checks.find(check => [row.Name, ...row.Sidecars].includes(check.ServiceName));
  return { services: pages.failed, ...pages, ...await by_state(NODE_STATES, state => {
    const causes = checks.filter(check => !check.ServiceID && state_of([check]) === state);
    return { Matches: causes.length, Items: causes.slice(0, limit).map(Cause => ({ Cause })) };
  }) };
}

// Keeps a page for each state in `view.data`, and the counts of all services in its `services`.
// The index of the service list also changes with nodes and their checks.
export const follow_failures = (view, limit) => view.follow(
  service_list.path, { ...service_list.query(), paged: '', limit: 0 }, async (body, _, signal) => {
    view.data = await (body.Items ? from_pages : from_whole_lists)(body, limit, signal);
  });
