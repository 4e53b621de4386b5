#pragma once

#include "protocol/base/api_version.hpp"

namespace praetor::actors {

/// The version of praetor, as `praetor version` prints it.
extern const char* const product_version;
/// The abbreviated commit, or "unknown". scripts/version.py defines both.
extern const char* const product_commit;

} // namespace praetor::actors
