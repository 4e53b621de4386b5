#pragma once

// Where peers connect: the configured `grpc_tls` port, which they share with
// proxies, or the default port. A follower relays their connections to the
// leader without decrypting them. Used on one loop's thread.

#include "actors/config/config.hpp"
#include "actors/net/sockets.hpp"
#include "actors/peering/sockets.hpp"

namespace praetor::actors {

/// The time for each step of a connection before it is authenticated.
inline constexpr span peering_handshake_max = std::chrono::seconds(5);

class peering_port {
public:
  using socket_handler = std::function<void(int socket)>;

  /// `on_peer` takes over each connection of a peer.
  peering_port(io::loop& on, const agent_config& config, socket_handler on_peer)
      : loop_(on), config_(config), on_peer_(std::move(on_peer)) {}

  /// Opens the default port, unless a port is open already.
  status open();
  bool is_open() const;
  int number() const;
  void close();

  /// Passes a connection to `on_peer` or to `on_proxy`.
  void classify(int socket, const socket_handler& on_proxy);
  void relay(int socket, const std::string& leader_address);
  /// Closes silent connections, and relays to other servers than the leader.
  void expire(const std::string& leader_address);
  bool is_idle() const { return connections_.empty(); }

private:
  struct connection {
    std::unique_ptr<io::raw_connection> raw;
    instant accepted;
    std::string relayed_to; // empty while it is being classified
  };

  io::raw_connection& add(int socket, const std::string& relayed_to);

  io::loop& loop_;
  const agent_config& config_;
  socket_handler on_peer_;
  std::vector<std::unique_ptr<io::listener>> listeners_;
  std::map<std::uint64_t, connection> connections_;
  std::uint64_t last_id_ = 0;
};

} // namespace praetor::actors
