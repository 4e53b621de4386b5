#pragma once

// Searches an order of operations that agrees with real time and explains every
// answer, by the algorithm of Wing and Gong (1993). As in Lowe (2017), it
// remembers visited states.

#include "actors/sim/check/history_model.hpp"

#include <cstdint>
#include <vector>

namespace praetor::actors::sim {

/// An operation takes effect between its two events. One without an end (0) may
/// do so at any time after it began, or never.
struct timed_step {
  model_step step;
  history::id which = 0;
  std::uint64_t began = 0;
  std::uint64_t ended = 0;
  std::vector<int> keys; // read or written
};

struct search_result {
  verdict::kind is = verdict::ok;
  std::uint64_t states = 0;
  /// The keys' states at the end of the longest order found.
  std::vector<key_state> deepest;
};

search_result find_order(const std::vector<timed_step>& steps, std::size_t keys,
                         std::uint64_t states_max);

} // namespace praetor::actors::sim
