#pragma once

// Chooses the state mover's work from the phase of the migration record. All
// that a new leader needs to resume is in that record.

#include "actors/migration/mover/fence/acl_fence.hpp"
#include "actors/migration/mover/fence/lock_fence.hpp"
#include "actors/migration/mover/replica.hpp"
#include "protocol/model/migration/progress.hpp"

namespace praetor::actors {

class mover_core {
public:
  /// Runs one round, and returns the current warnings for the operator.
  result<std::vector<std::string>> run_round(const mover_io& io);
  /// See `rescue_before_finish`.
  result<std::string> prepare_forced_finish(const mover_io& io);
  /// Exempts the next search for direct writes to Consul from its rate limit.
  void allow_scan_now() { next_scan_ = {}; }
  const std::vector<std::string>& skipped() const {
    return replica_.unsupported();
  }
  const model::fence_progress& fence() const { return fence_; }

private:
  status advance(mover_round& round);
  status move_home(mover_round& round);
  status guard_consul(mover_round& round, bool may_scan);
  void update_fence(mover_round& round, const result<consul_indexes>& indexes);
  status remove_fence(mover_round& round);
  status find_direct_writes(mover_round& round, const consul_indexes& indexes);

  consul_replica replica_;
  acl_fence acl_fence_;
  lock_fence lock_fence_;
  model::fence_progress fence_;
  modify_index removed_node_index_ = 0; // the replica's catalog is not updated
  std::string direct_writes_;
  modify_index scanned_index_ = 0; // of Consul, at the last search for them
  instant next_scan_{};
};

} // namespace praetor::actors
