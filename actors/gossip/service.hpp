#pragma once

// Gossip as a part of the node: the pools, and the actors that follow their
// members.

#include "actors/config/config.hpp"
#include "actors/gossip/datacenter_router.hpp"
#include "actors/gossip/gossip_sockets.hpp"
#include "actors/gossip/member_reconciler.hpp"
#include "actors/gossip/member_recorder.hpp"
#include "actors/gossip/prober.hpp"
#include "actors/server/server.hpp"

namespace praetor::actors {

/// How long a leaving node waits at most for each pool to hear of it.
inline constexpr span leave_time_max = std::chrono::seconds(10);

struct gossip_service {
  gossip_prober_actor lan;
  gossip_prober_actor wan; // of servers only
  member_reconciler_actor keeper;
  datacenter_router_actor datacenters; // none without a WAN pool
  bool encrypts = false;
  /// Whether an earlier run has left a Raft log here. To be set before `open`.
  bool has_history = false;
  /// A client agent that knows its cluster keeps running if `-join` fails.
  bool outlives_servers = false;
  std::function<void()> on_failure; // called when no address that must answer
                                    // does
  /// Of a client that gets its certificate from servers: is told of them
  /// instead of the gateway. To be set before `spawn`.
  certificate_keeper_actor certificates;
  /// Where a server reconciles the catalog with the members. Set before
  /// `spawn`.
  io::loop* leader_loop = nullptr;
  member_recorder_actor recorder; // none in -dev, which saves no members
  member_recorder_actor wan_recorder;

  /// Binds the ports and creates the members: all that can fail, fails here.
  status open(io::loop& on, const agent_config& config, const std::string& id);
  /// After `open`.
  void spawn(caf::actor_system& system, io::loop& on,
             const agent_config& config, const server& core,
             bootstrapper_actor joins, const std::string& id,
             io::carrier* carrier);
  /// Leaves the pools and waits until the members have heard of it. Blocks, so
  /// it must not be called on a loop's thread.
  void leave(caf::actor_system& system);

private:
  void spawn_recorder(caf::actor_system& system,
                      const gossip_prober_actor& pool,
                      const std::shared_ptr<member_file>& file,
                      const std::string& name, member_recorder_actor& made);
  void spawn_router(caf::actor_system& system, io::loop& on,
                    const agent_config& config, const server& core,
                    io::carrier* carrier);

  std::shared_ptr<gossip_prober_parts> made_;
  std::shared_ptr<gossip_prober_parts> made_wan_;
  std::shared_ptr<member_file> file_;
  std::shared_ptr<member_file> wan_file_;
  std::vector<std::string> saved_servers_; // of an enrolled client agent
  gossip::feature_watches upgrades_;
};

/// The tags that this node publishes.
gossip::tag_map make_tags(const agent_config& config, const std::string& id);
gossip::identity make_identity(const agent_config& config,
                               const std::string& id);
/// The same for the WAN pool.
gossip::identity make_wan_identity(const agent_config& config,
                                   const std::string& id);
/// Whether this node has a WAN pool: servers do, unless its port is disabled.
bool has_wan(const agent_config& config);

} // namespace praetor::actors
