#pragma once

// Draws instances in proportion to their weights, without replacement.

#include "protocol/base/prng.hpp"

#include <cstdint>
#include <optional>
#include <vector>

namespace praetor::dns {

/// Each draw takes time for all earlier ones, and clients try only the first
/// few addresses. This also fills a response without EDNS.
inline constexpr std::size_t weighted_draws_max = 16;

/// An instance owns as many consecutive numbers as its weight.
struct weight_range {
  std::uint64_t begin = 0;
  std::uint32_t weight = 0;
  std::uint32_t position = 0; // of the instance
};
using weight_table = std::vector<weight_range>;

/// Instances without a positive weight are left out.
void add_weight(weight_table& table, std::uint32_t position, int weight);

class weighted_draws {
public:
  /// The position of an instance that was not drawn yet. Every call must pass
  /// the same table.
  std::optional<std::uint32_t> next(const weight_table& table, prng& chance);

private:
  weight_table drawn_; // sorted by `begin`
  std::uint64_t drawn_weight_ = 0;
};

} // namespace praetor::dns
