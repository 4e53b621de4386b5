#pragma once

// Decides how an operator's command changes the migration record, or why it is
// refused. A command that has already taken effect leaves the record as it is.

#include "protocol/model/migration/migration.hpp"
#include "protocol/model/migration/progress.hpp"
#include "storage/state/store.hpp"

namespace praetor::storage {

/// During a migration, this replaces the addresses and credentials.
result<model::migration_command>
plan_start(const state& current, const model::consul_connection& consul,
           bool force);
result<model::migration_command>
plan_cutover(model::migration record, const model::migration_progress& progress,
             bool force);
result<model::migration_command> plan_rollback(model::migration record,
                                               bool force);
result<model::migration_command>
plan_finish(const model::migration& record,
            const model::migration_progress& progress, bool force);

error no_migration();
/// Follows the error of a step that could not synchronize with Consul.
std::string unreachable_consul_advice(const model::migration& record);

} // namespace praetor::storage
