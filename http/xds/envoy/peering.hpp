#pragma once

// Field numbers and enum values that the traffic of cluster peers needs. The
// names are those of the .proto files in envoyproxy/data-plane-api.

namespace praetor::http::xds::envoy {

/// envoy.extensions.transport_sockets.tls.v3.CertificateValidationContext
namespace certificate_validation_context {
inline constexpr int custom_validator_config = 12;
} // namespace certificate_validation_context

/// envoy.config.core.v3.TypedExtensionConfig
namespace typed_extension {
inline constexpr int name = 1;
inline constexpr int typed_config = 2;
} // namespace typed_extension

/// envoy.extensions.transport_sockets.tls.v3.SPIFFECertValidatorConfig
namespace spiffe_validator {
inline constexpr int trust_domains = 1;
} // namespace spiffe_validator

/// envoy.extensions.transport_sockets.tls.v3.
/// SPIFFECertValidatorConfig.TrustDomain
namespace spiffe_trust_domain {
inline constexpr int name = 1;
inline constexpr int trust_bundle = 2;
} // namespace spiffe_trust_domain

} // namespace praetor::http::xds::envoy
