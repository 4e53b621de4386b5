#pragma once

#include "protocol/base/api_version.hpp"

namespace praetor::actors {

/// The version of praetor, as `praetor version` prints it.
inline constexpr const char* product_version = "0.1.0";

} // namespace praetor::actors
