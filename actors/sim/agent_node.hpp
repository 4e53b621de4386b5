#pragma once

// A simulated client node, through crashes and restarts. It has gossip and an
// agent, and forwards all else to the servers.

#include "actors/sim/member.hpp"

namespace praetor::actors::sim {

class agent_node {
public:
  agent_node(network& net, std::size_t number, node_id id, agent_config config,
             const member_settings& rules, std::uint64_t seed);

  std::size_t number() const { return number_; }
  const node_id& id() const { return id_; }
  bool is_up() const { return net_.at(number_).is_up; }
  bool is_paused() const { return net_.at(number_).is_paused; }

  status start();
  /// The process ends and the power fails. The actors end when the world next
  /// settles.
  void crash(storage::simulated_disk::crash_options how);
  /// Gives the host another boot ID, and starts its uptime over.
  void reboot() { booted_at_ = clock.now(); }
  void pause() { net_.pause(number_); }
  void resume() { net_.resume(number_); }

  /// Null while the node is down.
  member* own() const { return is_up() ? member_.get() : nullptr; }
  /// Forwards requests to the servers. Valid while the node is up.
  const cluster_client_actor& cluster() const { return member_->cluster(); }
  /// Its configuration files, which the next start or reload reads.
  agent_config& config() { return config_; }

  node_clock clock;
  wall_ns day_one = default_day_one;
  storage::simulated_disk disk;

private:
  network& net_;
  std::size_t number_;
  node_id id_;
  agent_config config_;
  const member_settings& rules_;
  prng chance_;
  instant booted_at_{};
  std::unique_ptr<io::carrier> carrier_;
  std::unique_ptr<member> member_;
};

} // namespace praetor::actors::sim
