#pragma once

// One gRPC connection of a proxy, or of a program that finds services by
// itself. For each stream of configuration on it, the session has `proxy_feeds`
// follow what concerns the client, and sends it what follows from the answers.

#include "actors/grpc/public_calls.hpp"
#include "actors/messages/job_board.hpp"
#include "actors/messages/proxy_board.hpp"
#include "actors/metrics/recorder.hpp"
#include "actors/proxies/catalog_proxies.hpp"
#include "actors/proxies/feeds.hpp"
#include "actors/proxies/stream.hpp"
#include "actors/serving/http/http_session.hpp"
#include "http/grpc_connection.hpp"
#include "protocol/base/fair/fair_quota.hpp"

namespace praetor::actors {

/// Who connects must ask for something in this time.
inline constexpr span proxy_silence_max = std::chrono::seconds(10);

/// What a connection may hold of requests before a token is accepted on it:
/// Envoy's first one is smaller.
inline constexpr std::size_t stranger_bytes_each = 64 << 10;
/// What all such connections of a loop may hold beyond that. A proxy that
/// reconnects lists all its resources.
inline constexpr std::size_t stranger_bytes_shared = 16 << 20;
/// A client that leaves more unread is not read from.
inline constexpr std::size_t proxy_unread_bytes_max = 64 << 10;

using proxy_session_actor =
    caf::typed_actor<caf::reacts_to<at::adopt, stream_handover>,
                     /// Bytes from the proxy.
                     caf::reacts_to<at::received, received_bytes>,
                     caf::reacts_to<at::written>, caf::reacts_to<at::closed>,
                     /// A new answer to one of its questions.
                     caf::reacts_to<at::report, feed_news>,
                     caf::reacts_to<at::report, catalog_update>,
                     caf::reacts_to<at::report, grpc_output>,
                     /// The tokens of its streams are due to be checked.
                     caf::reacts_to<at::tick>,
                     /// The proxy had time to say what it wants.
                     caf::reacts_to<at::expire>, caf::reacts_to<at::stop>>;

/// What clients that are not authorized cost one loop.
struct stranger_costs {
  fair_quota bytes{stranger_bytes_shared};
  log_quota warnings;
};

struct proxy_session_parts {
  clock* time = nullptr;
  proxy_feeds_actor feeds; // of the same loop
  http::xds::proxy_site agent;
  std::shared_ptr<proxy_board> board = std::make_shared<proxy_board>();
  job_board* jobs = nullptr;  // null in tests
  bool checks_tokens = false; // ACLs are enabled
  metrics_recorder metrics;
  std::shared_ptr<stranger_costs> strangers =
      std::make_shared<stranger_costs>();
  grpc_api_actor api;            // of the same loop; null in tests
  catalog_proxies_actor catalog; // null on client agents
  std::string node_name;
  const serving_parts* services = nullptr; // of the same loop; null in tests
};

struct proxy_session_state {
  proxy_session_state() = default;
  static inline const char* name = "proxy_session";

  std::shared_ptr<const proxy_session_parts> parts;
  std::unique_ptr<io::byte_stream> stream;
  std::unique_ptr<http::grpc_connection> connection;
  std::map<std::int32_t, proxy_stream> calls;
  public_calls api;
  timer_id silence;
  bool awaits_silence = false;
  timer_id next_check;
  bool awaits_check = false;
  quota_lease stranger_lease; // of `stranger_costs::bytes`
  client_id client{};         // its address, until a token is accepted
  /// Events that wait for the client's turn. Reading pauses meanwhile.
  std::list<http::grpc_connection::event> input;
};

using proxy_session_ptr =
    io::pinned_ptr<proxy_session_actor, proxy_session_state>;

proxy_session_actor::behavior_type
proxy_session(proxy_session_ptr self,
              std::shared_ptr<const proxy_session_parts> parts);

// -- session_memory.cpp -------------------------------------------------------

/// The client that has this token, or the address if ACLs do not verify it.
client_id client_with_token(const proxy_session_state& session,
                            const std::string& token);
client_id client_of_stream(const proxy_session_state& session,
                           const proxy_stream& stream);

/// Charges the current message, and what the connection holds besides its xDS
/// streams. Returns false if that is too much for a connection on which no
/// token is accepted.
bool charge_connection(proxy_session_state& session);

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(
    std::shared_ptr<const praetor::actors::proxy_session_parts>)
