#pragma once

// Spreads the periodic requests of agents, so that the servers' load neither
// comes in bursts nor grows in proportion to the cluster.

#include "protocol/base/prng.hpp"
#include "protocol/base/time.hpp"

#include <bit>

namespace praetor {

/// Up to this size, periods have their base length, as in Consul.
inline constexpr std::size_t small_cluster_members = 128;

/// Adds the base length each time that the cluster doubles beyond that size.
inline span scaled_period(span base, std::size_t members) {
  auto excess = members == 0 ? 0 : (members - 1) / small_cluster_members;
  return base * (1 + static_cast<span::rep>(std::bit_width(excess)));
}

/// A random duration from `least` up to, but not including, `bound`.
inline span random_between(prng& rng, span least, span bound) {
  PRAETOR_ASSERT(least < bound);
  auto range = static_cast<std::uint64_t>((bound - least).count());
  return least + span{static_cast<span::rep>(rng.below(range))};
}

/// Shortens a period by up to a tenth, so that agents drift apart.
inline span jittered(prng& rng, span period) {
  return random_between(rng, period - period / 10, period);
}

} // namespace praetor
