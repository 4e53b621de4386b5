#pragma once

#include <cstdint>

namespace praetor::health {

enum class severity : std::uint8_t { error, warning, note };

} // namespace praetor::health
