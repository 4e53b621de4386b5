#pragma once

// One gRPC connection of a proxy, or of a program that finds services by
// itself. For each stream of configuration on it, the session has `proxy_feeds`
// follow what concerns the client, and sends it what follows from the answers.

#include "actors/messages/proxy_board.hpp"
#include "actors/proxies/feeds.hpp"
#include "actors/serving/http_session.hpp"
#include "http/grpc_connection.hpp"
#include "http/xds/configure.hpp"
#include "http/xds/conversation.hpp"

namespace praetor::actors {

/// Who connects must ask for something in this time.
inline constexpr span proxy_silence_max = std::chrono::seconds(10);

using proxy_session_actor =
    caf::typed_actor<caf::reacts_to<at::adopt, stream_handover>,
                     /// Bytes from the proxy.
                     caf::reacts_to<at::received, received_bytes>,
                     caf::reacts_to<at::written>, caf::reacts_to<at::closed>,
                     /// A new answer to one of its questions.
                     caf::reacts_to<at::report, feed_news>,
                     /// The proxy had time to say what it wants.
                     caf::reacts_to<at::expire>, caf::reacts_to<at::stop>>;

struct proxy_session_parts {
  clock* time = nullptr;
  proxy_feeds_actor feeds; // of the same loop
  http::xds::agent_facts agent;
  std::shared_ptr<proxy_board> board = std::make_shared<proxy_board>();
};

/// One stream of configuration.
struct proxy_stream {
  explicit proxy_stream(http::xds::dialect spoken)
      : spoken(spoken), told(spoken) {}

  http::xds::dialect spoken;
  std::string token;
  std::string client;     // what it calls itself
  bool has_begun = false; // its first request has come
  bool is_proxy = true;   // or a program that calls services itself
  std::string fault;      // of its settings
  http::xds::inquiry known;
  http::xds::conversation told;
};

struct proxy_session_state {
  proxy_session_state() = default;
  static inline const char* name = "proxy_session";

  std::shared_ptr<const proxy_session_parts> parts;
  std::unique_ptr<io::byte_stream> stream;
  std::unique_ptr<http::grpc_connection> connection;
  std::map<std::int32_t, proxy_stream> calls;
  timer_id silence;
};

using proxy_session_ptr =
    io::pinned_ptr<proxy_session_actor, proxy_session_state>;

proxy_session_actor::behavior_type
proxy_session(proxy_session_ptr self,
              std::shared_ptr<const proxy_session_parts> parts);

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(
    std::shared_ptr<const praetor::actors::proxy_session_parts>)
