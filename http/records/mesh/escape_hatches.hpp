#pragma once

// Escape hatches are the proxy settings, such as envoy_public_listener_json,
// that hand raw configuration to Envoy. They can run code in the proxy.

#include "protocol/model/records.hpp"

namespace praetor::http {

/// Whether the proxy or one of its upstreams sets one, in any spelling. The Lua
/// extension counts as one.
bool has_escape_hatch(const model::service_proxy& proxy);

/// The catalog accepts escape hatches without mesh:write, because agents
/// synchronize those of their files. With ACLs, servers therefore configure no
/// proxy from such a record.
inline constexpr const char* catalog_escape_hatch_text =
    "with ACLs, a proxy without an agent cannot have envoy_*_json settings or "
    "Lua scripts in its registration; move them to proxy-defaults or "
    "service-defaults";

} // namespace praetor::http
