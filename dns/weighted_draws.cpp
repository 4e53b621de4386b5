#include "dns/weighted_draws.hpp"

#include <algorithm>

namespace praetor::dns {
namespace {

std::uint64_t total_weight(const weight_table& table) {
  return table.empty() ? 0 : table.back().begin + table.back().weight;
}

} // namespace

void add_weight(weight_table& table, std::uint32_t position, int weight) {
  if (weight > 0)
    table.push_back(
        {total_weight(table), static_cast<std::uint32_t>(weight), position});
}

std::optional<std::uint32_t> weighted_draws::next(const weight_table& table,
                                                  prng& chance) {
  auto draws = std::min(table.size(), weighted_draws_max);
  if (drawn_.size() == draws)
    return std::nullopt;
  drawn_.reserve(draws);
  auto number = chance.below(total_weight(table) - drawn_weight_);
  // The number counts only the ranges that remain, so it skips the others.
  auto later = drawn_.begin();
  for (; later != drawn_.end() && later->begin <= number; ++later)
    number += later->weight;
  auto range = *std::prev(
      std::ranges::upper_bound(table, number, {}, &weight_range::begin));
  drawn_.insert(later, range);
  drawn_weight_ += range.weight;
  return range.position;
}

} // namespace praetor::dns
