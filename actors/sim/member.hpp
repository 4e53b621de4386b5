#pragma once

// The part of a simulated node beside Raft and the state: its gossip member,
// the reconciler between members and catalogue, and the agent with its services
// and checks. They are the actors of a real node, on the simulated network,
// disk and clock.

#include "actors/agent/agent.hpp"
#include "actors/gossip/prober.hpp"
#include "actors/server/server.hpp"
#include "actors/serving/serving.hpp"
#include "actors/sim/faults/injected_faults.hpp"
#include "actors/sim/node_clock.hpp"

namespace praetor::actors::sim {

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

  // -- for a lab, which connects nodes to the world outside; each gets a number
  std::function<void(std::size_t, agent_context&)> equip = [](auto, auto&) {};
  std::function<void(std::size_t, serving_parts&,
                     std::shared_ptr<shared_state>)>
      on_start = [](auto, auto&, auto) {};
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
  server core; // a client node has only the cluster client and the readers
  io::carrier* carrier = nullptr; // only of a server
  bool has_history = false;       // the server belongs to a cluster already
  std::uint64_t seed = 0;
};

class member {
public:
  explicit member(member_parts parts);
  member(const member&) = delete;
  member& operator=(const member&) = delete;

  const gossip::core& core() const { return *core_; }
  const agent_actor& agent() const { return agent_; }
  /// Sends a request to the agent as HTTP would, without waiting for the
  /// answer.
  void ask(http::agent::request what);
  /// Leaves the pool, and calls `done` when the others have had time to hear
  /// it.
  void leave(std::function<void()> done);
  /// Ends the actors when the world next settles.
  void end();

private:
  void spawn_prober(member_parts& parts, prng& chance);
  bootstrapper_actor spawn_bootstrapper(const member_parts& parts);
  void spawn_keeper(const member_parts& parts);
  void spawn_agent(member_parts& parts, prng& chance);
  template <class Handle>
  Handle adopt(Handle made) {
    actors_.push_back(caf::actor_cast<caf::strong_actor_ptr>(made));
    return made;
  }

  caf::actor_system& system_;
  const gossip::core* core_ = nullptr;
  gossip_prober_actor prober_;
  agent_actor agent_;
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
