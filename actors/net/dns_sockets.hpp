#pragma once

// Serves DNS clients over UDP and TCP (RFC 1035, section 4.2) on a libuv loop.

#include "actors/messages/interfaces.hpp"
#include "actors/net/sockets.hpp"

namespace praetor::actors::io {

/// The most open TCP connections of DNS clients; further ones are closed.
inline constexpr std::size_t dns_connections_max = 1024;

/// A TCP connection that is idle for so long is closed.
inline constexpr std::uint64_t dns_idle_max_ms = 20'000;

/// The most unsent bytes of replies; a client that reads slower is
/// disconnected.
inline constexpr std::size_t dns_unread_bytes_max = 256 * 1024;

/// Passes the datagrams of a bound UDP socket to the responder, on its loop.
void serve_dns_udp(loop& on, int socket, dns_responder_actor responder);

/// Takes over an accepted TCP connection; on the loop's thread.
void serve_dns_tcp(loop& on, int socket, dns_responder_actor responder);

} // namespace praetor::actors::io
