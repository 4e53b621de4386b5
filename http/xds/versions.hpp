#pragma once

namespace praetor::http::xds {

/// The releases of Envoy that the configuration is made for, the newest first.
inline constexpr const char* envoy_versions[] = {"1.40.0", "1.39.0", "1.38.0",
                                                 "1.37.0", "1.36.0"};

} // namespace praetor::http::xds
