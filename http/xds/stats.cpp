#include "http/xds/stats.hpp"

#include "http/xds/envoy/extensions.hpp"
#include "http/xds/envoy/listener.hpp"
#include "http/xds/parts.hpp"
#include "http/xds/requests.hpp"

namespace praetor::http::xds {

using protobuf::message;

std::string upstream_stat_prefix(const std::string& service,
                                 const std::string& datacenter) {
  return "upstream." + service + ".default.default." + datacenter;
}

message grpc_filters(std::string_view protocol) {
  if (protocol != "grpc")
    return {};
  return message()
      .embed(envoy::http_connection_manager::http_filters,
             filter("envoy.filters.http.grpc_stats",
                    "filters.http.grpc_stats.v3.FilterConfig",
                    message().wrapper(envoy::grpc_stats::stats_for_all_methods,
                                      1)))
      .embed(envoy::http_connection_manager::http_filters,
             filter("envoy.filters.http.grpc_http1_bridge",
                    "filters.http.grpc_http1_bridge.v3.Config", message()));
}

std::string telemetry_socket(const settings& proxy, const std::string& id) {
  auto directory = proxy.text("envoy_telemetry_collector_bind_socket_dir");
  // The ID itself may be too long for the path of a socket.
  return directory.starts_with('/')
             ? directory + "/" + short_digest(id) + ".sock"
             : "";
}

} // namespace praetor::http::xds
