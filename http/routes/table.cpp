#include "http/routes/table.hpp"

#include <algorithm>

namespace praetor::http {
namespace {

struct indexed_route {
  std::string_view pattern;
  const route* row;
  /// The longest other pattern that matches this one, or null.
  const indexed_route* parent;
};

// `candidate` is the last pattern that does not sort after the path. Every
// other pattern that matches the path is a prefix of it.
const indexed_route* longest_match(const indexed_route* candidate,
                                   std::string_view path) {
  while (candidate && !(candidate->pattern.ends_with('/')
                            ? path.starts_with(candidate->pattern)
                            : path == candidate->pattern))
    candidate = candidate->parent;
  return candidate;
}

std::vector<indexed_route> make_route_index() {
  auto rows = all_routes();
  std::vector<indexed_route> index;
  index.reserve(rows.size()); // the entries point to each other
  const indexed_route* previous = nullptr;
  for (const auto* row : rows) {
    index.push_back({row->pattern, row, longest_match(previous, row->pattern)});
    previous = &index.back();
  }
  return index;
}

const route_policy& policy_at(const route& row, std::string_view path) {
  if (row.policy.has(trait::checks_method))
    for (const auto& operation : row.operations)
      if (operation.policy && path.ends_with(operation.below))
        return *operation.policy;
  return row.policy;
}

} // namespace

const route_policy unrouted_policy = routes::preset::unscoped;

std::vector<const route*> all_routes() {
  using namespace routes;
  std::vector<const route*> rows;
  for (auto area : {acl_routes,           acl_access_routes, acl_oidc_routes,
                    acl_templates_routes, agent_routes,      catalog_routes,
                    changes_routes,       clients_routes,    cluster_routes,
                    config_routes,        coordinate_routes, debug_routes,
                    event_routes,         grpc_routes,       health_routes,
                    intentions_routes,    internal_routes,   kv_routes,
                    kv_restore_routes,    mesh_routes,       mesh_peers_routes,
                    migration_routes,     openapi_routes,    operator_routes,
                    orders_routes,        peering_routes,    query_routes,
                    session_routes,       snapshot_routes,   status_routes,
                    txn_routes,           virtual_ips_routes})
    for (const auto& row : area)
      rows.push_back(&row);
  std::ranges::sort(rows, {}, &route::pattern);
  return rows;
}

found_route find_route(std::string_view path) {
  static const auto index = make_route_index();
  auto next =
      std::ranges::upper_bound(index, path, {}, &indexed_route::pattern);
  found_route match;
  if (const auto* found =
          longest_match(next == index.begin() ? nullptr : &next[-1], path)) {
    match = {found->row, &policy_at(*found->row, path)};
    if (found->pattern.size() == path.size())
      return match;
  }
  for (; next != index.end() && next->pattern.starts_with(path); ++next)
    if (next->pattern.substr(path.size()) == "/")
      match.lacks_slash = true;
  return match;
}

} // namespace praetor::http
