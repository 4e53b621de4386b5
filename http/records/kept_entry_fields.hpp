#pragma once

// The fields of configuration entries that only gateways and proxies act on, in
// the names and the order of Consul. They exist while such an entry is read;
// it is kept as JSON.

#include "protocol/model/mesh/config_fields.hpp"

namespace praetor::http::kept {

using model::blank;
using model::archive::is_a;

template <class T>
using maybe = std::optional<T>;
using texts = std::vector<std::string>;

// -- parts that several kinds have -------------------------------------------

struct reference {
  std::string kind;
  std::string name;
  std::string section;
  friend auto operator<=>(const reference&, const reference&) = default;
};
template <class V, is_a<reference> T>
void describe(V& v, T& x) {
  auto& [kind, name, section] = x;
  v.field("Kind", kind, blank::shown);
  v.field("Name", name, blank::shown);
  v.field("SectionName", section, blank::shown);
}

/// What Consul's gateway controller tells about an entry. Nobody does here, and
/// what clients send back of it is dropped.
struct entry_status {
  maybe<std::vector<model::free_object>> conditions;
};
template <class V, is_a<entry_status> T>
void describe(V& v, T& x) {
  auto& [conditions] = x;
  v.field("Conditions", conditions, blank::shown);
}

struct token_claim {
  texts path;
  std::string value;
};
template <class V, is_a<token_claim> T>
void describe(V& v, T& x) {
  auto& [path, value] = x;
  v.field("Path", path, blank::left_out);
  v.field("Value", value, blank::left_out);
}

struct token_provider {
  std::string name;
  std::vector<token_claim> claims;
};
template <class V, is_a<token_provider> T>
void describe(V& v, T& x) {
  auto& [name, claims] = x;
  v.field("Name", name, blank::left_out);
  v.field("VerifyClaims", claims, blank::left_out);
}

struct token_requirement {
  std::vector<token_provider> providers;
};
template <class V, is_a<token_requirement> T>
void describe(V& v, T& x) {
  auto& [providers] = x;
  v.field("Providers", providers, blank::left_out);
}

// -- certificates from elsewhere ---------------------------------------------

/// Where a gateway's proxy gets a certificate by SDS.
struct secret_source {
  std::string cluster;
  std::string resource;
};
template <class V, is_a<secret_source> T>
void describe(V& v, T& x) {
  auto& [cluster, resource] = x;
  v.field("ClusterName", cluster, blank::left_out);
  v.field("CertResource", resource, blank::left_out);
}

struct service_tls_settings {
  maybe<secret_source> source;
};
template <class V, is_a<service_tls_settings> T>
void describe(V& v, T& x) {
  auto& [source] = x;
  v.field("SDS", source, blank::left_out);
}

// -- api-gateway -------------------------------------------------------------

struct listener_policy {
  maybe<token_requirement> tokens;
};
template <class V, is_a<listener_policy> T>
void describe(V& v, T& x) {
  auto& [tokens] = x;
  v.field("JWT", tokens, blank::left_out);
}

struct listener_tls {
  maybe<std::vector<reference>> certificates;
  maybe<secret_source> source;
  std::string max_version;
  std::string min_version;
  maybe<texts> ciphers;
};
template <class V, is_a<listener_tls> T>
void describe(V& v, T& x) {
  auto& [certificates, source, max_version, min_version, ciphers] = x;
  v.field("Certificates", certificates, blank::shown);
  v.field("SDS", source, blank::left_out);
  v.field("MaxVersion", max_version, blank::shown);
  v.field("MinVersion", min_version, blank::shown);
  v.field("CipherSuites", ciphers, blank::shown);
}

struct listener {
  std::string name;
  std::string hostname;
  int port = 0;
  std::string protocol;
  listener_tls tls;
  maybe<listener_policy> overrides;
  maybe<listener_policy> defaults;
  maybe<std::uint64_t> headers_kb;
};
template <class V, is_a<listener> T>
void describe(V& v, T& x) {
  auto& [name, hostname, port, protocol, tls, overrides, defaults, headers_kb] =
      x;
  v.field("Name", name, blank::shown);
  v.field("Hostname", hostname, blank::shown);
  v.field("Port", port, blank::shown);
  v.field("Protocol", protocol, blank::shown);
  v.field("TLS", tls, blank::shown);
  v.field("Override", overrides, blank::left_out);
  v.field("Default", defaults, blank::left_out);
  v.field("MaxRequestHeadersKB", headers_kb, blank::left_out);
}

/// Of a listener, or of a gateway for all that say nothing of their own.
struct gateway_tls {
  bool enabled = false;
  maybe<secret_source> source;
  std::string min_version;
  std::string max_version;
  texts ciphers;
};
template <class V, is_a<gateway_tls> T>
void describe(V& v, T& x) {
  auto& [enabled, source, min_version, max_version, ciphers] = x;
  v.field("Enabled", enabled, blank::shown);
  v.field("SDS", source, blank::left_out);
  v.field("TLSMinVersion", min_version, blank::left_out);
  v.field("TLSMaxVersion", max_version, blank::left_out);
  v.field("CipherSuites", ciphers, blank::left_out);
}

struct api_gateway {
  maybe<gateway_tls> tls;
  maybe<std::vector<listener>> listeners;
  entry_status status;
};
template <class V, is_a<api_gateway> T>
void describe(V& v, T& x) {
  auto& [tls, listeners, status] = x;
  v.field("TLS", tls, blank::left_out);
  v.field("Listeners", listeners, blank::shown);
  v.field("Status", status, blank::shown);
}

// -- certificates ------------------------------------------------------------

/// PEM texts in an "inline-certificate", paths in a "file-system-certificate".
struct certificate {
  std::string chain;
  std::string key;
};
template <class V, is_a<certificate> T>
void describe(V& v, T& x) {
  auto& [chain, key] = x;
  v.field("Certificate", chain, blank::shown);
  v.field("PrivateKey", key, blank::shown);
}

// -- mesh --------------------------------------------------------------------

struct transparent_proxy {
  bool only_mesh = false;
};
template <class V, is_a<transparent_proxy> T>
void describe(V& v, T& x) {
  auto& [only_mesh] = x;
  v.field("MeshDestinationsOnly", only_mesh, blank::shown);
}

struct directional_tls {
  std::string min_version;
  std::string max_version;
  texts ciphers;
  texts curves;
};
template <class V, is_a<directional_tls> T>
void describe(V& v, T& x) {
  auto& [min_version, max_version, ciphers, curves] = x;
  v.field("TLSMinVersion", min_version, blank::left_out);
  v.field("TLSMaxVersion", max_version, blank::left_out);
  v.field("CipherSuites", ciphers, blank::left_out);
  v.field("ECDHCurves", curves, blank::left_out);
}

struct mesh_tls {
  maybe<directional_tls> incoming;
  maybe<directional_tls> outgoing;
};
template <class V, is_a<mesh_tls> T>
void describe(V& v, T& x) {
  auto& [incoming, outgoing] = x;
  v.field("Incoming", incoming, blank::left_out);
  v.field("Outgoing", outgoing, blank::left_out);
}

struct request_normalization {
  bool keeps_paths = false;
  bool merges_slashes = false;
  std::string escaped_slashes;
  std::string underscores;
};
template <class V, is_a<request_normalization> T>
void describe(V& v, T& x) {
  auto& [keeps_paths, merges_slashes, escaped_slashes, underscores] = x;
  v.field("InsecureDisablePathNormalization", keeps_paths, blank::shown);
  v.field("MergeSlashes", merges_slashes, blank::shown);
  v.field("PathWithEscapedSlashesAction", escaped_slashes, blank::shown);
  v.field("HeadersWithUnderscoresAction", underscores, blank::shown);
}

struct directional_http {
  maybe<request_normalization> normalization;
};
template <class V, is_a<directional_http> T>
void describe(V& v, T& x) {
  auto& [normalization] = x;
  v.field("RequestNormalization", normalization, blank::left_out);
}

struct mesh_http {
  bool sanitizes_certificate = false;
  maybe<directional_http> incoming;
};
template <class V, is_a<mesh_http> T>
void describe(V& v, T& x) {
  auto& [sanitizes, incoming] = x;
  v.field("SanitizeXForwardedClientCert", sanitizes, blank::shown);
  v.field("Incoming", incoming, blank::left_out);
}

struct mesh_peering {
  bool through_gateways = false;
};
template <class V, is_a<mesh_peering> T>
void describe(V& v, T& x) {
  auto& [through_gateways] = x;
  v.field("PeerThroughMeshGateways", through_gateways, blank::shown);
}

struct mesh {
  transparent_proxy transparent;
  bool allows_permissive_tls = false;
  bool validates_clusters = false;
  maybe<mesh_tls> tls;
  maybe<mesh_http> http;
  maybe<mesh_peering> peering;
};
template <class V, is_a<mesh> T>
void describe(V& v, T& x) {
  auto& [transparent, permissive, clusters, tls, http, peering] = x;
  v.field("TransparentProxy", transparent, blank::shown);
  v.field("AllowEnablingPermissiveMutualTLS", permissive, blank::left_out);
  v.field("ValidateClusters", clusters, blank::left_out);
  v.field("TLS", tls, blank::left_out);
  v.field("HTTP", http, blank::left_out);
  v.field("Peering", peering, blank::left_out);
}

} // namespace praetor::http::kept
