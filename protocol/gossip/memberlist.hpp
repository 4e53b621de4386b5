#pragma once

// Recognizes memberlist, the gossip protocol of Consul, so that an attempt to
// mix Consul and praetor agents fails with a message that names the cause.

#include <cstddef>
#include <string_view>

namespace praetor::gossip {

/// Whether the first bytes of a TCP stream are a compressed or an encrypted
/// memberlist message. Consul sends one of the two in both directions.
bool is_memberlist_stream(std::string_view bytes);

/// Without encryption, Consul closes a stream of ours without a response. A
/// request of this many zero bytes does get one, with or without encryption:
/// its length prefix is memberlist's header of an empty encrypted message,
/// which Consul rejects with an error message.
inline constexpr std::size_t memberlist_probe_bytes = 10;

/// Why an exchange with a Consul agent fails.
inline constexpr const char* peer_is_consul =
    "the peer is a Consul agent; praetor and Consul agents cannot join one "
    "another; see 'praetor migrate'";

/// Whether this is the cause of a failed join, which begins with the address.
inline bool has_reached_consul(std::string_view join_failure) {
  return join_failure.ends_with(peer_is_consul);
}

/// Why an exchange fails if the peer may or may not be a Consul agent.
inline constexpr const char* peer_closed_stream =
    "the peer closed the connection without a response";

} // namespace praetor::gossip
