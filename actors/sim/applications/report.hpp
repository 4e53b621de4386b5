#pragma once

// What the simulated applications have experienced in one run or in many.

#include "protocol/base/time.hpp"

#include <cstdint>
#include <iosfwd>
#include <map>
#include <span>
#include <string>

namespace praetor::actors::sim {

/// A fault of the product that does not fail a run yet.
struct known_failure {
  std::string_view name;
  std::string_view about;
};

/// A violation whose name is not in this list fails the run.
std::span<const known_failure> known_failures();

struct caller_report {
  std::uint64_t answers = 0; // that were judged
  /// These are summed over the callers.
  span observed{};
  span with_dead_instance{};
  span without_healthy_instance{};
  span with_error{};
  /// The number of runs that had each known failure.
  std::map<std::string, std::uint64_t> known;

  void add(const caller_report& other);
  /// Lines for the summary of `praetor sim`; none without callers.
  std::string summary() const;
  /// One line, which `decode` reads in the parent of a run's process.
  std::string encode() const;
  static caller_report decode(std::istream& line);
};

} // namespace praetor::actors::sim
