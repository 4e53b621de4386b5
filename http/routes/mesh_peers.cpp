// The routes below /v1/internal/ by which proxies learn of cluster peers.

#include "http/routes/reads.hpp"

namespace praetor::http::routes {
namespace {

action internal_mesh_peers(const call& c) {
  auto routed =
      read(c, model::query_kind::mesh_peers, {.tells_consistency = false});
  if (auto* wanted = std::get_if<read_action>(&routed)) {
    wanted->query.responder.set({.datacenter = c.node.datacenter});
    wanted->query.for_gateway = c.from.has_query("gateway");
  }
  return routed;
}

action internal_imported_upstreams(const call& c) {
  return read(c, model::query_kind::imported_upstreams,
              {.tells_consistency = false});
}

constexpr auto mesh_peers_rows = std::to_array({
    route("/v1/internal/imported-upstreams", internal_imported_upstreams,
          preset::standard,
          {{"GET", "List the mesh services of peers", "array", "+read"}}),
    route("/v1/internal/mesh-peers/{service}", internal_mesh_peers,
          preset::standard.with(path_name::record),
          {{"GET", "Read the peers of a service's proxies", "object",
            "+read,gateway"}}),
});

} // namespace

const route_rows mesh_peers_routes = mesh_peers_rows;

} // namespace praetor::http::routes
