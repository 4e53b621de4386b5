#include "actors/migration/mover/cutover.hpp"

#include "protocol/model/migration/mirror_plan.hpp"
#include "storage/state/migration/difference.hpp"

namespace praetor::actors {
namespace {

// Writes that take longer than this fail with an unknown outcome.
constexpr span cutover_drain_time = std::chrono::milliseconds(150);
constexpr span cutover_pause_max = std::chrono::seconds(20);

status enter_phase(mover_round& round, model::migration_phase phase) {
  auto record = round.record();
  record.phase = phase;
  return round.store(record);
}

// Applications on a Consul server would continue to take their locks in Consul.
bool is_dedicated_server(const storage::catalog_table& consul,
                         const std::string& node) {
  return consul.service(node, "consul") &&
         consul.services_of_node(node).size() == 1 &&
         consul.sessions_of_node(node).empty();
}

// A host may have returned to Consul since the operator's command.
status check_cutover(const mover_round& round, const consul_replica& replica,
                     const storage::state& consul) {
  std::vector<std::string> hosts;
  for (const auto& check : round.local().catalog.checks_in_state("passing"))
    if (check->id == model::consul_health_check &&
        !is_dedicated_server(consul.catalog, check->node))
      hosts.push_back(check->node);
  if (!hosts.empty())
    return fail(errc::conflict, "these hosts still have a client agent, "
                                "services or sessions on Consul: " +
                                    abridged_names(hosts));
  if (!replica.unsupported().empty() && !round.record().force)
    return fail(errc::unsupported, "praetor cannot store " +
                                       abridged_names(replica.unsupported()) +
                                       "; use -force to continue without them");
  return {};
}

// If a session that a rollback left here ended, it would release copied locks.
status remove_stale_sessions(mover_round& round) {
  storage::import_batch batch;
  for (const auto& session : round.local().catalog.sessions())
    batch.records.push_back(
        {.before = session, .kind = model::change_kind::session});
  return round.commit_in_parts(std::move(batch));
}

// Copies all but the sessions, which would start to expire here.
result<storage::state> copy_from_snapshot(mover_round& round,
                                          consul_replica& replica) {
  auto snapshot = replica.read_snapshot(round);
  if (!snapshot)
    return snapshot.failure();
  const auto& consul = snapshot->content.made;
  auto copied = copy_configuration(round, consul);
  if (copied)
    copied = check_cutover(round, replica, consul);
  if (copied)
    copied = round.commit_in_parts(key_difference(round.local(), consul));
  if (!copied)
    return copied.failure();
  return consul;
}

status verify_copy(const mover_round& round, const storage::state& consul) {
  for (const auto& difference :
       {key_difference(round.local(), consul),
        configuration_difference(round.local(), with_own_acls(round, consul))})
    if (!difference.records.empty())
      return fail(errc::corrupt,
                  "failed to verify the copy: " +
                      storage::record_label(difference.records.front()) +
                      " differs from Consul's");
  return {};
}

status make_praetor_home(mover_round& round, const storage::state& consul,
                         instant paused_at) {
  auto sessions = moved_sessions(consul.catalog, round.local().catalog);
  if (!sessions)
    return sessions.failure();
  auto record = round.record();
  record.phase = model::migration_phase::cut_over;
  record.consul_index = newest_index(consul);
  record.pause = round.io().now() - paused_at;
  record.warnings.clear();
  storage::import_batch batch{.migration = encode_migration(record)};
  for (const auto& session : *sessions)
    batch.records.push_back(
        {.after = session, .kind = model::change_kind::session});
  return round.commit(batch);
}

} // namespace

status run_cutover(mover_round& round, consul_replica& replica) {
  using enum model::migration_phase;
  // Ends the pause of an interrupted attempt.
  if (auto entered = enter_phase(round, copying); !entered)
    return entered;
  if (auto removed = remove_stale_sessions(round); !removed)
    return removed;
  if (auto copied = copy_from_snapshot(round, replica); !copied)
    return copied.failure();

  auto paused_at = round.io().now();
  round.limit_time(cutover_pause_max);
  if (auto entered = enter_phase(round, draining); !entered)
    return entered;
  round.io().sleep(cutover_drain_time);
  if (auto entered = enter_phase(round, sealed); !entered)
    return entered;
  auto consul = copy_from_snapshot(round, replica);
  if (!consul)
    return consul.failure();
  auto verified = verify_copy(round, *consul);
  return verified ? make_praetor_home(round, *consul, paused_at) : verified;
}

} // namespace praetor::actors
