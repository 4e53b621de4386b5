#pragma once

// The two kinds of clusters that a lab can have.

#include "actors/lab/layout.hpp"
#include "actors/lab/pacer.hpp"
#include "actors/sim/testbed.hpp"

namespace praetor::actors::lab {

class cluster {
public:
  virtual ~cluster() = default;
  virtual sim::testbed& bed() = 0;
  virtual pacer& pace() = 0;
  /// Starts the nodes, and returns when all are in the catalogue.
  virtual status begin() = 0;
  /// Leaves nothing behind that would outlive this process.
  virtual void end() {}
};

/// The nodes of the simulator, in this process.
std::unique_ptr<cluster> make_simulated(const layout& plan);
/// Real agents, whose messages pass this process.
std::unique_ptr<cluster> make_processes(const layout& plan);

} // namespace praetor::actors::lab
