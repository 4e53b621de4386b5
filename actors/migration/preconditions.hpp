#pragma once

// The preconditions of `praetor migrate` that need requests to Consul's
// servers. `context` must live as long as `self`, in which the handlers run.

#include "actors/migration/server_context.hpp"

namespace praetor::actors {

/// `errc::ok` means that the preconditions hold.
using precondition_handler = std::function<void(const error&)>;

void check_start_preconditions(caf::scheduled_actor* self,
                               const migration_server_context& context,
                               const http::migration_action& start,
                               const precondition_handler& done);

/// Fails if Consul's hosts could not join this server with their settings.
void find_join_obstacle(caf::scheduled_actor* self,
                        const migration_server_context& context,
                        const model::consul_connection& consul,
                        const precondition_handler& done);

/// Compares this server's settings with those of each reachable Consul server,
/// and updates the progress. Fails for a blocking difference.
void check_server_settings(caf::scheduled_actor* self,
                           const migration_server_context& context,
                           const model::consul_connection& consul,
                           const precondition_handler& done);

} // namespace praetor::actors
