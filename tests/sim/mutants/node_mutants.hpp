#pragma once

// Mutants of what a node has beside the Raft core: its disk's recovery, its
// member and its agent. The actors are whole; a fault changes what they send
// or find on their disk.

#include "actors/sim/faults/injected_faults.hpp"

#include <vector>

namespace praetor::tests {

struct node_mutant {
  const char* name;
  actors::sim::injected_faults faults;
  /// The profile of the runs that notice it.
  const char* profile;
};

std::vector<node_mutant> node_mutants();

} // namespace praetor::tests
