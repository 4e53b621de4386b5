#pragma once

// What the data directory of a server that is stopped still has. Reads a copy
// in memory, so that nothing on the disk changes, not even a torn write at the
// end of the log.

#include "protocol/raft/configuration.hpp"
#include "storage/disk/posix_disk.hpp"
#include "storage/state/store.hpp"

#include <optional>
#include <string>
#include <vector>

namespace praetor::actors {

struct survivor {
  std::string directory;
  /// As long as this exists, no agent starts there.
  std::optional<storage::directory_lock> lock;
  node_id id;
  /// What could not be read; none when all is well.
  std::vector<std::string> damage;
  /// Damaged history files lose no Raft data, so they do not affect the plan.
  std::vector<std::string> history_damage;
  /// With all entries of the log that follow it without a gap.
  storage::state state{};
  log_index last;
  term last_term;
  term current;
  std::uint64_t generation = 0;
  bool is_superseded = false;
  /// The cluster's servers as of the last entry.
  raft::configuration members;
};

/// `errc::conflict` while an agent runs there, `errc::not_found` where no
/// server has been.
result<survivor> read_survivor(const std::string& directory);
/// Takes no lock, so the result is outdated if an agent runs there.
result<survivor> peek_survivor(const std::string& directory);

} // namespace praetor::actors
