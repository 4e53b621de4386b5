#pragma once

// Names of backups in a folder, "consul-NANOSECONDS.snap" as Consul's snapshot
// agent chooses them. The time in the name is all that decides when the next
// one is due and which are the oldest, so that any server or command may go on
// where another has stopped.

#include "protocol/base/time.hpp"
#include "protocol/base/wall_time.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace praetor {

/// "consul-1766241907000000000.snap".
std::string backup_name(wall_ns made);

/// A file has this name until it is complete.
std::string incomplete_backup_name(wall_ns made);

/// The time in the name of a backup; nothing if it is the name of another file.
std::optional<wall_ns> backup_time(std::string_view name);

bool is_incomplete_backup(std::string_view name);

/// How long to wait before the next backup is due. A time ahead of the clock is
/// one of another machine, and delays it by no more than the interval.
span until_next_backup(std::optional<wall_ns> newest, wall_ns now,
                       span interval);

} // namespace praetor
