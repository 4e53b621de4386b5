#pragma once

// Numbers addresses in the order in which they are met: a hash table with
// linear probing, in one block of memory.

#include "protocol/base/assert.hpp"

#include <cstdint>
#include <optional>
#include <vector>

namespace praetor::storage {

class address_numbers {
public:
  /// For at most so many addresses.
  explicit address_numbers(std::size_t count_max)
      : count_max_(count_max), slots_(count_max + count_max / 4 + 1) {
    PRAETOR_ASSERT(slots_.size() <= UINT32_MAX);
  }

  /// The number of an address that was met before. Any other gets the next one,
  /// counted from 0.
  std::optional<std::size_t> find_or_add(const void* address) {
    constexpr std::uint64_t golden_ratio = 0x9E3779B97F4A7C15;
    auto hash = reinterpret_cast<std::uintptr_t>(address) * golden_ratio >> 32;
    auto at = hash * slots_.size() >> 32;
    for (; slots_[at] != 0; at = at + 1 < slots_.size() ? at + 1 : 0)
      if (addresses_[slots_[at] - 1] == address)
        return slots_[at] - 1;
    PRAETOR_ASSERT(addresses_.size() < count_max_);
    addresses_.push_back(address);
    slots_[at] = static_cast<std::uint32_t>(addresses_.size());
    return std::nullopt;
  }

private:
  std::size_t count_max_;
  std::vector<std::uint32_t> slots_; // a number plus one; 0: empty
  std::vector<const void*> addresses_;
};

} // namespace praetor::storage
