#pragma once

#include "protocol/base/time.hpp"

#include <optional>
#include <string_view>

namespace praetor {

/// Parses a duration in Go's syntax that may start with a number of days, such
/// as "1d", "1.5d" or "2d12h". A day has 24 hours.
std::optional<span> parse_duration_with_days(std::string_view text);

} // namespace praetor
