#pragma once

// Executes the calls to Consul's public gRPC services for the connections of
// one loop. Each call starts as a request to this agent's HTTP API. A watch
// then is only an entry in a table, and all watches share their encoded
// messages.

#include "actors/grpc/public_calls.hpp"
#include "actors/serving/http/http_session.hpp"
#include "actors/serving/http/own_api.hpp"
#include "http/grpc/calls.hpp"

namespace praetor::actors {

/// How often a loop with watches compares their messages with the state.
inline constexpr span grpc_watch_interval = std::chrono::milliseconds(250);
/// The token of a watch is checked this often, and before each message.
inline constexpr span grpc_token_interval = std::chrono::seconds(1);

struct grpc_api_parts {
  const http_services* services = nullptr;
  own_api::opener open_api;
  dns_responder_actor dns;
};

struct grpc_api_state {
  grpc_api_state() = default;
  static inline const char* name = "grpc_api";

  using message_ptr = std::shared_ptr<const std::string>;
  using call_key = std::pair<grpc_client_actor, std::int32_t>;
  struct running_call {
    http::grpc::translated_call request;
    std::string address;
    own_api api;
    bool is_idle_watch = false; // no check of its token is in progress
    instant next_check;
    message_ptr sent;
  };

  std::shared_ptr<const grpc_api_parts> parts;
  std::map<call_key, running_call> calls;
  /// The latest messages of the watches; null until they have content.
  message_ptr lan_servers;
  message_ptr wan_servers;
  message_ptr roots;
  bool is_tick_scheduled = false;
};

using grpc_api_ptr = io::pinned_ptr<grpc_api_actor, grpc_api_state>;

grpc_api_actor::behavior_type
grpc_api(grpc_api_ptr self, std::shared_ptr<const grpc_api_parts> parts);

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(
    std::shared_ptr<const praetor::actors::grpc_api_parts>)
