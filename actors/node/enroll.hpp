#pragma once

// Gives a data directory its identity, before the agent starts. Both functions
// can be repeated after an interruption. Afterwards, the configuration must be
// loaded again, because the identity supplies settings.

#include "actors/config/config.hpp"
#include "actors/node/agent_events.hpp"
#include "protocol/model/enrollment/join_token.hpp"

namespace praetor::actors {

/// Creates the CA, the gossip key and the first server's tokens. Fails if
/// `retry_join` leads to a running server.
status init_cluster(const agent_config& config, span certificate_ttl);

/// Enrolls at the token's addresses or those of `retry_join`. A rejection fails
/// at once. Other failures are logged and retried until a signal arrives or
/// `timeout` (0: none) passes. For a directory that has an identity, see
/// `rejoin_cluster`; a change of it requires that the agent is stopped.
/// With a generated server token, this host may create the cluster instead.
status join_cluster(const agent_config& config, const model::join_token& token,
                    agent_events& events, span timeout);

} // namespace praetor::actors
