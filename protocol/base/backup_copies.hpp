#pragma once

// Decides which backups a server copies from the other servers into its own
// directory, and when its copies expire. A backup after `time_max` stems from a
// wrong clock, and displaces no other.

#include "protocol/base/backup_retention.hpp"

namespace praetor {

/// The offered backups that this server lacks, unless they would expire.
backup_times backups_to_copy(const backup_times& own,
                             const backup_times& offered, wall_ns time_max,
                             const backup_retention& retention);

/// A copy expires only after the leader's has, because the leader may retain
/// more, and may share this directory. That the leader lacks a backup is not
/// enough: it may be a new server.
backup_times expired_copies(const backup_times& own, const backup_times& leader,
                            wall_ns time_max,
                            const backup_retention& retention);

} // namespace praetor
