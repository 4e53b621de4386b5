#pragma once

// What a node of `radix_tree` knows of the stamps below it. A stamp is a number
// that a function object tells of each value, such as the index of its change.

#include <algorithm>
#include <cstdint>
#include <limits>

namespace praetor::storage {

struct no_stamps {
  void take_value(const auto&) {}
  void take(const no_stamps&) {}
};

template <class Stamp>
struct highest_stamp {
  std::uint64_t highest = 0;

  void take_value(const auto& value) { take({Stamp()(value)}); }
  void take(const highest_stamp& below) {
    highest = std::max(highest, below.highest);
  }
};

template <class Stamp>
struct stamp_range {
  std::uint64_t lowest = std::numeric_limits<std::uint64_t>::max();
  std::uint64_t highest = 0;

  void take_value(const auto& value) { take({Stamp()(value), Stamp()(value)}); }
  void take(const stamp_range& below) {
    lowest = std::min(lowest, below.lowest);
    highest = std::max(highest, below.highest);
  }
};

} // namespace praetor::storage
