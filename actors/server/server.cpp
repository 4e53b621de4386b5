#include "actors/server/server.hpp"

#include "actors/raft/apply_meter.hpp"
#include "actors/raft/kv_shard.hpp"

#include <caf/actor_system.hpp>
#include <caf/send.hpp>

namespace praetor::actors {
namespace {

void spawn_state_machine(server_parts& from, server& spawned) {
  metrics_recorder metrics(from.collected.get(), from.time);
  auto* where = from.apply_loop ? from.apply_loop : from.where;
  auto shard = [metrics](kv_shard_ptr self) {
    self->state.metrics = metrics;
    return kv_shard(self);
  };
  for (std::size_t i = 0; i < storage::kv_shards_default; ++i)
    spawned.shards.push_back(io::spawn_main(*from.system, where, shard));
  auto applier = [metrics, shards = spawned.shards, disposer = from.disposer,
                  published = published_state_of(spawned.readers)](
                     state_applier_ptr self) {
    self->state.metrics = metrics;
    self->state.disposer = disposer;
    return state_applier(self, shards, published);
  };
  spawned.keeper = io::spawn_main(*from.system, where, applier);
  if (metrics && where)
    spawn_apply_meter(*from.system, *where, metrics);
}

void spawn_writers(server_parts& from, server& made) {
  auto& system = *from.system;
  auto& found = from.recovered;
  if (!found.files)
    made.writer = io::spawn_on(system, from.where, no_log_writer);
  else if (from.writers_have_threads)
    made.writer = system.spawn<caf::detached>(log_writer, found.files);
  else
    made.writer = system.spawn(log_writer, found.files);
  if (!found.snapshots)
    return;
  // In -dev the snapshots are in memory, so their writer never blocks.
  made.snapshots =
      from.writers_have_threads && found.files
          ? system.spawn<caf::detached>(snapshot_writer, found.snapshots)
          : system.spawn(snapshot_writer, found.snapshots);
}

void spawn_raft(server_parts& from, server& made) {
  auto parts = std::make_shared<raft_peer_parts>();
  parts->core = std::move(from.recovered.core);
  parts->writer = made.writer;
  parts->keeper = made.keeper;
  parts->snapshots = made.snapshots;
  parts->rules = from.recovered.rules;
  parts->readers = made.readers;
  parts->time = from.time;
  parts->carrier = from.carrier;
  parts->own_address = from.own_address;
  parts->own_name = from.own_name;
  parts->wall = from.wall;
  parts->time_of_day = from.time_of_day;
  parts->chance = from.recovered.chance;
  parts->measured = from.measured;
  if (from.collected) {
    parts->telemetry =
        std::make_unique<raft_telemetry>(metrics_of(*parts), from.where);
    parts->telemetry->on_restore(from.recovered.restore_time);
  }
  parts->traces = from.traces;
  made.raft =
      io::spawn_main(*from.system, from.where, raft_peer, std::move(parts));
}

void spawn_cluster_client(server_parts& from, server& made, node_id self) {
  auto parts = std::make_shared<leader_client_parts>();
  parts->self = std::move(self);
  parts->raft = made.raft;
  parts->sessions = made.sessions;
  parts->readers = made.readers;
  parts->time = from.time;
  parts->carrier = from.carrier;
  parts->leader_wait = from.leader_wait;
  made.cluster =
      io::spawn_main(*from.system, from.where, leader_client, std::move(parts));
}

void spawn_coordinates(server_parts& from, server& made) {
  auto parts = std::make_shared<coordinate_batcher_parts>();
  parts->cluster = made.cluster;
  parts->time = from.time;
  parts->period = from.coordinates_wait;
  parts->readers = made.readers;
  made.coordinates = io::spawn_main(*from.system, from.where,
                                    coordinate_batcher, std::move(parts));
}

struct quota_source_state {
  quota_source_state() = default;
  static inline const char* name = "quota_source";
};

quota_source_actor::behavior_type
quota_source(io::pinned_ptr<quota_source_actor, quota_source_state>,
             std::uint64_t quota) {
  return {[quota](at::read) { return quota; }};
}

void offer_to_servers(server_parts& parts, server& made, const node_id& self,
                      span election_timeout) {
  auto& system = *parts.system;
  auto offer = [&](caf::atom_value name, const auto& handle) {
    parts.carrier->offer(name, caf::actor_cast<caf::actor>(handle));
  };
  made.link_tester =
      spawn_link_tester(system, parts.where,
                        {self, election_timeout, made.raft, made.readers,
                         parts.time, parts.carrier});
  made.generation_source =
      spawn_generation_source(system, parts.where, self, made.readers);
  offer(raft_name, made.raft);
  offer(sessions_name, made.sessions);
  offer(link_tester_name, made.link_tester);
  offer(generation_source_name, made.generation_source);
  if (parts.storage_quota > 0)
    offer(quota_source_name,
          io::spawn_on(system, parts.where, quota_source, parts.storage_quota));
}

std::optional<state_update> without_locks(const state_update& update) {
  return state_update{update.state, update.changes, {}};
}

} // namespace

server spawn_server(server_parts parts) {
  PRAETOR_ASSERT(parts.system && parts.time && parts.recovered.core);
  auto& system = *parts.system;
  auto self = parts.recovered.core->chosen().self;
  auto election_timeout = parts.recovered.core->chosen().election_timeout;
  auto last = parts.recovered.core->last_index();
  server made;
  made.readers = std::make_shared<shared_state>();
  auto recovered = *parts.recovered.state;
  recovered.journal.set_bounds(parts.remembered);
  made.readers->state.publish(parts.disposer->share(std::move(recovered)));
  made.readers->raft.set_recovered_index(last.value);
  if (last.value > 0)
    made.readers->raft.set_generation(parts.recovered.core->generation());
  made.superseded_by = parts.recovered.superseded_by;
  made.readers->raft.set_superseded(!made.superseded_by.empty());
  made.readers->quota.own = parts.storage_quota;
  made.readers->quota.lowest = parts.storage_quota;
  made.readers->metrics = parts.collected;
  made.readers->damaged_history_files = parts.recovered.damaged_history_files;
  spawn_state_machine(parts, made);
  spawn_writers(parts, made);
  if (parts.interpose)
    parts.interpose(made);
  spawn_raft(parts, made);
  auto* leader_loop = parts.leader_loop;
  made.sessions = io::spawn_main(
      system, leader_loop ? leader_loop : parts.where, session_expirer,
      made.raft, made.readers, leader_loop ? leader_loop : parts.time,
      parts.time_of_day, parts.ttl_clock_path, last);
  spawn_cluster_client(parts, made, self);
  spawn_coordinates(parts, made);
  using caf::actor_cast;
  using caf::anon_send;
  anon_send(made.keeper, at::subscribe::value,
            state_subscription{actor_cast<state_listener_actor>(made.sessions),
                               select_for_expirer});
  anon_send(made.keeper, at::subscribe::value,
            state_subscription{actor_cast<state_listener_actor>(made.cluster),
                               without_locks});
  anon_send(made.raft, at::subscribe::value,
            actor_cast<leadership_listener_actor>(made.sessions));
  anon_send(made.raft, at::subscribe::value,
            actor_cast<leadership_listener_actor>(made.cluster));
  if (parts.carrier)
    offer_to_servers(parts, made, self, election_timeout);
  return made;
}

} // namespace praetor::actors
