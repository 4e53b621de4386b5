#pragma once

// Chooses the state mover's work from the phase of the migration record. All
// that a new leader needs to resume is in that record.

#include "actors/migration/mover/replica.hpp"

namespace praetor::actors {

class mover_core {
public:
  /// Runs one round, and returns the current warnings for the operator.
  result<std::vector<std::string>> run_round(const mover_io& io);
  /// Exempts the next search for direct writes to Consul from its rate limit.
  void allow_scan_now() { next_scan_ = {}; }

private:
  status advance(mover_round& round);
  status move_home(mover_round& round);
  status find_direct_writes(mover_round& round);

  consul_replica replica_;
  std::string direct_writes_;
  modify_index scanned_index_ = 0; // of Consul, at the last search for them
  instant next_scan_{};
};

} // namespace praetor::actors
