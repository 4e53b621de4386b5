#pragma once

// The fields of mesh.hpp, with Consul's names and order.

#include "protocol/model/mesh/entries/common_fields.hpp"
#include "protocol/model/mesh/entries/mesh.hpp"

namespace praetor::model {

template <class V, is_a<mesh_transparent_proxy> T>
void describe(V& v, T& x) {
  auto& [mesh_destinations_only] = x;
  v.field("MeshDestinationsOnly", mesh_destinations_only, blank::shown);
}

template <class V, is_a<mesh_directional_tls> T>
void describe(V& v, T& x) {
  auto& [min_version, max_version, cipher_suites, ecdh_curves] = x;
  v.field("TLSMinVersion", min_version, blank::left_out);
  v.field("TLSMaxVersion", max_version, blank::left_out);
  v.field("CipherSuites", cipher_suites, blank::left_out);
  v.field("ECDHCurves", ecdh_curves, blank::left_out);
}

template <class V, is_a<mesh_tls> T>
void describe(V& v, T& x) {
  auto& [incoming, outgoing] = x;
  v.field("Incoming", incoming, blank::left_out);
  v.field("Outgoing", outgoing, blank::left_out);
}

template <class V, is_a<request_normalization> T>
void describe(V& v, T& x) {
  auto& [insecure_disable_path_normalization, merge_slashes,
         path_with_escaped_slashes_action, headers_with_underscores_action] = x;
  v.field("InsecureDisablePathNormalization",
          insecure_disable_path_normalization, blank::shown);
  v.field("MergeSlashes", merge_slashes, blank::shown);
  v.field("PathWithEscapedSlashesAction", path_with_escaped_slashes_action,
          blank::shown);
  v.field("HeadersWithUnderscoresAction", headers_with_underscores_action,
          blank::shown);
}

template <class V, is_a<mesh_directional_http> T>
void describe(V& v, T& x) {
  auto& [normalization] = x;
  v.field("RequestNormalization", normalization, blank::left_out);
}

template <class V, is_a<mesh_http> T>
void describe(V& v, T& x) {
  auto& [sanitize_x_forwarded_client_cert, incoming] = x;
  v.field("SanitizeXForwardedClientCert", sanitize_x_forwarded_client_cert,
          blank::shown);
  v.field("Incoming", incoming, blank::left_out);
}

template <class V, is_a<mesh_peering> T>
void describe(V& v, T& x) {
  auto& [peer_through_mesh_gateways] = x;
  v.field("PeerThroughMeshGateways", peer_through_mesh_gateways, blank::shown);
}

template <class V, is_a<mesh_config> T>
void describe(V& v, T& x) {
  auto& [transparent_proxy, allow_enabling_permissive_mutual_tls,
         validate_clusters, tls, http, peering] = x;
  v.field("TransparentProxy", transparent_proxy, blank::shown);
  v.field("AllowEnablingPermissiveMutualTLS",
          allow_enabling_permissive_mutual_tls, blank::left_out);
  v.field("ValidateClusters", validate_clusters, blank::left_out);
  v.field("TLS", tls, blank::left_out);
  v.field("HTTP", http, blank::left_out);
  v.field("Peering", peering, blank::left_out);
}

} // namespace praetor::model
