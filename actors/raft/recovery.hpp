#pragma once

// What a server needs before it runs: the state and the log that it had.

#include "actors/config/config.hpp"
#include "actors/raft/log_writer.hpp"
#include "actors/raft/snapshot_writer.hpp"
#include "protocol/raft/core.hpp"

#include <atomic>
#include <functional>
#include <optional>
#include <string>

namespace praetor::actors {

/// The times of Raft that the configuration asks for.
span election_timeout_of(const agent_config& config);
span heartbeat_of(const agent_config& config);

snapshot_rules snapshot_rules_of(const agent_config& config);

/// Everything that a Raft peer starts from.
struct recovered_server {
  std::shared_ptr<log_files> files; // null in -dev
  std::unique_ptr<raft::core> core;
  std::size_t entries = 0;                   // recovered from the log
  bool has_history = false;                  // has a log, or has voted
  node_id superseded_by;                     // see generation.hpp
  prng chance{1};                            // for IDs and generations
  std::shared_ptr<snapshot_files> snapshots; // in memory in -dev
  snapshot_rules rules;
  /// As of the newest snapshot; empty and of index 0 without one. To be
  /// published before anything is served.
  state_ptr state;
  span restore_time{}; // for loading the snapshot; 0 without one
  /// Continues to count while the server runs. Null in -dev.
  std::shared_ptr<std::atomic<std::uint64_t>> damaged_history_files;
};

/// What recovery stands on. Both writers run on threads of their own, so each
/// has a disk of its own.
struct recovery_means {
  std::unique_ptr<storage::disk> log;
  std::unique_ptr<storage::disk> snapshots;
  std::uint64_t seed = 0;
  /// Entries leave the disk by whole segments: small ones keep the log near
  /// what it must hold, at the price of two syncs for each.
  std::size_t log_segment_bytes = std::size_t{8} << 20;
  /// What an operator wrote into raft/peers.json.
  std::optional<std::string> peers;
  /// Changes what the configuration asks of Raft; for simulations.
  std::function<void(raft::settings&)> adjust;
};

result<recovered_server> recover(const agent_config& config,
                                 const std::string& node_id,
                                 recovery_means means);

/// From the disk of this machine. Reads and deletes raft/peers.json.
result<recovered_server> recover(const agent_config& config,
                                 const std::string& node_id);

/// The configured storage quota, or the default for this process's memory.
std::uint64_t storage_quota_of(const agent_config& config);

} // namespace praetor::actors
