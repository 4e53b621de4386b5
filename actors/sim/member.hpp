#pragma once

// The part of a simulated node beside Raft and the state: its gossip member,
// the reconciler between members and catalog, and the `node_services` that
// serve its clients. They are the actors of a real node, on the simulated
// network, disk and clock.

#include "actors/agent/agent.hpp"
#include "actors/gossip/prober.hpp"
#include "actors/runtime/api_client.hpp"
#include "actors/server/server.hpp"
#include "actors/serving/serving.hpp"
#include "actors/sim/faults/injected_faults.hpp"
#include "actors/sim/node_clock.hpp"

namespace praetor::actors {
class node_services;
} // namespace praetor::actors

namespace praetor::actors::sim {

/// The wall clock when a node's monotonic clock read zero.
inline constexpr wall_ns default_day_one = 1'700'000'000'000'000'000;

/// The current result of a check on that node.
using target_status =
    std::function<std::string(std::size_t node, const std::string& check)>;

/// Faster than on a LAN: a storm lasts only seconds, in which failures must be
/// detected.
gossip::settings quick_gossip();

/// The settings that all members share.
struct member_settings {
  target_status targets;
  injected_faults injected;
  gossip::settings gossip = quick_gossip();

  // -- for labs and applications, which use the nodes; each gets a number
  std::function<void(std::size_t, agent_context&)> equip = [](auto, auto&) {};
  std::function<void(std::size_t, serving_parts&)> on_start = [](auto, auto&) {
  };
  std::function<void(std::size_t)> on_stop = [](auto) {};
};

struct member_parts {
  std::size_t number = 0;
  node_id id;
  agent_config config; // with its name, addresses and whom it joins
  const member_settings* rules = nullptr;
  network* net = nullptr;
  node_clock* time = nullptr;
  storage::disk* disk = nullptr;
  model::kept_local kept; // registrations from earlier lives
  server core;            // empty on a client node
  io::carrier* carrier = nullptr;
  std::function<wall_ns()> wall;
  bool has_history = false; // the server belongs to a cluster already
  std::uint64_t seed = 0;
  instant booted_at{};
};

class member {
public:
  explicit member(member_parts parts);
  ~member();
  member(const member&) = delete;
  member& operator=(const member&) = delete;

  const gossip::core& core() const { return *core_; }
  const agent_actor& agent() const;
  /// Forwards requests to the servers, or to the leader.
  const cluster_client_actor& cluster() const;
  const dns_responder_actor& dns() const;
  /// Spawns the session of a new HTTP connection, which ends with the node.
  http_session_actor open_session();
  /// Sends a request as the agent's proxies do. `done` is not called if the
  /// node ends first.
  void call_own_api(api_request call, api_callback done);
  void reload(agent_config config);
  /// What a signal makes a real node save. The world must settle afterwards.
  void prepare_stop();
  /// Sends a request to the agent as HTTP would, without waiting for the
  /// answer.
  void ask(http::agent::request what);
  /// Leaves the pool, and calls `done` when the others have had time to hear
  /// it.
  void leave(std::function<void()> done);
  /// Ends the actors when the world next settles, which this must outlive.
  void end();

private:
  void spawn_prober(member_parts& parts, prng& chance);
  bootstrapper_actor spawn_bootstrapper(const member_parts& parts);
  void spawn_keeper(const member_parts& parts);
  void equip_agent(const member_parts& parts, agent_context& context);
  template <class Handle>
  void end_with_node(const Handle& actor) {
    if (sessions_.size() == sessions_.capacity())
      std::erase_if(sessions_, [](auto& known) { return !known.lock(); });
    sessions_.push_back(caf::actor_cast<caf::weak_actor_ptr>(actor));
  }
  template <class Handle>
  Handle adopt(Handle made) {
    actors_.push_back(caf::actor_cast<caf::strong_actor_ptr>(made));
    return made;
  }

  caf::actor_system& system_;
  const gossip::core* core_ = nullptr;
  gossip_prober_actor prober_;
  std::function<void()> on_stop_;
  std::unique_ptr<node_services> services_;
  std::vector<caf::weak_actor_ptr> sessions_; // some have ended
  std::vector<caf::strong_actor_ptr> actors_;
};

/// The services and checks that were registered on that node in earlier lives.
result<model::kept_local> read_kept(storage::disk& from,
                                    const std::string& data_dir);

/// The configuration of one node; those with a number below `servers` are
/// servers.
agent_config make_member_config(agent_config all, const node_id& name,
                                std::size_t number, std::size_t servers,
                                const std::string& subnet);

/// The address of a node; in the subnet "10.0.0." the first has "10.0.0.1".
std::string host_of(const std::string& subnet, std::size_t number);

} // namespace praetor::actors::sim
