#pragma once

// The values of proxy settings that would have no effect, or for which Envoy
// would reject its configuration. Registrations and config entries spell the
// settings differently, so the rules read both as JSON.

#include "protocol/model/mesh/config_entry.hpp"

namespace praetor::http::entries {

/// Each returns the first invalid field with the reason, or an empty string.
std::string proxy_values_fault(const model::service_proxy& proxy);
std::string proxy_values_fault(const model::config_entry& entry);

} // namespace praetor::http::entries
