#pragma once

// Random numbers from the operating system.

#include "protocol/base/result.hpp"

#include <cstdint>
#include <string>

namespace praetor::actors {

/// A seed for a generator of random numbers.
std::uint64_t random_seed();

/// A random UUID (RFC 4122, version 4).
std::string make_uuid();

result<std::string> make_secret_bytes(std::size_t count);

} // namespace praetor::actors
