#pragma once

#include "protocol/base/assert.hpp"
#include "protocol/base/time.hpp"

#include <cstdint>

namespace praetor::io {

/// Converts a delay for a libuv timer. Rounds up, so that the timer never fires
/// early.
inline std::uint64_t to_milliseconds(span delay) {
  PRAETOR_ASSERT(delay >= span{});
  return static_cast<std::uint64_t>(
      std::chrono::ceil<std::chrono::milliseconds>(delay).count());
}

} // namespace praetor::io
