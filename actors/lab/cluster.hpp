#pragma once

// The two kinds of clusters that a lab can have.

#include "actors/lab/agents.hpp"
#include "actors/lab/pacer.hpp"
#include "actors/sim/scenario/testbed.hpp"

namespace praetor::actors::lab {

class cluster {
public:
  virtual ~cluster() = default;
  virtual sim::testbed& bed() = 0;
  virtual pacer& pace() = 0;
  /// Returns when all nodes run and are in the catalogue.
  virtual status begin() = 0;
  /// Leaves nothing behind that would outlive this process.
  virtual void end() {}
};

/// The nodes of the simulator, in this process.
std::unique_ptr<cluster> make_simulated(const layout& plan);
/// Real agents, whose messages pass this process.
std::unique_ptr<cluster> make_processes(const layout& plan, agents started);

} // namespace praetor::actors::lab
