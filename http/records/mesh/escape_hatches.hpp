#pragma once

// Escape hatches are the proxy settings, such as envoy_public_listener_json,
// that hand raw configuration to Envoy. They can run code in the proxy.

#include "protocol/model/records.hpp"

namespace praetor::http {

/// Whether the proxy or one of its upstreams sets one, in any spelling. The Lua
/// extension counts as one.
bool has_escape_hatch(const model::service_proxy& proxy);

} // namespace praetor::http
