// The configuration of a gRPC client that has no proxy.

#include "http/xds/chain_details.hpp"
#include "http/xds/configure.hpp"
#include "http/xds/envoy/listener.hpp"
#include "http/xds/envoy/route.hpp"
#include "http/xds/grpc_clusters.hpp"
#include "http/xds/parts.hpp"
#include "http/xds/routes.hpp"
#include "http/xds/zones.hpp"

namespace praetor::http::xds {

using protobuf::message;

namespace {

// The client has no port of its own, but a listener for each name all the same.
message listener_for(const std::string& name, const message& routes) {
  message manager;
  manager.string(envoy::http_connection_manager::stat_prefix, name)
      .embed(envoy::http_connection_manager::route_config,
             virtual_host(name, {"*"}, routes)
                 .string(envoy::route_configuration::name, name))
      .embed(envoy::http_connection_manager::http_filters,
             filter("envoy.filters.http.router",
                    "filters.http.router.v3.Router", message()));
  auto api = message().any(envoy::api_listener::api_listener,
                           type_name("filters.network.http_connection_manager."
                                     "v3.HttpConnectionManager"),
                           manager);
  return message()
      .string(envoy::listener::name, name)
      .embed(envoy::listener::api_listener, api);
}

} // namespace

configuration configure_client(mesh& all, const std::set<std::string>& called) {
  configuration out;
  auto add = [&](kind what, const std::string& name, const message& made) {
    out.resources[static_cast<std::size_t>(what)][name] = make_resource(made);
  };
  std::size_t tried = 0;
  for (auto& name : called) {
    if (out.proof.empty() && ++tried > unproven_services_max)
      break;
    auto* by = all.chain_of(name);
    if (!by)
      continue;
    if (out.proof.empty())
      out.proof = chain_question(name);
    auto routed = *by;
    for (auto* end : by->resolvers()) {
      if (!all.budget.has_room(name))
        continue;
      auto& first = by->targets.at(end->target);
      std::vector<const instances*> places = {&all.instances_of(first)};
      for (auto& id : end->failover)
        if (all.budget.spend(name, cluster_bytes(*places.back())))
          places.push_back(&all.instances_of(by->targets.at(id)));
      all.budget.spend(name, cluster_bytes(*places.back()));
      routed.targets.at(end->target).name =
          add_grpc_cluster(out.resources, first.name,
                           zone_priorities(places, all.site.location).lists(),
                           or_empty(resolver_of(all, first).load_balancer));
      const bool is_aggregate =
          routed.targets.at(end->target).name != first.name;
      if (!is_aggregate && end->failover.empty() && first.peer.empty() &&
          first.datacenter == all.site.datacenter)
        out.sources[first.name] = {all.mark_endpoints_only(first, true),
                                   first.how.only_passing, all.site.location,
                                   true};
    }
    add(kind::listener, name,
        listener_for(name, upstream_routes(all, routed, by->protocol)));
  }
  out.fault = all.budget.fault();
  return out;
}

} // namespace praetor::http::xds
