#pragma once

#include "http/cli/call.hpp"

namespace praetor::http::cli {

/// `migrate check`. The exit code is 0 if the cluster can be migrated, 2 if it
/// cannot or was read only in part, and 1 after an error.
int migrate_check(call& command);

} // namespace praetor::http::cli
