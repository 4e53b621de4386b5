#pragma once

// The server's end of a gRPC connection: bytes of HTTP/2 go in, calls and their
// messages come out, and the other way round. Holds no socket.

#include "protocol/base/result.hpp"

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

struct nghttp2_session;

namespace praetor::http {

/// One message of a client: a proxy's first one lists all its extensions.
inline constexpr std::size_t grpc_message_bytes_max = 4 << 20; // as gRPC's own
/// Calls that are open at once, as in Consul: a dataplane makes one for each
/// DNS query. The owner of the connection limits their memory by `held_bytes`.
inline constexpr std::uint32_t grpc_calls_max = 2048;
/// Metadata of one call.
inline constexpr std::size_t grpc_metadata_bytes_max = 16 << 10;

/// Other metadata is discarded, because each entry would take far more memory
/// than its text.
inline constexpr std::array<std::string_view, 5> grpc_metadata_names = {
    "x-consul-token", "x-consul-namespace", "x-consul-partition", "user-agent",
    "traceparent"};

/// Those of gRPC's codes that we give.
enum class grpc_code {
  ok = 0,
  invalid_argument = 3,
  not_found = 5,
  permission_denied = 7,
  resource_exhausted = 8,
  failed_precondition = 9,
  unimplemented = 12,
  unavailable = 14,
  unauthenticated = 16,
};

class grpc_connection {
public:
  using call_id = std::int32_t;

  struct event {
    enum class kind { opened, message, ended };
    kind what{};
    call_id call = 0;
    std::string bytes; // opened: the path; message: its content
    std::map<std::string, std::string> metadata; // opened
    /// ended: the client has no more messages, but still reads the responses.
    bool is_half_close = false;
  };

  grpc_connection();
  ~grpc_connection();
  grpc_connection(const grpc_connection&) = delete;
  grpc_connection& operator=(const grpc_connection&) = delete;

  /// What the client's bytes say. After an error the connection is of no use,
  /// and its output tells the client why.
  result<std::vector<event>> receive(std::string_view bytes);

  /// Queues a message; ignored if the call has ended.
  void send(call_id call, std::string_view message);
  /// Ends the call after what is queued.
  void finish(call_id call, grpc_code code, std::string_view why);
  /// Queues GOAWAY (RFC 9113, section 6.8) and ends all calls as unavailable.
  void shut_down(std::string_view why);

  std::string take_output();
  /// Bytes of messages that the client has not made room for.
  std::size_t waiting() const;
  std::size_t waiting(call_id id) const;
  /// Bytes of messages that have arrived in part.
  std::size_t arriving() const;
  /// The memory of all calls, including those two kinds of messages.
  std::size_t held_bytes() const;

private:
  struct call;
  struct hooks; // nghttp2 calls them

  call* find(call_id id);
  void take_messages(call_id id, call& it);
  void answer(call_id id, call& it);

  std::unique_ptr<nghttp2_session, void (*)(nghttp2_session*)> session_;
  std::map<call_id, std::unique_ptr<call>> calls_;
  std::vector<event> events_;
};

} // namespace praetor::http
