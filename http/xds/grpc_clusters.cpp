#include "http/xds/grpc_clusters.hpp"

#include "http/xds/envoy/aggregate.hpp"
#include "http/xds/envoy/cluster.hpp"
#include "http/xds/parts.hpp"
#include "protocol/base/ip_address.hpp"

#include <algorithm>

namespace praetor::http::xds {

using protobuf::message;

namespace {

// Round robin and ring hash are the policies that every gRPC library has.
message grpc_balancing(const model::load_balancer_config& balancer) {
  return balancer.is_hash_based()
             ? ring_hash_fields(or_empty(balancer.ring_hash))
             : message();
}

struct grpc_target {
  instances with_ip;
  instances with_host_name;
};

// The healthy instances, with each address and port in its first target only.
std::vector<grpc_target>
usable_grpc_targets(const std::vector<const instances*>& targets) {
  std::vector<grpc_target> usable;
  std::set<std::pair<std::string, int>> seen;
  for (const auto* endpoints : targets) {
    auto& target = usable.emplace_back();
    for (auto endpoint : *endpoints) {
      auto ip = parse_ip_address(endpoint.address);
      if (ip)
        endpoint.address = format_address(ip->unmapped());
      if (serves_grpc(endpoint) &&
          seen.emplace(endpoint.address, endpoint.port).second)
        (ip ? target.with_ip : target.with_host_name).push_back(endpoint);
    }
  }
  return usable;
}

struct grpc_cluster_writer {
  resource_set& resources;
  message balancing;

  void add(const std::string& name, const message& discovery) const {
    resources[static_cast<std::size_t>(kind::cluster)][name] =
        make_resource(message()
                          .string(envoy::cluster::name, name)
                          .merge(discovery)
                          .merge(balancing));
  }

  void add_eds(const std::string& name,
               const std::vector<const instances*>& priorities) const {
    add(name, message()
                  .varint(envoy::cluster::type, envoy::discovery_type::eds)
                  .embed(envoy::cluster::eds_cluster_config,
                         message().embed(envoy::eds_cluster_config::eds_config,
                                         same_stream())));
    resources[static_cast<std::size_t>(kind::endpoints)][name] =
        make_resource(load_assignment(name, priorities));
  }

  void add_dns(const std::string& name, const instances& host) const {
    add(name,
        message()
            .varint(envoy::cluster::type, envoy::discovery_type::logical_dns)
            .embed(envoy::cluster::load_assignment,
                   load_assignment(name, {&host})));
  }
};

} // namespace

bool serves_grpc(const instance& endpoint) {
  return endpoint.port != 0 && !endpoint.address.empty() &&
         !endpoint.address.starts_with('/') && endpoint.is_healthy &&
         !endpoint.is_unproven;
}

std::string add_grpc_cluster(resource_set& resources, const std::string& name,
                             const std::vector<const instances*>& targets,
                             const model::load_balancer_config& balancer) {
  grpc_cluster_writer writer{resources, grpc_balancing(balancer)};
  auto usable = usable_grpc_targets(targets);
  std::vector<const instances*> priorities;
  bool has_host_names = false;
  for (const auto& target : usable) {
    priorities.push_back(&target.with_ip);
    has_host_names = has_host_names || !target.with_host_name.empty();
  }
  if (!has_host_names) {
    writer.add_eds(name, priorities);
    return name;
  }
  // gRPC resolves one host name per cluster. An aggregate cluster uses the
  // first of its members that is reachable (gRFC A37).
  message members;
  auto add_member = [&](const std::string& prefix) {
    auto member = prefix + "~" + name;
    members.string(envoy::aggregate_cluster::clusters, member);
    return member;
  };
  for (std::size_t i = 0; i < usable.size(); ++i) {
    if (!priorities[i]->empty())
      writer.add_eds(add_member(std::to_string(i)), {priorities[i]});
    for (const auto& host : usable[i].with_host_name)
      writer.add_dns(add_member(host.address + "~" + std::to_string(host.port)),
                     {host});
  }
  // gRPC's C library crashes if an existing cluster becomes an aggregate or
  // ceases to be one, and the Go library may stop working if one loses a
  // member. Each list of members therefore has a name of its own.
  auto aggregate = "aggregate~" + make_resource(members).version + "~" + name;
  writer.add(
      aggregate,
      message().embed(envoy::cluster::cluster_type,
                      message()
                          .string(envoy::custom_cluster_type::name,
                                  "envoy.clusters.aggregate")
                          .any(envoy::custom_cluster_type::typed_config,
                               type_name("clusters.aggregate.v3.ClusterConfig"),
                               members)));
  return aggregate;
}

} // namespace praetor::http::xds
