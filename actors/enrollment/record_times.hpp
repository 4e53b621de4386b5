#pragma once

// Applying the log orders revocations and join tokens by their times, and
// deletes tokens that expired long before a new one. These functions choose
// times with which a server's clock that is ahead locks no host out.
// `witnessed` comes from `model::clock_witnesses`.

#include "storage/state/enrollment/table.hpp"

namespace praetor::actors {

wall_ns revocation_time(const storage::enrollment_table& table, wall_ns now,
                        wall_ns witnessed);
wall_ns token_creation_time(const storage::enrollment_table& table, wall_ns now,
                            wall_ns witnessed);

} // namespace praetor::actors
