// Reads the grouped failures, and the first few services and nodes in maintenance or without a
// passing instance.

import { get } from './api.js';
import { follow } from './live.js';
import { service_list } from './services.js';

const read_page = (path, health, limit, signal) => get(path, { paged: '', health, limit }, signal);

const PAGE_ROWS_MAX = 1000; // the API's limit

// Clients that ask for passing instances get none of these services.
async function read_warnings(limit, signal) {
  const { Items } = await read_page(service_list.path, 'warning', PAGE_ROWS_MAX, signal);
  const rows = Items.filter(row => !row.Passing);
  return { Items: rows.slice(0, limit), Matches: rows.length };
}

// Keeps them in `view.data`, and the counts of all services in its `services`.
// The index of the service list also changes with nodes and their checks.
export const follow_failures = (view, limit) => follow(view,
  service_list.path, { ...service_list.query(), paged: '', limit: 0 },
  async (services, signal) => {
    view.data = { services, report: await get('/v1/internal/ui/failures', {}, signal),
      drained: services.Counts.drained
        && await read_page(service_list.path, 'drained', limit, signal),
      warning: services.Counts.warning && await read_warnings(limit, signal),
      maintenance: await read_page('/v1/internal/ui/nodes', 'maintenance', limit, signal) };
  });
