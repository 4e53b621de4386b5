#pragma once

#include "actors/base/lab_machine.hpp"
#include "actors/base/random.hpp"

#include <utility>

namespace praetor::actors::sim {

/// While it exists, it replaces what actors read from the process instead of
/// their node: the wall clock, the seeds of their generators and new UUIDs.
class simulated_machine {
public:
  explicit simulated_machine(std::uint64_t seed) : entropy_(seed) {}
  ~simulated_machine() {
    own_lab_machine = previous_clocks_;
    replace_entropy(previous_entropy_);
  }
  simulated_machine(const simulated_machine&) = delete;
  simulated_machine& operator=(const simulated_machine&) = delete;

  void set_time(instant now, wall_ns day_one) {
    clocks_.now.store(now, std::memory_order_relaxed);
    clocks_.wall.store(day_one + now.time_since_epoch().count(),
                       std::memory_order_relaxed);
  }

private:
  prng entropy_;
  lab_machine clocks_;
  lab_machine* previous_clocks_ = std::exchange(own_lab_machine, &clocks_);
  prng* previous_entropy_ = replace_entropy(&entropy_);
};

} // namespace praetor::actors::sim
