#pragma once

// The switch of the faults that plant.py puts into copies of the Raft core.
// Whoever links those copies instead of the core has mutants at hand.

#include <cstdlib>
#include <string>
#include <vector>

namespace praetor::tests {

/// The names in raft.diff, in its order.
extern const std::vector<std::string> raft_mutants;

/// Which of them this process runs, counted from 1; 0: the core is whole.
inline int raft_mutant = 0;

/// The same for session.diff.
extern const std::vector<std::string> session_mutants;
inline int session_mutant = 0;

/// The same for agent.diff.
extern const std::vector<std::string> agent_mutants;
inline int agent_mutant = 0;

/// PRAETOR_SIM_FAULT names the only one to hunt for.
inline bool is_wanted(const std::string& name) {
  auto* only = std::getenv("PRAETOR_SIM_FAULT");
  return !only || only == name;
}

/// Sanitizers make the hunts for mutants too slow.
#if defined(__SANITIZE_ADDRESS__)
inline constexpr bool mutants_are_slow = true;
#else
inline constexpr bool mutants_are_slow = false;
#endif

} // namespace praetor::tests
