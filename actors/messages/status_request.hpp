#pragma once

// A probe asks a server for its status. It is a request for /v1/status/leader
// with an additional header.

#include "actors/messages/remote.hpp"

namespace praetor::actors {

inline constexpr const char* status_probe_target = "/v1/status/leader";
inline constexpr const char* known_index_header = "X-Praetor-Known-Index";
inline constexpr const char* is_current_header = "Current";

/// The response names the cluster only if the probe is given a minimum index.
inline remote_request make_status_probe() {
  return {.method = "GET",
          .target = status_probe_target,
          .headers = {{known_index_header, "0"}}};
}

/// Every supported release says in its response whether it is current.
inline bool is_from_supported_release(const remote_reply& reply) {
  return !header_of(reply, is_current_header).empty();
}

} // namespace praetor::actors
