#include "actors/migration/mover/core.hpp"

#include "actors/base/log_line.hpp"
#include "actors/migration/mover/cutover.hpp"
#include "actors/migration/mover/fence/requests.hpp"
#include "actors/migration/mover/finish.hpp"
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

result<std::string> mover_core::prepare_forced_finish(const mover_io& io) {
  auto local = io.local();
  if (!local->migration)
    return fail(errc::not_found, "the migration has ended");
  mover_round round(io, std::move(local));
  return rescue_before_finish(round, replica_);
}

status mover_core::advance(mover_round& round) {
  using enum model::migration_phase;
  // Before the first copy, this cluster's own data is intact and read-only.
  if (auto record = round.record(); !record.own_acls && record.warnings.empty())
    if (auto saved = rescue_and_warn(
            round, "start", "Consul's data replaces this cluster's ",
            application_data(round.local()), rescue_source::praetor);
        !saved)
      return saved;
  if (auto record = round.record();
      round.io().hosts.size() > record.hosts.size()) {
    record.hosts = round.io().hosts;
    if (auto stored = round.store(record); !stored)
      return stored;
  }
  auto phase = round.record().phase;
  if (phase != coexisting && phase != cut_over)
    if (auto settled = move_home(round); !settled)
      return settled;
  // `migrate cutover` waits for its round, which a scan would prolong.
  if (round.record().phase == cut_over)
    return guard_consul(round, phase == cut_over);
  direct_writes_.clear();
  auto updated = replica_.update(round);
  return updated ? remove_fence(round) : updated;
}

status mover_core::guard_consul(mover_round& round, bool may_scan) {
  auto indexes = replica_.read_indexes(round);
  // `migrate start` may have stored a fenced token. It can still write ACLs,
  // so a new plan exempts it. Any index makes an empty fence plan again.
  if (!indexes &&
      indexes.failure().text.find("Permission denied") != std::string::npos) {
    acl_fence_ = {};
    if (acl_fence_.update(round, 1))
      indexes = replica_.read_indexes(round);
  }
  update_fence(round, indexes);
  if (!indexes)
    return indexes.failure();
  if (auto ok = may_continue_fence(round, {}); !ok || !may_scan)
    return {};
  return find_direct_writes(round, *indexes);
}

void mover_core::update_fence(mover_round& round,
                              const result<consul_indexes>& indexes) {
  auto locks =
      indexes ? lock_fence_.update(round, indexes->keys) : indexes.failure();
  auto acls = indexes ? acl_fence_.update(round, indexes->acls) : locks;
  const auto& outcome = acls ? locks : acls;
  fence_ = {round.local().migration->epoch,
            outcome ? "" : outcome.failure().text,
            lock_fence_.unfenced_locks(round.local())};
}

// A rollback's restore lifts the fence, but keeps Consul's nodes. A deposed
// leader or an earlier migration can also have left parts of a fence.
status mover_core::remove_fence(mover_round& round) {
  auto policy = replica_.source().acl.policy_named(model::consul_fence_name);
  if (policy)
    if (auto removed = unless_absent(
            fence_request(round, "DELETE", "/v1/acl/policy/" + policy->id));
        !removed)
      return removed;
  auto node = replica_.source().catalog.node(model::consul_fence_name);
  if (!node || node->modified == removed_node_index_)
    return {};
  // After a rollback, the restore has already replaced the semaphores.
  if (round.record().epoch == 0) {
    auto snapshot = replica_.read_snapshot(round);
    if (!snapshot)
      return snapshot.failure();
    if (auto opened = reopen_semaphores(round, snapshot->content.made); !opened)
      return opened;
  }
  auto removed = fence_request(round, "PUT", "/v1/catalog/deregister",
                               boost::json::object{{"Node", node->name}});
  if (!removed)
    return removed.failure();
  removed_node_index_ = node->modified;
  return {};
}

// Succeeds if writes are no longer paused, whichever side is the home.
status mover_core::move_home(mover_round& round) {
  bool is_cutover = round.record().is_consul_home();
  replica_.invalidate();
  acl_fence_ = {};
  lock_fence_ = {};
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

status mover_core::find_direct_writes(mover_round& round,
                                      const consul_indexes& indexes) {
  auto index = std::max({indexes.acls, indexes.configuration, indexes.keys});
  auto started_at = round.io().now();
  if (index <= std::max(scanned_index_, round.record().consul_index) ||
      started_at < next_scan_)
    return {};
  auto snapshot = replica_.read_snapshot(round);
  if (!snapshot)
    return snapshot.failure();
  lock_fence_.verify(snapshot->content.made);
  auto found = describe_direct_writes(round, snapshot->content);
  if (direct_writes_.empty() && !found.empty())
    log::warn("agent.migration: {}", found);
  direct_writes_ = std::move(found);
  scanned_index_ = index;
  // Snapshots are expensive, so they get at most a tenth of the time.
  next_scan_ = started_at + 10 * (round.io().now() - started_at);
  update_fence(round, indexes);
  return {};
}

} // namespace praetor::actors
