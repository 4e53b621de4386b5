// Reads the grouped failures, and the first few services and nodes in maintenance.

import { get } from './api.js';
import { service_list } from './services.js';

const read_page = (path, health, limit, signal) => get(path, { paged: '', health, limit }, signal);

// Keeps them in `view.data`, and the counts of all services in its `services`.
// The index of the service list also changes with nodes and their checks.
export const follow_failures = (view, limit) => view.follow(
  service_list.path, { ...service_list.query(), paged: '', limit: 0 },
  async (services, _, signal) => {
    view.data = { services, report: await get('/v1/internal/ui/failures', {}, signal),
      drained: services.Counts.drained
        && await read_page(service_list.path, 'drained', limit, signal),
      maintenance: await read_page('/v1/internal/ui/nodes', 'maintenance', limit, signal) };
  });
