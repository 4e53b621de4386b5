#pragma once

// Responds with status 429 to connections beyond http_max_conns_per_client.

#include "actors/serving/http/http_session.hpp"

namespace praetor::actors {

/// Excess connections that stay open for their response, per address and in
/// total, and for how long.
inline constexpr int excess_connections_per_client_max = 64;
inline constexpr std::size_t excess_connections_max = 256;
inline constexpr span excess_connection_time_max = std::chrono::seconds(3);

std::string excess_connection_response();

struct excess_connection_state {
  excess_connection_state() = default;
  static constexpr const char* name = "excess_connection";
  std::unique_ptr<io::byte_stream> stream;
  timer_id deadline;
  bool has_responded = false;
};

using excess_connection_ptr =
    io::pinned_ptr<http_session_actor, excess_connection_state>;

/// Takes the place of an `http_session`. It discards the request, because
/// closing a socket with unread input resets it, which can lose the response.
http_session_actor::behavior_type
excess_connection(excess_connection_ptr self, const http_services* services);

} // namespace praetor::actors
