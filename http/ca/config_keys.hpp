#pragma once

// Keys that a stored CA configuration may have with any value. Such
// configurations must keep working, so a bad key causes only a warning.

#include <optional>
#include <string>
#include <vector>

namespace praetor::http::ca {

/// `CSRMaxPerSecond`, unless it is absent or invalid. 0 means no limit.
std::optional<double> signing_rate(const std::string& config_json);

/// One message for each key that has no effect. It never includes the value.
std::vector<std::string> config_warnings(const std::string& config_json);

} // namespace praetor::http::ca
