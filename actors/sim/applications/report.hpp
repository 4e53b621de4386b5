#pragma once

// What the simulated applications have experienced in one run or in many.

#include "protocol/base/time.hpp"

#include <cstdint>
#include <iosfwd>
#include <string>

namespace praetor::actors::sim {

struct caller_report {
  std::uint64_t answers = 0; // that were judged
  /// These are summed over the callers.
  span observed{};
  span with_dead_instance{};
  span without_healthy_instance{};
  span with_error{};

  void add(const caller_report& other);
  /// Lines for the summary of `praetor sim`; none without callers.
  std::string summary() const;
  /// One line, which `decode` reads in the parent of a run's process.
  std::string encode() const;
  static caller_report decode(std::istream& line);
};

} // namespace praetor::actors::sim
