#pragma once

// The route table consists of the rows of all API areas. AREA.cpp defines
// `AREA_routes` after its handlers.

#include "http/routes/router.hpp"

#include <array>

namespace praetor::http::routes {

using route_rows = std::span<const route>;

extern const route_rows acl_routes, acl_access_routes, acl_oidc_routes,
    acl_templates_routes, agent_routes, catalog_routes, changes_routes,
    clients_routes, cluster_routes, config_routes, coordinate_routes,
    debug_routes, event_routes, grpc_routes, health_routes, intentions_routes,
    internal_routes, kv_routes, kv_restore_routes, mesh_routes,
    mesh_peers_routes, migration_routes, openapi_routes, operator_routes,
    orders_routes, peering_routes, query_routes, session_routes,
    snapshot_routes, status_routes, txn_routes, virtual_ips_routes;

/// The web UI. Its path is configured, so it is not in the table.
extern const route web_view_route;

/// The usual policies. A row adds its exceptions with `route_policy::with`.
namespace preset {

inline constexpr route_policy standard(scoping::namespaced);
inline constexpr route_policy strict(scoping::strict);
inline constexpr route_policy node_data(scoping::partitioned);
inline constexpr route_policy global_data(scoping::global);
inline constexpr route_policy unscoped(scoping::unchecked);

inline constexpr auto agent_api = global_data.with(trait::unlimited);
/// The services and checks of the local agent.
inline constexpr auto registration =
    strict.with(path_name::record, trait::unlimited);
inline constexpr auto operator_api = agent_api.with(body_class::operator_write);
inline constexpr auto local_acl_api =
    standard.with(body_class::acl_write, trait::acl_records, trait::needs_acls);
inline constexpr auto acl_api = local_acl_api.with(trait::acl_home);
inline constexpr auto restore =
    global_data.with(body_class::archive, trait::snapshot);

inline constexpr auto catalog =
    strict.with(path_name::record, trait::shared, trait::max_stale);
inline constexpr auto discovery = catalog.with(trait::peer);
inline constexpr auto cached_discovery = discovery.with(cache_rule::subscribed);

} // namespace preset
} // namespace praetor::http::routes
