#pragma once

#include "actors/base/log.hpp"
#include "actors/net/byte_stream.hpp"
#include "actors/runtime/loop.hpp"
#include "actors/serving/clients/accounting.hpp"
#include "actors/serving/clients/outcomes.hpp"
#include "actors/serving/http/audit_trail.hpp"
#include "actors/serving/http/lookup_watch.hpp"
#include "actors/serving/http/session_states.hpp"
#include "actors/serving/open_request.hpp"
#include "actors/serving/request_times.hpp"
#include "actors/serving/serving.hpp"
#include "http/connection.hpp"
#include "http/routes/router.hpp"
#include "protocol/base/fair/client_window.hpp"

namespace praetor::actors {

/// Backpressure: a session starts no request while this much output is queued.
inline constexpr std::size_t queued_output_bytes_max = 256 * 1024;

/// A request must be complete this long after its first byte, so that a slow
/// client cannot occupy a session indefinitely.
inline constexpr span request_time_max = std::chrono::seconds(60);

/// A client that reads none of its queued output for this long is disconnected.
inline constexpr span response_stall_max = std::chrono::seconds(60);

/// Input is read and discarded this long after the last response. Closing a
/// socket with unread input sends a TCP reset, which can destroy the response.
inline constexpr span linger = std::chrono::milliseconds(500);

/// Limits a blocking or forwarded request after the client's EOF, because TCP
/// does not distinguish a half-closed client from one that has gone away.
inline constexpr span half_closed_wait_max = std::chrono::seconds(10);

/// The large requests of one client that a loop has in progress. Decoded, each
/// takes many times its size, and delays other clients' writes in the Raft log.
inline constexpr std::size_t large_requests_bytes_max = 2U << 20;

/// The dependencies shared by all sessions of one loop. It outlives them.
struct http_services : serving_parts {
  const std::string* date = nullptr; // the current value of the Date header
  http::limits bounds;
  /// The time limit of the TLS handshake.
  span handshake_max = std::chrono::seconds(5);
  http_timeouts timeouts;
  /// Implements `allow_write_http_from`. If empty, every address may write.
  std::function<bool(const std::string& address)> may_write;
  log_hub* log = nullptr;
  audit_trail* audit = nullptr; // null if the audit log is disabled
  /// True on a client agent, which forwards state requests to a server.
  bool has_no_state = false;
  /// Generates the nonzero ID of a forwarded request.
  std::function<std::uint64_t()> next_ticket;
  mutable client_window large_requests{large_requests_bytes_max};
};

/// A session has one timer. The time limit that it enforces depends on the
/// connection phase and the activity.
struct session_deadline {
  enum class awaiting : std::uint8_t { other, next_request, request_header };

  awaiting purpose = awaiting::other;
  timer_id timer;
  std::uint64_t id = 0;         // expiry messages with another ID are outdated
  std::size_t queued_bytes = 0; // the unwritten output when the timer was set

  bool is_set() const { return timer.generation != 0; }
};

/// One HTTP connection. It feeds bytes to `http::connection` and executes the
/// parsed requests one at a time. session_states.hpp has the transitions.
struct http_session_state {
  http_session_state() = default;
  ~http_session_state();
  static inline const char* name = "http_session";

  template <class Activity>
  bool is() const {
    return std::holds_alternative<Activity>(activity);
  }
  /// True if request `id` is still in progress. Asynchronous replies check this
  /// first, because the client may have disconnected meanwhile.
  bool is_active(std::uint64_t id) const {
    return id == request_id && is<active_request>();
  }
  /// The request in progress, which must exist.
  active_request& active() {
    auto* current = std::get_if<active_request>(&activity);
    PRAETOR_ASSERT(current);
    return *current;
  }
  void advance_phase(connection_event event) {
    phase = next_phase(phase, event);
  }
  bool has_output_backlog() const {
    return stream->queued_bytes() >= queued_output_bytes_max;
  }

  const http_services* services = nullptr;
  std::unique_ptr<responder> request_responder; // for `active_request`
  std::unique_ptr<responder> body_responder;    // for `authorizing_body`
  std::unique_ptr<io::byte_stream> stream;
  std::unique_ptr<http::connection> connection;
  connection_phase phase = connection_phase::open;
  bool is_stream_periodic = false; // else a stream has server-sent events
  bool has_charged_input = false;
  session_activity activity;
  /// Incremented for each `active_request` and each `authorizing_body`.
  std::uint64_t request_id = 0;
  session_deadline deadline;
  request_times times;
  request_usage usage;
  outcome_watch outcome;
  lookup_watch lookup;
  /// Identifies the client to `blocking_queries`. It is reused across queries.
  waiting_client_ptr client;
};

using http_session_ptr = io::pinned_ptr<http_session_actor, http_session_state>;

/// The stream needs the session's handle, so it is created afterwards and
/// arrives in the first message, `adopt`.
http_session_actor::behavior_type http_session(http_session_ptr self,
                                               const http_services* services);

std::string client_address(const http_session_state& state);
/// The ACL token of the active request. It is not needed if ACLs are disabled.
std::string active_token(http_session_state& state);
open_request active_handle(http_session_ptr self);
/// Responds to the active request. A large body is compressed off the loop.
void send_response(http_session_ptr self, const http::rendered_ptr& response,
                   const http::read_source* source = nullptr,
                   bool matched = true);

// -- session_forwarding.cpp ---------------------------------------------------

/// The client's own token, or that of the agent for those without one.
std::string token_for(const http_services& services,
                      const http::request& asked);

/// With a ticket of its own.
remote_request to_remote(const http_services& services,
                         const http::request& asked);

/// Forwards the active request to a server of the local datacenter.
/// `routed` is null if it is for another one.
void forward_to_server(http_session_ptr self, const http::routed* routed);
void forward_to_datacenter(http_session_ptr self,
                           const http::forward_action& action);
/// Forwards a request that this server has already begun to execute.
void redirect_to_leader(http_session_ptr self);

// -- body_gate.cpp ------------------------------------------------------------
// Authorizes a large request body from its headers, before an HTTP session
// buffers any of it.

/// The response to a write from outside `allow_write_http_from`.
inline constexpr const char* write_restricted = "Access is restricted";

/// Returns the responder for `authorizing_body`. It calls `resume` after a
/// decision that was made asynchronously.
std::unique_ptr<responder> make_body_gate(http_session_ptr self,
                                          std::function<void()> resume);

/// Accepts or rejects a large body if one is pending. The session stays in
/// `authorizing_body` while the token is being resolved.
void authorize_body(http_session_ptr self);

// -- session_admission.cpp ----------------------------------------------------

/// These count the usage and the outcome of the active request. Without a
/// response, its client has disconnected.
void begin_counting(http_session_state& session, const open_request& call,
                    const std::string& token);
void end_counting(http_session_state& session, const http::rendered* response);

/// Counts the active request and applies all limits. If it returns false, the
/// request has been rejected or is about to be.
bool admit_active_request(http_session_state& session, const open_request& call,
                          const http::routed& routed, const std::string& token);

// -- session_account.cpp ------------------------------------------------------
// The memory and the time that a session takes from its client's share.

/// Charges the buffered input and the request in progress.
void charge_session(http_session_state& session);

/// A client agent forwards tokens without resolving them. When connections are
/// many, this resolves the token and moves the connection to its account.
void identify_connection(http_session_state& session, const open_request& call,
                         const std::string& token);

/// Whether the active request must pass `wait_for_turn` before it is decoded.
bool must_wait(http_session_state& session);
void wait_for_turn(const open_request& call, http_session_state& session,
                   const std::string& token,
                   const std::function<void()>& resume);

/// Releases what other actors hold for the request of a disconnected client.
void cancel_active_request(http_session_ptr self);

// -- in_process.cpp -----------------------------------------------------------
// The session's side of `own_api`, whose requests and responses are messages.
// Streamed responses are not supported.

/// Makes `call` the active request, or rejects it and returns false.
bool activate_in_process(http_session_state& session,
                         const remote_request& call,
                         caf::response_promise caller);

void respond_in_process(io::byte_stream& stream, const http::rendered& response,
                        const http::read_source* source);

// -- view_requests.cpp --------------------------------------------------------
// The HTTP requests that the agent's views serve instead of a server.

/// Returns false if the active request must be forwarded as it is.
bool serve_from_view(http_session_state& session, const open_request& call,
                     http::routed& routed);

/// Responds from the store, or sends the request through it.
/// Returns false, without any effect, if the store has no use for it.
bool serve_through_store(http_session_state& session, const open_request& call,
                         remote_request& rpc, const http::routed* routed);
/// Counts a forwarded request that has failed.
void count_failed_rpc(const http_services& services, const remote_reply& reply);

/// Withdraws the request of a disconnected client.
void cancel_view_request(const http_services& services, std::uint64_t ticket);

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(const praetor::actors::http_services*)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::stream_handover)
