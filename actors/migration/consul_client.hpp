#pragma once

// A server's asynchronous client of Consul's HTTP API. It takes the addresses
// and credentials from the migration record, keeps connections alive, and fails
// over to the next address. A write is repeated only if it was not sent, or
// was throttled. Forwarded requests leave rate limits to their clients.

#include "actors/messages/atoms.hpp"
#include "actors/messages/published_state.hpp"
#include "actors/runtime/loop.hpp"
#include "http/message.hpp"
#include "protocol/base/fair/client_id.hpp"
#include "protocol/model/migration/migration.hpp"

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/replies_to.hpp>
#include <caf/typed_actor.hpp>

#include <array>
#include <deque>

namespace praetor::actors {

/// Each pool has its own connections and queue, so none can starve another.
enum class consul_pool : std::uint8_t {
  mirror,   // the leader's catalog mirror
  replica,  // the leader's replica, cut-over and rollback
  requests, // forwarded requests that do not block
  watches,  // forwarded blocking queries
  polls,    // blocking queries for which `watches` has no room
  probes,   // detect a frozen server; one connection to each
};

/// Consul accepts 200 connections per client address. Three servers stay below
/// that even if they share an address.
inline constexpr std::array<std::size_t, 6> consul_pool_sizes = {20, 16, 14,
                                                                 32, 4,  16};

struct consul_request {
  consul_pool pool = consul_pool::requests;
  std::string method = "GET";
  std::string target; // percent-encoded path and query
  std::string body;
  /// Without a value, the migration's management token is sent.
  std::optional<std::string> token;
  /// Includes the time in the queue. It must exceed the `wait` of a blocking
  /// query, to which Consul adds up to a sixteenth.
  span timeout = std::chrono::seconds(10);
  std::uint64_t ticket = 0; // for `at::unwatch`
  client_id client{};
  /// Replaces the record's connection, which does not exist before the start.
  std::shared_ptr<const model::consul_connection> connection;
  /// Receives the body of a response with status 200, which may then take half
  /// of the memory. The sender must not access it until the response arrives.
  std::shared_ptr<std::deque<std::string>> body_chunks;
};

struct consul_response {
  /// Set if there is no response: `errc::in_doubt` for a write that Consul may
  /// have received, otherwise `errc::unavailable`.
  error failure{errc::ok, {}};
  int status = 0;
  std::vector<http::header> headers;
  std::shared_ptr<const std::string> body = std::make_shared<std::string>();
  modify_index index = 0; // X-Consul-Index

  bool is_ok() const { return status == 200; }
  /// Whether a rate limit rejected the request before Consul executed it.
  bool is_throttled() const;
  /// Whether the error seems to concern this request, not Consul as a whole.
  bool is_rejection() const;
  /// The failure, or the status with the beginning of the body.
  std::string error_text() const;
};

using consul_client_actor = caf::typed_actor<
    caf::replies_to<at::call, consul_request>::with<consul_response>,
    /// Fails the request with this ticket.
    caf::reacts_to<at::unwatch, std::uint64_t>,
    /// Fails all requests of the pools `mirror` and `replica`.
    caf::reacts_to<at::retire>>;

consul_client_actor
spawn_consul_client(caf::actor_system& system, io::loop& loop,
                    std::shared_ptr<const published_state> state);

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::consul_request)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::consul_response)
