#pragma once

#include "storage/state/store.hpp"

namespace praetor::actors {

/// Adapts a backup to the running cluster, so that its restore trusts no
/// revoked server and returns no revoked host to the catalog. `saved_at` is the
/// time of the backup, or 0 if that is unknown.
status prepare_enrollment(storage::state& backup, const storage::state& running,
                          wall_ns saved_at = 0);

} // namespace praetor::actors
