#pragma once

// The users of the agents. Programs register services and checks with the agent
// of their node, change and deregister them. Someone else changes the same
// services in the catalogue directly, which the agents must repair.

#include "actors/sim/world.hpp"

namespace praetor::actors::sim {

/// A service that is registered with an agent.
struct tenancy {
  int port = 0;
  std::string check;  // its id; empty: the service has none
  std::string status; // of that check, as the catalogue must show it
  /// The notes of that check. They change when the service was deregistered.
  std::string generation;
  std::uint64_t first_life = 0; // of the agent that got this generation
};

class workload {
public:
  workload(world& where, std::uint64_t seed);

  void start();
  /// Sends no more requests.
  void stop() { is_busy_ = false; }

  /// The services that the agent of that node must have, by their ids.
  const std::map<std::string, tenancy>& of(std::size_t node) const {
    return all_[node];
  }
  std::uint64_t deeds() const { return deeds_; }

private:
  void act_later();
  void act();
  void tell(std::size_t node, std::function<void(member&)> what);
  void enlist(std::size_t node, const std::string& id);
  void dismiss(std::size_t node, const std::string& id);
  void change_health(std::size_t node, const std::string& id);
  void meddle(std::size_t node, const std::string& id);
  void check_restarts();

  world& world_;
  prng chance_;
  std::vector<std::map<std::string, tenancy>> all_; // by node
  /// By node: the generation of the probed check while it is seen passing.
  std::map<std::size_t, std::string> passing_;
  modify_index examined_ = 0;
  std::uint64_t deeds_ = 0;
  bool is_busy_ = true;
};

} // namespace praetor::actors::sim
