#pragma once

// Repeats one stale query through each client agent, and checks that the index
// of the responses never decreases while that agent runs.

#include "actors/sim/world.hpp"

namespace praetor::actors::sim {

class agent_reads {
public:
  explicit agent_reads(world& cluster);

  void start() { poll(); }
  void stop() { is_stopped_ = true; }

private:
  /// The client of one run of an agent.
  struct reader {
    std::uint64_t life = 0;
    bool is_waiting = false;
    modify_index index = 0;
  };

  void poll();
  void read(std::size_t agent, const std::shared_ptr<reader>& client);

  world& cluster_;
  std::vector<std::shared_ptr<reader>> readers_; // by station
  std::uint64_t tickets_ = 0;
  bool is_stopped_ = false;
};

} // namespace praetor::actors::sim
