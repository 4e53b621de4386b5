#pragma once

#include "actors/agent/context.hpp"
#include "http/records/agent/debug_settings.hpp"

namespace praetor::actors {

/// Maps the configuration to the `DebugConfig` of GET /v1/agent/self, under
/// Consul's field names and with all secrets hidden.
http::debug::settings describe_config(const agent_info& info);

/// The part of `describe_config` that is in debug_access.cpp.
void add_access_settings(http::debug::settings& fields,
                         const agent_config& config);

} // namespace praetor::actors
