#pragma once

#include "storage/state/store.hpp"

namespace praetor::actors {

/// Adapts a backup to the running cluster, so that its restore trusts no
/// revoked server and returns no revoked host to the catalog.
status prepare_enrollment(storage::state& backup,
                          const storage::state& running);

} // namespace praetor::actors
