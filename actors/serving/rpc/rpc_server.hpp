#pragma once

#include "actors/runtime/loop.hpp"
#include "actors/serving/clients/accounting.hpp"
#include "actors/serving/clients/outcomes.hpp"
#include "actors/serving/request_times.hpp"
#include "actors/serving/rpc/change_notifier.hpp"
#include "actors/serving/rpc/hashed_tokens.hpp"
#include "actors/serving/serving.hpp"
#include "actors/serving/views/view_publisher.hpp"
#include "actors/transport/reply_parts.hpp"
#include "http/routes/placement.hpp"

namespace praetor::actors {

/// Nodes for which the routes' view of them is kept.
inline constexpr std::size_t contexts_kept_max = 1024;

/// The calls of all loops that are open and do not wait for a change.
using running_calls = std::atomic<std::size_t>;
struct end_running {
  void operator()(running_calls* count) const { --*count; }
};

struct rpc_server_parts {
  rpc_server_parts() = default;
  const serving_parts* with = nullptr;
  io::carrier* carrier = nullptr; // to the leader's `rpc_server`
  dns_responder_actor dns;        // without recursors, on the same loop
  change_notifier_actor notifier; // null: polls are not understood
  std::uint64_t seed = 1;
  std::shared_ptr<running_calls> running = std::make_shared<running_calls>();
  /// This server's limit for the body of a request; empty: none.
  std::function<std::uint64_t(const http::request&)> body_bytes_max;
};

/// Carries out requests of agents without a state of their own, and of
/// servers of other datacenters, as if their clients had asked here. Each
/// client loop has one, and all requests of a node reach the same one.
struct rpc_server_state : rpc_server_parts {
  rpc_server_state() = default;
  static inline const char* name = "rpc_server";

  struct call {
    std::uint64_t ticket = 0;        // the caller's
    std::uint64_t remote_ticket = 0; // in another datacenter
    std::function<void(remote_reply)> deliver;
    caf::strong_actor_ptr sender; // of a forwarded HTTP request
    std::function<void(const model::outcome&)> on_outcome; // an agent's write
    std::shared_ptr<const http::read_action> asked;        // while it watches
    bool is_remote = false; // another datacenter carries it out
    bool is_led = false;    // the leader does, as our state falls behind
    bool takes_parts = false;
    // -- for the `reply_facts`
    bool reports_state_index = false;
    bool wants_facts = false;
    std::uint64_t held_body = 0;
    modify_index read_from = 0;
    modify_index written_at = 0;
    std::optional<std::string> grant_token;
    bool was_hashed = false; // `grant_token` was a `hashed_token`

    std::optional<std::string> throttled_view_token;
    bool is_write = false;
    bool awaits_leader = false;     // a write that has not been proposed yet
    bool awaits_state = false;      // likewise, while it is being authorized
    std::function<void()> redirect; // see `responder`
    model::author by;               // whose request it is
    std::string client_name;
    std::string acl_datacenter; // see `responder`
    request_notes_ptr notes = {};
    request_usage usage;
    outcome_watch watch;
    std::size_t request_bytes = 0;
    std::unique_ptr<running_calls, end_running> counted_in; // until it waits
    memory_charge charge;                                   // while it waits
    std::shared_ptr<client_presence> presence;              // created on demand
  };

  server_tag tag{};
  std::unique_ptr<responder> answers;             // the server's own
  std::map<std::uint64_t, call> calls;            // by our own number
  std::map<std::uint64_t, std::uint64_t> numbers; // by ticket
  std::uint64_t next_number = 1;
  reply_rests rests{1};
  std::optional<timer_id> rests_timer;
  std::unique_ptr<view_publisher> views;
  std::optional<timer_id> views_timer;
  hashed_token_index hashed_tokens;
  /// By the node's name, and whether it is shown addresses for outside.
  std::map<std::pair<std::string, bool>, http::node_context> contexts;
};

using rpc_server_ptr = io::pinned_ptr<rpc_server_actor, rpc_server_state>;

/// Opens a call whose response goes to `deliver`. If too many are open,
/// delivers an error at once and returns nothing. Urgent calls have a reserve.
std::optional<open_request>
begin_call(rpc_server_ptr self, model::author requester,
           std::function<void(remote_reply)> deliver, bool is_urgent = false);

/// Counts a forwarded request and applies all limits. If it returns false, the
/// request has been rejected or is about to be. In call_admission.cpp.
bool admit_call(rpc_server_state& server, const open_request& call,
                const remote_request& origin, const http::request& request,
                const http::routed& routed);

/// Replaces the `hashed_token` of the terms by a secret in the request's
/// headers, or returns the response.
std::optional<remote_reply> admit_hashed_token(rpc_server_state& server,
                                               remote_request& origin,
                                               const request_terms& terms);

/// The grant for a response with this status, which may state a log index.
std::optional<token_grant> grant_for(const serving_parts& with,
                                     const std::string& token, int status,
                                     bool has_index = false);

const http::node_context& context_of(rpc_server_state& state,
                                     const remote_request& asked);
/// Empty unless the request is for an ACL route, on behalf of another
/// datacenter.
std::string acl_datacenter_of(const serving_parts& with,
                              const http::request& request);
/// Applies this server's limit to the body of a forwarded request. Removes and
/// returns a body that exceeds it.
std::string limit_body(const rpc_server_state& state, http::request& request);

/// For a call that may wait long. An eviction arrives as a `watch_answer`.
void charge_waiting_call(rpc_server_ptr self, std::uint64_t number);

bool must_forward_to_leader(http::runs_on node, const shared_state& source);

rpc_server_actor::behavior_type
rpc_server(rpc_server_ptr self, std::shared_ptr<rpc_server_parts> parts);

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(
    std::shared_ptr<praetor::actors::rpc_server_parts>)
