#pragma once

// The rules for proxy settings, which registrations share with both kinds of
// defaults. Each returns the first invalid field with the reason, or an empty
// string.

#include "http/xds/proxy_settings.hpp"

namespace praetor::http::entries {

std::string error_in(const model::service_proxy& proxy);
std::string warning_in(const model::service_proxy& proxy);

/// A setting that protects the service and cannot be enforced.
std::string safeguards_fault(const xds::proxy_settings& proxy);
/// A value that would have no effect, or that Envoy would reject.
std::string proxy_values_fault(const model::service_defaults& defaults);
/// The mutual TLS mode and the type of the access logs.
std::string modes_fault(const xds::proxy_settings& proxy);

} // namespace praetor::http::entries
