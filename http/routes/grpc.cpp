// /v1/internal/grpc/: the requests that http/grpc/calls.hpp makes of gRPC
// calls. Each method has a route, by which the audit log and the metrics name
// it.

#include "http/pki/leaf_csr.hpp"
#include "http/routes/routes.hpp"

namespace praetor::http::routes {
namespace {

using grpc_read_kind = agent::grpc_read::kind;

action grpc_without_mesh() {
  return refuse(412, "Connect must be enabled in order to use this endpoint");
}

action grpc_authenticate(const call& c) {
  return ask_server(c, agent::grpc_read{grpc_read_kind::authenticated});
}

action grpc_watch_roots(const call& c) {
  return c.node.connect ? grpc_authenticate(c) : grpc_without_mesh();
}

action grpc_dns(const call& c) {
  return ask_server(c, agent::grpc_read{grpc_read_kind::any_token});
}

action grpc_bootstrap_params(const call& c) {
  agent::grpc_read query{grpc_read_kind::bootstrap_params};
  query.node = c.from.query_value("node");
  query.node_id = c.from.query_value("node-id");
  query.proxy_id = c.from.query_value("proxy-id");
  if (query.node.empty() && query.node_id.empty())
    return bad_request("a node name or a node ID is required");
  return ask_server(c, std::move(query));
}

action grpc_sign(const call& c) {
  if (!c.node.connect)
    return grpc_without_mesh();
  auto csr = read_leaf_csr(c.from.body);
  if (!csr)
    return bad_request(csr.failure().text);
  return ask_server(c, agent::sign_csr{csr->pem, csr->uri, csr->service});
}

constexpr auto grpc_rows = std::to_array({
    route("/v1/internal/grpc/bootstrap-params", grpc_bootstrap_params,
          preset::standard,
          {{"GET", "Read a proxy's bootstrap parameters, encoded as protobuf",
            "bytes", "dc,node,node-id,proxy-id", "", "404"}}),
    route("/v1/internal/grpc/dns", grpc_dns, preset::standard,
          {{"GET", "Authorize a DNS query over gRPC", "nothing", "dc"}}),
    route("/v1/internal/grpc/features", grpc_authenticate, preset::standard,
          {{"GET", "Authorize a gRPC query for the dataplane features",
            "nothing", "dc"}}),
    route("/v1/internal/grpc/sign", grpc_sign,
          preset::standard.with(body_class::credentials),
          {{"PUT", "Sign the CSR of a service or a mesh gateway", "text", "dc",
            "bytes"}}),
    route("/v1/internal/grpc/watch-roots", grpc_watch_roots, preset::standard,
          {{"GET", "Authorize a gRPC watch of the CA roots", "nothing", "dc"}}),
    route("/v1/internal/grpc/watch-servers", grpc_authenticate,
          preset::standard,
          {{"GET", "Authorize a gRPC watch of the servers", "nothing", "dc"}}),
});

} // namespace

const route_rows grpc_routes = grpc_rows;

} // namespace praetor::http::routes
