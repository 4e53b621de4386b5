// The routes below /v1/internal/, in the format of table.cpp.

#include "http/routes/acl_row.hpp"
#include "http/routes/routes.hpp"

#include <array>

namespace praetor::http::routes {
namespace {

constexpr auto internal_table = std::to_array<route>({
    acl_row("/v1/internal/acl/authorize", acl_authorize, "POST",
            "Check whether the token has specific permissions", "array"),
    acl_row("/v1/internal/acl/rules", acl_own_rules, "GET",
            "Read the merged ACL rules of the token", "text"),
    {"/v1/internal/connect/sign-intermediate",
     connect_sign_intermediate,
     {{"PUT", "Sign the intermediate CA certificate of a secondary datacenter",
       "text", "dc", "bytes"}}},
    {"/v1/internal/federation-state/",
     internal_federation_state,
     {{"GET", "Read a federation state", "object", "+read", "", "404"}},
     "datacenter"},
    {"/v1/internal/federation-states",
     internal_federation_states,
     {{"GET", "List federation states", "array", "+read"}}},
    {"/v1/internal/federation-states/mesh-gateways",
     internal_mesh_gateways,
     {{"GET", "List mesh gateways by datacenter", "object", "+read"}}},
    {"/v1/internal/imported-upstreams",
     internal_imported_upstreams,
     {{"GET", "List the mesh services of peers", "array", "+read"}}},
    {"/v1/internal/intention-upstreams/",
     internal_intention_upstreams,
     {{"GET", "List the upstreams that intentions allow", "array", "+read"}},
     "service"},
    {"/v1/internal/mesh-peers/",
     internal_mesh_peers,
     {{"GET", "Read the peers of a service's proxies", "object",
       "+read,gateway"}},
     "service"},
    {"/v1/internal/order/",
     internal_order,
     {{"PUT", "Fetch a node operation or report its result (used by agents)",
       "text", "status", "bytes", "404"}},
     "id"},
    {"/v1/internal/service-virtual-ip",
     internal_service_virtual_ip,
     {{"PUT", "Set a service's manual virtual IPs", "object", "dc", "object"}}},
    {"/v1/internal/ui/catalog-overview",
     internal_ui_overview,
     {{"GET", "Count nodes, services and checks", "object", "+read"}}},
    {"/v1/internal/ui/gateway-services-nodes/",
     internal_ui_gateway_services,
     {{"GET", "List the services of a gateway for the web UI", "array",
       "+read"}},
     "gateway"},
    {"/v1/internal/ui/node/",
     internal_ui_node,
     {{"GET", "Read a node for the web UI", "object?", "+read,peer"}},
     "node"},
    {"/v1/internal/ui/nodes",
     internal_ui_nodes,
     {{"GET", "List nodes for the web UI", "array,object",
       "+read,filter,peer,paged,limit,offset,search,sort,health,near"}}},
    {"/v1/internal/ui/services",
     internal_ui_services,
     {{"GET", "List services for the web UI", "array,object",
       "+read,filter,instance-health,peer,paged,limit,offset,search,sort,"
       "health,tag"}}},
});

} // namespace

std::span<const route> internal_routes() {
  return internal_table;
}

} // namespace praetor::http::routes
