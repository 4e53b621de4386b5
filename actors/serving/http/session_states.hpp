#pragma once

// The two state machines of an HTTP session: the phase of its connection, and
// its activity, which tracks the single request in progress.

#include "actors/messages/remote.hpp"
#include "actors/serving/http/audit_trail.hpp"
#include "http/message.hpp"
#include "protocol/base/fair/fair_quota.hpp"

#include <cstdint>
#include <memory>
#include <string>
#include <variant>

namespace praetor::actors {

// -- the connection -----------------------------------------------------------
//
//   handshake -> open --------> draining -------------> lingering
//                 |                |                       ^
//                 | client EOF     | client EOF            |
//                 v                v                       |
//             half_closed ---> half_closed_draining -------+
//
// A socket error or an expired deadline closes the session in any phase.

enum class connection_phase : std::uint8_t {
  handshake,   ///< The TLS handshake deadline is running.
  open,        ///< Requests are received and served.
  half_closed, ///< The client sent EOF; its buffered requests are still served.
  draining,    ///< The last response is queued but not completely written.
  half_closed_draining, ///< Draining, and the client sent EOF.
  lingering, ///< All output is written. Input is discarded until the close.
};

enum class connection_event : std::uint8_t {
  handshake_done,
  client_eof,
  last_response_queued,
  output_flushed,
};

/// True if the client has sent EOF and still has responses to receive.
constexpr bool is_half_closed(connection_phase phase) {
  return phase == connection_phase::half_closed ||
         phase == connection_phase::half_closed_draining;
}

/// True once the session has queued its last response.
constexpr bool is_closing(connection_phase phase) {
  return phase == connection_phase::draining ||
         phase == connection_phase::half_closed_draining ||
         phase == connection_phase::lingering;
}

/// Returns the phase after `event`. An event that does not apply to `phase`
/// leaves it unchanged.
constexpr connection_phase next_phase(connection_phase phase,
                                      connection_event event) {
  using enum connection_phase;
  switch (event) {
  case connection_event::handshake_done:
    return phase == handshake ? open : phase;
  case connection_event::client_eof:
    if (phase == open)
      return half_closed;
    return phase == draining ? half_closed_draining : phase;
  case connection_event::last_response_queued:
    if (phase == open)
      return draining;
    return phase == half_closed ? half_closed_draining : phase;
  case connection_event::output_flushed:
    return is_closing(phase) ? lingering : phase;
  }
  return phase;
}

// -- the request in progress --------------------------------------------------
//
//   From              Event                             To
//   awaiting_request  headers announce a large body     authorizing_body
//   authorizing_body  the body is accepted or rejected  awaiting_request
//   awaiting_request  a request is complete             active_request
//   active_request    the response is queued            awaiting_request
//   active_request    a server-sent event is queued     between_events
//   between_events    the next query starts             active_request
//   active_request    /v1/agent/monitor is authorized   streaming_log

/// The stages of an `active_request`. Each request starts as `executing`.
namespace request_stage {

/// This node's handlers are working on the request.
struct executing {
  /// The request is a write or a non-stale read. On a follower, its errors are
  /// formatted as RPC errors, as in Consul.
  bool needs_leader = false;
  bool can_redirect = false; // see `responder`
};

/// A blocking query is registered with `blocking_queries`.
struct blocked {
  std::shared_ptr<const http::read_action> query;
};

/// Another node executes the request.
struct forwarded {
  /// The actor that relays the request, and cancels it if the client leaves.
  enum class relay : std::uint8_t {
    cluster_client,
    datacenter_router,
    agent_cache
  };

  std::uint64_t ticket = 0;
  relay via = relay::cluster_client;
};

/// The response exists, but waits for compression or for its audit log entry.
struct responding {};

using any = std::variant<executing, blocked, forwarded, responding>;

} // namespace request_stage

/// No request is in progress, although part of one may have arrived.
struct awaiting_request {};

/// Reading is paused until the request's token is known to allow a large body.
struct authorizing_body {};

/// A request that sends or receives its archive in steps (snapshot_stream.hpp).
struct snapshot_stream {
  enum class direction : std::uint8_t { download, upload };

  direction mode = direction::download;
  std::string id = {};      // empty until the first step has its response
  std::uint64_t offset = 0; // of the next chunk
  bool is_between_steps = false;
  /// The relay of the first step; none if this server has executed it.
  std::optional<request_stage::forwarded::relay> via = {};
};

/// A request has been received and its response is not queued yet.
struct active_request {
  std::shared_ptr<http::request> request;
  /// The request is the next query of an event stream whose response headers
  /// have already been sent.
  bool continues_event_stream = false;
  request_stage::any stage = request_stage::executing{};
  std::unique_ptr<audit_note> audit = nullptr; // null unless it is audited
  std::unique_ptr<snapshot_stream> snapshot = nullptr;
  quota_lease window_place = nullptr; // of a large request
  bool has_turn = false;
  update_listener on_update = nullptr; // only from `own_api`
};

/// An event stream is open, and its next query has not started yet.
struct between_events {
  std::shared_ptr<http::request> next_query;
  instant not_before{};
};

/// The agent's log is streamed to the client until the connection closes.
struct streaming_log {
  /// With ACLs, lines are buffered until the token has been authorized again.
  struct acl_check {
    std::string token;
    std::string pending_lines;
  };

  std::uint64_t subscription = 0;           // with the `log_hub`
  std::unique_ptr<acl_check> acl = nullptr; // null if ACLs are disabled
};

using session_activity =
    std::variant<awaiting_request, authorizing_body, active_request,
                 between_events, streaming_log>;

/// True from the first server-sent event until the end of the stream.
inline bool is_streaming_events(const session_activity& activity) {
  if (auto* active = std::get_if<active_request>(&activity))
    return active->continues_event_stream;
  return std::holds_alternative<between_events>(activity);
}

/// Returns the active request's stage if it is a `Stage`, and null otherwise.
template <class Stage>
const Stage* stage_if(const session_activity& activity) {
  auto* active = std::get_if<active_request>(&activity);
  return active ? std::get_if<Stage>(&active->stage) : nullptr;
}

} // namespace praetor::actors
