#include "http/xds/stats.hpp"

#include "http/json/base64.hpp"
#include "http/xds/envoy/extensions.hpp"
#include "http/xds/envoy/listener.hpp"
#include "http/xds/parts.hpp"

#include <openssl/evp.h>
#include <openssl/sha.h>

#include <filesystem>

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
  // Consul Dataplane computes this name for its own bootstrap.
  const auto qualified_id = "default_" + id;
  std::string digest(SHA_DIGEST_LENGTH, '\0');
  if (!directory.starts_with('/') ||
      EVP_Digest(qualified_id.data(), qualified_id.size(),
                 reinterpret_cast<unsigned char*>(digest.data()), nullptr,
                 EVP_sha1(), nullptr) != 1)
    return {};
  return std::filesystem::path(directory).lexically_normal() /
         (encode_base64url(digest) + ".sock");
}

} // namespace praetor::http::xds
