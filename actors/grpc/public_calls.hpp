#pragma once

// The calls to Consul's public gRPC services on one connection. The loop's
// `grpc_api` actor executes them.

#include "actors/messages/interfaces.hpp"
#include "http/grpc_connection.hpp"

namespace praetor::actors {

/// A watch ends if its client leaves more than this unread.
inline constexpr std::size_t grpc_watch_unread_bytes_max = 256 << 10;

/// A message for the client, the end of the call, or both. Local.
struct grpc_output {
  std::int32_t call = 0;
  std::shared_ptr<const std::string> message;
  std::optional<http::grpc_code> code = {};
  std::string cause = {};
  bool is_authenticated = false; // the client has shown valid credentials
};

using grpc_client_actor =
    caf::typed_actor<caf::reacts_to<at::report, grpc_output>>;

/// Local.
struct grpc_call {
  grpc_client_actor session;
  std::int32_t id = 0;
  std::string path = {};
  std::map<std::string, std::string> metadata = {};
  std::string address = {}; // of the client
  std::string message = {};
};

using grpc_api_actor =
    caf::typed_actor<caf::reacts_to<at::call, grpc_call>,
                     /// Cancels the call with this session and ID.
                     caf::reacts_to<at::unwatch, grpc_call>,
                     /// Timer: update the watches and check their tokens.
                     caf::reacts_to<at::tick>>;

class public_calls {
public:
  public_calls() = default;
  /// `session` and `connection` outlive this. Without `api`, it takes no call.
  public_calls(caf::scheduled_actor* session, grpc_api_actor api,
               http::grpc_connection& connection, std::string address);

  /// Returns false if the event belongs to another service.
  bool take(const http::grpc_connection::event& event);
  void deliver(const grpc_output& output);
  void cancel_all();

  /// Whether the client has authenticated, has a call in progress, or has had a
  /// successful one since this function was last called.
  bool keeps_open();
  /// The size of the requests of the open calls.
  std::size_t held_bytes() const;
  std::size_t size() const { return calls_.size(); }
  /// The token of the latest successful call that had one, or empty.
  const std::string& verified_token() const { return verified_token_; }

private:
  struct open_call {
    std::unique_ptr<grpc_call> request; // until its message arrives
    std::size_t bytes = 0;
    std::string token;
  };

  grpc_call make_call(std::int32_t id) const;
  void cancel(std::int32_t id);

  caf::scheduled_actor* session_ = nullptr;
  grpc_api_actor api_;
  http::grpc_connection* connection_ = nullptr;
  std::string address_;
  std::string verified_token_;
  std::map<std::int32_t, open_call> calls_;
  bool is_authenticated_ = false;
  bool was_used_ = false;
};

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::grpc_output)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::grpc_call)
