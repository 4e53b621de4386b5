#pragma once

// Spawns the actors of one server: the Raft peer with its disk writers, the
// state applier with its shards, the session expirer and the leader client. The
// node runs them on event loops, the simulator under CAF's test scheduler.

#include "actors/leader/coordinate_batcher.hpp"
#include "actors/leader/session_expirer.hpp"
#include "actors/raft/generation.hpp"
#include "actors/raft/leader_client.hpp"
#include "actors/raft/link_tester.hpp"
#include "actors/raft/peer.hpp"
#include "actors/raft/recovery.hpp"
#include "actors/raft/state_applier.hpp"

namespace praetor::actors {

/// Handles of one server's actors. Each depends only on those above it.
struct server {
  std::shared_ptr<shared_state> readers;
  std::vector<kv_shard_actor> shards;
  state_applier_actor keeper;
  log_writer_actor writer;
  snapshot_writer_actor snapshots; // in memory in -dev
  raft_peer_actor raft;
  session_expirer_actor sessions;
  cluster_client_actor cluster;
  coordinate_batcher_actor coordinates;
  link_tester_actor link_tester; // null without a carrier, like the next
  generation_source_actor generation_source;
  node_id superseded_by; // as of the start; see raft/generation.hpp
};

struct server_parts {
  caf::actor_system* system = nullptr;
  io::loop* where = nullptr; // none: the configured scheduler
  clock* time = nullptr;
  /// The loops of the state applier and of the session expirer; none: `where`.
  io::loop* apply_loop = nullptr;
  io::loop* leader_loop = nullptr;
  std::shared_ptr<io::disposer> disposer = std::make_shared<io::disposer>();
  recovered_server recovered;
  io::carrier* carrier = nullptr; // none: no other servers
  std::string own_address;        // "host:port" for other servers
  std::string own_name;
  std::shared_ptr<metrics_registry> measured =
      std::make_shared<metrics_registry>();
  std::shared_ptr<metrics_registry> collected; // see `shared_state::metrics`
  /// The journal of changes; without a clock there is none.
  storage::journal_bounds remembered;
  std::function<wall_ns()> wall;
  /// Where the clock for TTLs starts; none: at `time`.
  std::function<wall_ns()> time_of_day;
  std::string ttl_clock_path;        // empty: a restart goes by `time_of_day`
  std::shared_ptr<trace_log> traces; // null: none are made
  std::uint64_t storage_quota = 0;   // in bytes; 0: none
  span leader_wait = leader_wait_default;
  span coordinates_wait = coordinate_period;
  /// Gives the disk writers, which block, a thread each. Off in the simulator,
  /// where no time passes during a write.
  bool writers_have_threads = true;
  /// Called before the Raft peer is spawned. May put other actors between the
  /// peer and its writers or its state applier.
  std::function<void(server&)> interpose;
};

/// Spawns and connects these actors. With a carrier, other servers reach the
/// Raft peer and the session expirer by name.
server spawn_server(server_parts parts);

} // namespace praetor::actors
