#pragma once

// Shared by the commands that run proxies.

#include "http/cli/call.hpp"

namespace praetor::http::cli {

/// Prints an error behind the mark "==>", as these commands do.
int refuse_marked(call& c, const std::string& text);

/// The id of the one sidecar of a service instance on this agent.
result<std::string> sidecar_of(const client::client& api,
                               const std::string& instance);

status register_proxy(const client::client& api,
                      const boost::json::value& what);

inline bool is_any_address(std::string_view address) {
  return address.empty() || address == "0.0.0.0" || address == "::";
}

/// A variable of the environment, or "".
std::string environment_text(const char* name);

} // namespace praetor::http::cli
