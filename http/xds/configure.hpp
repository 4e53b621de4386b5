#pragma once

// Plans the configuration of one client of xDS from what is known so far.

#include "http/xds/mesh.hpp"
#include "http/xds/requests.hpp"

namespace praetor::http::xds {

/// Services that one gRPC client may call, each at the cost of several blocking
/// queries.
inline constexpr std::size_t called_services_max = 1000;
/// Of those, so many are looked up until its token has proven to permit one.
inline constexpr std::size_t unproven_services_max = 16;

/// The health query whose result is exactly the endpoints of a cluster.
struct endpoint_source {
  std::string query;
  bool only_passing = false;
  model::locality caller = {};
  bool is_proxyless = false;
  bool operator==(const endpoint_source&) const = default;
};
using endpoint_sources = std::map<std::string, endpoint_source>; // by cluster

/// The memory of a plan.
inline std::size_t planned_bytes(const resource_set& planned,
                                 const endpoint_sources& sources) {
  return index_bytes(planned) + message_bytes(planned) +
         (sources.size() * 2 * map_entry_bytes);
}

struct configuration {
  resource_set resources;
  /// The first setting that could not be used, and why; a security setting
  /// comes before others. The rest holds: a wrong setting must not keep
  /// intentions and certificates from a proxy.
  std::string fault;
  /// A question that the API answers as long as the client's token permits
  /// this configuration; empty if it has nothing that needs a permission.
  std::string proof;
  /// The clusters that endpoint_update.hpp can update.
  endpoint_sources sources = {};
  /// The names and ports of a sidecar's listeners on its registered address.
  std::vector<std::pair<std::string, int>> own_listeners = {};
  /// Whether anything else depends on a sidecar's ID, address or node.
  bool is_instance_specific = false;
};

/// For a sidecar or a gateway, which need not be registered with an agent.
/// `errc::unavailable`: something vital is not known yet.
result<configuration> configure_proxy(mesh& all,
                                      const proxy_registration& proxy);
/// For the proxy that has this ID at the local agent.
result<configuration> configure_proxy(mesh& all, const std::string& id);

/// For a gRPC client without a proxy, which calls services by names such as
/// "xds:///web". It is led to healthy instances, as discovery chains say, and
/// talks to them without the mesh's certificates.
configuration configure_client(mesh& all, const std::set<std::string>& called);

} // namespace praetor::http::xds
