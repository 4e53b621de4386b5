#include "actors/migration/mover/cutover.hpp"

#include "actors/base/log_line.hpp"
#include "actors/migration/mover/key_reader.hpp"
#include "actors/migration/mover/rescue.hpp"
#include "protocol/model/migration/mirror_plan.hpp"
#include "storage/state/kv/key_reads.hpp"
#include "storage/state/migration/difference.hpp"

namespace praetor::actors {
namespace {

// Writes that take longer than this fail with an unknown outcome.
constexpr span cutover_drain_time = std::chrono::milliseconds(150);
// A large state may instead take three times as long as its first snapshot.
constexpr span cutover_pause_max = std::chrono::seconds(20);
// Consul builds a list in memory, and does not compress it.
constexpr std::size_t listed_state_bytes_max = std::size_t{256} << 20;

status enter_phase(mover_round& round, model::migration_phase phase) {
  auto record = round.record();
  record.phase = phase;
  return round.store(record);
}

// A host may have returned to Consul since the operator's command.
status check_cutover(const mover_round& round, const consul_replica& replica) {
  std::vector<std::string> hosts;
  for (const auto& check : round.local().catalog.checks_in_state("passing"))
    if (check->id == model::consul_health_check && check->service_id.empty() &&
        !replica.source().catalog.service(check->node, "consul"))
      hosts.push_back(check->node);
  if (!hosts.empty())
    return fail(errc::conflict,
                "these hosts still run Consul: " + abridged_names(hosts));
  if (!replica.unsupported().empty() && !round.record().force)
    return fail(
        errc::unsupported,
        "praetor cannot store " + abridged_names(replica.unsupported()) +
            "; use -force to save them to a file and continue without them");
  return {};
}

status rescue_ignored_records(mover_round& round,
                              const consul_replica& replica) {
  lost_data ignored{{}, replica.unsupported()};
  std::ranges::copy(round.io().unmirrored,
                    std::back_inserter(ignored.other_labels));
  return rescue_and_warn(round, "cutover", "The cut-over leaves behind ",
                         ignored, rescue_source::consul);
}

// The copy stays on disk, but a later rollback has replaced Consul's state.
bool has_unrepaired_loss(const mover_round& round,
                         const storage::consul_state& consul) {
  if (!has_copy_from_before_loss(round))
    return false;
  if (consul.rollback_marker == 0)
    return true;
  auto copy = read_consul_copy(round);
  return !copy || consul.rollback_marker < copy->applied;
}

// The keys that a rollback left here may be the only ones that remain.
status guard_against_consul_loss(mover_round& round,
                                 const storage::consul_state& consul) {
  if (!has_unrepaired_loss(round, consul))
    return {};
  if (!round.record().force)
    return fail(errc::conflict,
                "Consul has lost data during the migration; restore it from a "
                "backup if you have not, then use -force to save praetor's "
                "data to a file and replace it with Consul's");
  return rescue_and_warn(
      round, "cutover-praetor",
      "Consul has lost data, and its state replaces this cluster's ",
      application_data(round.local()), rescue_source::praetor);
}

// If a session that a rollback left here ended, it would release copied locks.
status remove_stale_sessions(mover_round& round) {
  storage::import_batch batch;
  for (const auto& session : round.local().catalog.sessions())
    batch.records.push_back(
        {.before = session, .kind = model::change_kind::session});
  return round.commit_in_parts(std::move(batch));
}

status verify_copy(const mover_round& round, const storage::state& keys,
                   const storage::state& configuration) {
  for (const auto& difference :
       {key_difference(round.local(), keys),
        configuration_difference(round.local(),
                                 with_own_acls(round, configuration))})
    if (!difference.records.empty())
      return fail(errc::corrupt,
                  "failed to verify the copy: " +
                      storage::record_label(difference.records.front()) +
                      " differs from Consul's");
  return {};
}

// Updates the replica, and reads the keys and sessions.
result<consul_keys> read_sealed_state(mover_round& round,
                                      consul_replica& replica, bool may_list) {
  if (may_list) {
    if (auto updated = replica.update(round); !updated)
      return updated.failure();
    auto listed = read_consul_keys(round);
    if (listed)
      return listed;
    log::warn("agent.migration: failed to list Consul's keys, using a "
              "snapshot instead: {}",
              listed.failure().text);
  }
  auto snapshot = replica.reload(round);
  if (!snapshot)
    return snapshot.failure();
  const auto& state = snapshot->content.made;
  return consul_keys{state, state.catalog.sessions()};
}

status copy_keys(mover_round& round, const consul_replica& replica,
                 const storage::state& keys) {
  auto ready = round.stay_above(newest_index(keys));
  if (ready)
    ready = check_cutover(round, replica);
  return ready ? round.commit_in_parts(key_difference(round.local(), keys))
               : ready;
}

// Sessions arrive with the switch, so that none can end here before it.
status make_praetor_home(mover_round& round, model::migration record,
                         const model::session_list& sessions) {
  auto moved = moved_sessions(sessions, round.local().catalog);
  if (!moved)
    return moved.failure();
  record.phase = model::migration_phase::cut_over;
  storage::import_batch batch{.migration = encode_migration(record)};
  for (const auto& session : *moved)
    batch.records.push_back(
        {.after = session, .kind = model::change_kind::session});
  return round.commit(batch);
}

status pause_and_switch(mover_round& round, consul_replica& replica,
                        const consul_snapshot& precopied, span snapshot_time) {
  using enum model::migration_phase;
  auto paused_at = round.io().now();
  round.limit_time(std::max(cutover_pause_max, 3 * snapshot_time));
  if (auto entered = enter_phase(round, draining); !entered)
    return entered;
  round.io().sleep(cutover_drain_time);
  if (auto entered = enter_phase(round, sealed); !entered)
    return entered;
  auto consul = read_sealed_state(
      round, replica, precopied.facts.size < listed_state_bytes_max);
  if (!consul)
    return consul.failure();
  const auto& keys = consul->state;
  if (auto copied = copy_keys(round, replica, keys); !copied)
    return copied;
  if (auto verified = verify_copy(round, keys, replica.source()); !verified)
    return verified;
  auto record = round.record();
  record.consul_index = std::max(keys.applied, replica.source().applied);
  if (kv_changed(keys) != kv_changed(precopied.content.made))
    record.key_list_floor = kv_changed(keys);
  record.pause = round.io().now() - paused_at;
  return make_praetor_home(round, record, consul->sessions);
}

} // namespace

status run_cutover(mover_round& round, consul_replica& replica) {
  // Ends the pause of an interrupted attempt.
  auto prepared = enter_phase(round, model::migration_phase::copying);
  if (prepared)
    prepared = remove_stale_sessions(round);
  if (!prepared)
    return prepared;
  auto started_at = round.io().now();
  auto snapshot = replica.reload(round);
  auto snapshot_time = round.io().now() - started_at;
  if (!snapshot)
    return snapshot.failure();
  prepared = guard_against_consul_loss(round, snapshot->content);
  if (prepared)
    prepared = copy_keys(round, replica, snapshot->content.made);
  if (prepared && round.record().force)
    prepared = rescue_ignored_records(round, replica);
  // Changed configuration needs another snapshot, best taken before the pause.
  if (prepared)
    prepared = replica.update(round);
  return prepared ? pause_and_switch(round, replica, *snapshot, snapshot_time)
                  : prepared;
}

} // namespace praetor::actors
