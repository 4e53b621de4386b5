#pragma once

// The `mesh` config entry: settings for all proxies.

#include "protocol/model/mesh/entries/common.hpp"

namespace praetor::model {

struct mesh_transparent_proxy {
  bool mesh_destinations_only = false;
  bool operator==(const mesh_transparent_proxy&) const = default;
};

struct mesh_directional_tls {
  std::string min_version;
  std::string max_version;
  std::vector<std::string> cipher_suites;
  std::vector<std::string> ecdh_curves;
  bool operator==(const mesh_directional_tls&) const = default;
};

struct mesh_tls {
  std::optional<mesh_directional_tls> incoming;
  std::optional<mesh_directional_tls> outgoing;
  bool operator==(const mesh_tls&) const = default;
};

struct request_normalization {
  bool insecure_disable_path_normalization = false;
  bool merge_slashes = false;
  std::string path_with_escaped_slashes_action;
  std::string headers_with_underscores_action;
  bool operator==(const request_normalization&) const = default;
};

struct mesh_directional_http {
  std::optional<request_normalization> normalization;
  bool operator==(const mesh_directional_http&) const = default;
};

struct mesh_http {
  bool sanitize_x_forwarded_client_cert = false;
  std::optional<mesh_directional_http> incoming;
  bool operator==(const mesh_http&) const = default;
};

struct mesh_peering {
  bool peer_through_mesh_gateways = false;
  bool operator==(const mesh_peering&) const = default;
};

struct mesh_config {
  mesh_transparent_proxy transparent_proxy;
  bool allow_enabling_permissive_mutual_tls = false;
  bool validate_clusters = false;
  std::optional<mesh_tls> tls;
  std::optional<mesh_http> http;
  std::optional<mesh_peering> peering;
  bool operator==(const mesh_config&) const = default;
};

} // namespace praetor::model
