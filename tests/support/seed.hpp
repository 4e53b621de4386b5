#pragma once

// The seed of every random choice in a test run, so that one number brings a
// failure back.

#include <cstdint>

namespace praetor::tests {

/// From --seed, else from the environment's PRAETOR_SEED, else 1. Draw from
/// it through `prng`, with a different constant added in each test.
std::uint64_t seed();

/// How many seeds a sweep runs: `full`, a tenth of that with --short-sweeps, or
/// one if a seed is being replayed.
std::uint64_t sweep_size(std::uint64_t full);

} // namespace praetor::tests
