#pragma once

// What an enrolled host has learned over authenticated connections. Any thread
// can read it.

#include "actors/base/shared_cell.hpp"
#include "protocol/base/wall_time.hpp"

#include <atomic>
#include <string>
#include <vector>

namespace praetor::actors {

struct enrollment_status {
  /// The gossip addresses of the servers. `identity_keeper` writes them.
  shared_cell<std::vector<std::string>> servers{
      std::make_shared<const std::vector<std::string>>()};
  /// See `cluster_choice::note_rival`. `server_client` writes them.
  shared_cell<std::vector<std::uint64_t>> rival_generations{
      std::make_shared<const std::vector<std::uint64_t>>()};
  /// A server has said that this host was revoked. `identity_keeper` writes it.
  std::atomic<bool> is_revoked{false};
  /// The result of `model::clock_witnesses`. `enrollment_server` writes it.
  std::atomic<wall_ns> witnessed_time{0};
};

} // namespace praetor::actors
