#pragma once

// Random numbers from the operating system.

#include "protocol/base/prng.hpp"
#include "protocol/base/result.hpp"

#include <cstdint>
#include <string>

namespace praetor::actors {

/// A seed for a generator of random numbers.
std::uint64_t random_seed();

/// A random UUID (RFC 4122, version 4).
std::string make_uuid();

/// Only for the simulator: this thread's seeds and UUIDs then come from the
/// generator, or from the system again if it is null. Returns the previous one.
prng* replace_entropy(prng* generator);

result<std::string> make_secret_bytes(std::size_t count);

} // namespace praetor::actors
