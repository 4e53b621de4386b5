#pragma once

// On every server: runs the bridge while this server leads a migration, and
// executes the commands of `praetor migrate`.

#include "actors/messages/migration_interfaces.hpp"
#include "actors/migration/server_context.hpp"

namespace praetor::actors {

migration_operator_actor
spawn_migration_operator(const migration_server_context& context);

} // namespace praetor::actors
