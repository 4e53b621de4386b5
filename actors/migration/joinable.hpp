#pragma once

// This server's side of http/records/migration/join_obstacles.hpp.

#include "actors/config/config.hpp"
#include "http/records/migration/join_obstacles.hpp"

namespace praetor::actors {

http::join_requirements join_requirements_of(const agent_config& config);

/// Fails if this server does not trust the RPC certificate of the Consul server
/// whose /v1/agent/self is `self`. Blocks for a TLS handshake. The bridge does
/// not need that port, so an unreachable one is no failure.
status check_consul_ca(const tls_settings& tls, std::string_view self);

} // namespace praetor::actors
