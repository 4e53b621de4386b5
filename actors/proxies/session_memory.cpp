#include "actors/proxies/session.hpp"

#include "http/records/operator/client_limits.hpp"

namespace praetor::actors {

client_id client_with_token(const proxy_session_state& session,
                            const std::string& token) {
  const bool is_verified =
      session.parts->checks_tokens && token != model::anonymous_secret;
  return client_of(is_verified ? token : "", session.stream->peer_address(),
                   session.parts->node_name);
}

client_id client_of_stream(const proxy_session_state& session,
                           const proxy_stream& stream) {
  return client_with_token(session, stream.has_valid_token ? stream.token : "");
}

bool charge_connection(proxy_session_state& session) {
  constexpr std::size_t http2_bytes = 24U << 10; // nghttp2's frame and tables
  constexpr std::size_t call_bytes = 8U << 10;   // its request to the HTTP API
  const auto& connection = *session.connection;
  auto buffered = connection.held_bytes() + session.api.held_bytes();
  for (const auto& event : session.input) {
    buffered += sizeof event + event.bytes.size();
    for (const auto& [name, value] : event.metadata)
      buffered += name.size() + value.size();
  }
  auto unverified = buffered;
  const auto* token = &session.api.verified_token();
  bool is_admitted = session.parts->checks_tokens && !token->empty();
  for (const auto& [call, stream] : session.calls) {
    unverified += sizeof stream + stream.named_bytes + stream.token.size();
    if (!stream.has_begun) // its own charge starts with its first request
      buffered += sizeof stream + stream.token.size();
    is_admitted = is_admitted || stream.is_admitted || !stream.proof.empty();
    if (stream.has_valid_token)
      token = &stream.token;
  }
  if (!token->empty())
    session.client = client_with_token(session, *token);
  if (const auto* services = session.parts->services;
      services && services->usage) {
    const auto address = session.stream->peer_address();
    const auto& node = session.parts->node_name;
    services->usage->charge(
        identify_client(*services, *token, client_at(address, node), [&] {
          return usage_label{.address = http::remote_address(address),
                             .node = node};
        }));
  }
  session.stream->hold(session.client,
                       http2_bytes + buffered +
                           (session.api.size() * call_bytes),
                       connection.waiting() + connection.arriving() > 0);
  session.stranger_lease = nullptr;
  if (is_admitted || unverified <= stranger_bytes_each)
    return true;
  session.stranger_lease = session.parts->strangers->bytes.acquire(
      session.client, unverified - stranger_bytes_each);
  return session.stranger_lease && unverified <= stranger_bytes_shared;
}

} // namespace praetor::actors
