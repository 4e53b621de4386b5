#pragma once

namespace praetor::http::xds {

/// The releases of Envoy that the configuration is made for, the newest first.
inline constexpr const char* envoy_versions[] = {
    "1.40.0", "1.39.0", "1.38.0", "1.37.0", "1.36.0", "1.35.0", "1.34.0"};

/// In the response to /v1/agent/service/ID for a proxy: the agent's plaintext
/// and TLS ports for xDS, such as "-1 8503". A proxy's token usually lacks the
/// permission for /v1/agent/self.
inline constexpr const char* xds_ports_header = "x-praetor-xds-ports";

} // namespace praetor::http::xds
