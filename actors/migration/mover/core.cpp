#include "actors/migration/mover/core.hpp"

#include "actors/base/log_line.hpp"
#include "actors/migration/mover/cutover.hpp"
#include "actors/migration/mover/rollback.hpp"

namespace praetor::actors {

result<std::vector<std::string>> mover_core::run_round(const mover_io& io) {
  for (auto local = io.local(); local->migration; local = io.local()) {
    mover_round round(io, std::move(local));
    auto advanced = advance(round);
    if (round.is_superseded())
      continue;
    if (!advanced)
      return advanced.failure();
    std::vector<std::string> warnings;
    if (!direct_writes_.empty())
      warnings.push_back(direct_writes_);
    if (!replica_.unsupported().empty())
      warnings.push_back("Consul has records that praetor cannot store: " +
                         abridged_names(replica_.unsupported()));
    return warnings;
  }
  return fail(errc::not_found, "the migration has ended");
}

status mover_core::advance(mover_round& round) {
  using enum model::migration_phase;
  if (auto phase = round.record().phase;
      phase != coexisting && phase != cut_over)
    if (auto settled = move_home(round); !settled)
      return settled;
  if (round.record().phase == cut_over)
    return find_direct_writes(round);
  direct_writes_.clear();
  return replica_.update(round);
}

// Succeeds if writes are no longer paused, whichever side is the home.
status mover_core::move_home(mover_round& round) {
  bool is_cutover = round.record().is_consul_home();
  replica_.invalidate();
  auto moved =
      is_cutover ? run_cutover(round, replica_) : run_rollback(round, replica_);
  round.lift_time_limit();
  auto record = round.record();
  const auto* action = is_cutover ? "cut-over" : "rollback";
  if (moved) {
    log::info("agent.migration: completed the {}", action);
    return {};
  }
  record.phase = is_cutover ? model::migration_phase::coexisting
                            : model::migration_phase::cut_over;
  record.failure = moved.failure().text;
  auto stored = round.store(record);
  if (stored)
    log::error("agent.migration: failed to complete the {}: {}", action,
               record.failure);
  return stored;
}

status mover_core::find_direct_writes(mover_round& round) {
  auto indexes = replica_.read_indexes(round);
  if (!indexes)
    return indexes.failure();
  auto index = std::max({indexes->acls, indexes->configuration, indexes->keys});
  auto started_at = round.io().now();
  if (index <= std::max(scanned_index_, round.record().consul_index) ||
      started_at < next_scan_)
    return {};
  auto snapshot = replica_.read_snapshot(round);
  if (!snapshot)
    return snapshot.failure();
  auto found = describe_direct_writes(round, snapshot->content);
  if (direct_writes_.empty() && !found.empty())
    log::warn("agent.migration: {}", found);
  direct_writes_ = std::move(found);
  scanned_index_ = index;
  // Snapshots are expensive, so they get at most a tenth of the time.
  next_scan_ = started_at + 10 * (round.io().now() - started_at);
  return {};
}

} // namespace praetor::actors
