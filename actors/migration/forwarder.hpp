#pragma once

// On every server: sends clients' requests to Consul while it is the home, and
// holds them while the home changes. See protocol/model/migration/fence.hpp.

#include "actors/messages/migration_interfaces.hpp"
#include "actors/migration/server_context.hpp"

namespace praetor::actors {

consul_forwarder_actor
spawn_consul_forwarder(const migration_server_context& context,
                       const migration_operator_actor& commands);

} // namespace praetor::actors
