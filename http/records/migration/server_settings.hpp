#pragma once

// Compares the settings of a Consul server with those of a praetor server.

#include <string>
#include <string_view>
#include <vector>

namespace praetor::http {

struct setting_difference {
  std::string text;
  /// praetor would reject requests that Consul accepts, or authorize them
  /// differently.
  bool is_blocking = false;
};

/// `consul_self` is Consul's /v1/agent/self, and `own` is our `DebugConfig`.
std::vector<setting_difference>
compare_server_settings(std::string_view consul_self, std::string_view own);

} // namespace praetor::http
