#pragma once

// The last log entry that a server knew to be committed (FORMATS.md). The file
// is never synced, so it is only a lower bound: it may be outdated or missing.

#include "protocol/raft/messages.hpp"
#include "storage/disk/disk.hpp"

#include <string>

namespace praetor::storage {

status save_commit_index(disk& on, const std::string& directory,
                         const raft::log_place& committed);

/// Returns index 0 if the file is missing, unreadable or damaged.
raft::log_place load_commit_index(disk& on, const std::string& directory);

} // namespace praetor::storage
