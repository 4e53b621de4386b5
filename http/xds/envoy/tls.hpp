#pragma once

// Field numbers and enum values of Envoy's secrets (SDS) and TLS contexts. The
// names are those of the .proto files in envoyproxy/data-plane-api.

namespace praetor::http::xds::envoy {

/// envoy.extensions.transport_sockets.tls.v3.Secret
namespace secret {
inline constexpr int name = 1;
inline constexpr int tls_certificate = 2;
inline constexpr int validation_context = 4;
} // namespace secret

/// envoy.extensions.transport_sockets.tls.v3.SdsSecretConfig
namespace sds_secret_config {
inline constexpr int name = 1;
inline constexpr int sds_config = 2;
} // namespace sds_secret_config

/// envoy.extensions.transport_sockets.tls.v3.TlsCertificate
namespace tls_certificate {
inline constexpr int certificate_chain = 1;
inline constexpr int private_key = 2;
} // namespace tls_certificate

/// envoy.extensions.transport_sockets.tls.v3.TlsParameters
namespace tls_parameters {
inline constexpr int tls_minimum_protocol_version = 1;
inline constexpr int tls_maximum_protocol_version = 2;
inline constexpr int cipher_suites = 3;
inline constexpr int ecdh_curves = 4;
} // namespace tls_parameters

/// envoy.extensions.transport_sockets.tls.v3.CertificateValidationContext
namespace certificate_validation_context {
inline constexpr int trusted_ca = 1;
inline constexpr int match_typed_subject_alt_names = 15;
} // namespace certificate_validation_context

/// envoy.extensions.transport_sockets.tls.v3.SubjectAltNameMatcher
namespace subject_alt_name_matcher {
inline constexpr int san_type = 1;
inline constexpr int matcher = 2;
} // namespace subject_alt_name_matcher

/// Enum envoy.extensions.transport_sockets.tls.v3.SubjectAltNameMatcher.SanType
namespace san_type {
inline constexpr unsigned dns = 2;
inline constexpr unsigned uri = 3;
} // namespace san_type

/// envoy.extensions.transport_sockets.tls.v3.CommonTlsContext
namespace common_tls_context {
inline constexpr int tls_params = 1;
inline constexpr int tls_certificates = 2;
inline constexpr int validation_context = 3;
inline constexpr int alpn_protocols = 4;
inline constexpr int tls_certificate_sds_secret_configs = 6;
inline constexpr int validation_context_sds_secret_config = 7;
inline constexpr int combined_validation_context = 8;
} // namespace common_tls_context

/// envoy.extensions.transport_sockets.tls.v3.
/// CommonTlsContext.CombinedCertificateValidationContext
namespace combined_validation_context {
inline constexpr int default_validation_context = 1;
inline constexpr int validation_context_sds_secret_config = 2;
} // namespace combined_validation_context

/// envoy.extensions.transport_sockets.tls.v3.DownstreamTlsContext
namespace downstream_tls_context {
inline constexpr int common_tls_context = 1;
inline constexpr int require_client_certificate = 2;
} // namespace downstream_tls_context

/// envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext
namespace upstream_tls_context {
inline constexpr int common_tls_context = 1;
inline constexpr int sni = 2;
} // namespace upstream_tls_context

} // namespace praetor::http::xds::envoy
