#pragma once

// The default carrier: TCP on libuv, with two sockets to each peer, one for
// each lane. It connects without blocking for as long as a handle is held,
// limits the bytes that wait to be written, and fails the requests under way as
// soon as a peer is lost.
//
// Sockets live on the link's loop, except those that `offer_each` spreads over
// others. A message is serialized on the thread that sends it, and written at
// the end of the loop's turn together with all other messages of that turn.

#include "actors/net/sockets.hpp"
#include "actors/runtime/loop.hpp"
#include "actors/transport/carrier.hpp"
#include "protocol/base/ids.hpp"
#include "protocol/base/result.hpp"

#include <atomic>
#include <vector>

namespace praetor::actors::io {

class link_tls;

/// The times are for a LAN. Those of handshakes and of silence grow with the
/// round-trip time (round_trip.hpp).
struct link_limits {
  /// The limit for a message that waits for a connection: its sender may know
  /// another server. A TCP connect may take twice as long.
  span attempt_max = std::chrono::seconds(1);
  /// Messages of the control lane wait at least this long.
  span control_wait_min{};
  /// The limit for the whole attempt if the TCP connect succeeds, since the
  /// peer may be busy. A name lookup has the same limit.
  span connected_attempt_max = std::chrono::seconds(3);
  /// The limit through mesh gateways, where it takes several WAN round trips.
  span gateway_attempt_max = std::chrono::seconds(3);
  /// Pause between two attempts: short enough that a server which comes back
  /// gets messages within its election timeout, long enough to cost nothing.
  span retry_min = std::chrono::milliseconds(50);
  span retry_max = std::chrono::seconds(1);
  /// The longest pause after a peer was too busy for the handshake. With 0, a
  /// failed handshake is retried as soon as any other failure.
  span busy_retry_max{};
  /// A connection in use sends a ping after this time without output,
  span ping_interval = std::chrono::milliseconds(500);
  /// and one from which nothing arrives for this long is lost.
  span silence_max = std::chrono::seconds(3);
  /// Accepted connections must say hello by then: strangers hold no socket. 0:
  /// whenever they like.
  span handshake_max = std::chrono::seconds(3);
  /// A peer without a certificate gets one within milliseconds, and lets the
  /// connection go by itself within half a minute.
  span stranger_max = std::chrono::minutes(1);
  /// Such peers at once: strangers take no place from those who belong here.
  std::size_t strangers_max = 256;
  /// Bytes that may wait on one connection for a peer that reads slowly. Above
  /// this, the connecting side rejects requests, and the other reads none.
  std::size_t control_queue_bytes_max = 8u << 20;
  std::size_t bulk_queue_bytes_max = 32u << 20;
  /// Requests that may wait on one connection. One to another datacenter
  /// carries the blocking queries of a whole fleet, which are charged to their
  /// clients.
  std::size_t pending_max = 1u << 20;
  /// Incoming connections: those of 10,000 agents, with room.
  std::size_t accepted_max = 16'384;
  /// Those of one address; 0: no such limit, for many agents may share one.
  int accepted_of_one_max = 0;
  /// Outgoing connections, each lane counted.
  std::size_t peers_max = 4'096;
};

struct link_settings {
  /// Each "host:port" of an IP address; port 0 takes a free one.
  std::vector<std::string> listen;
  /// Addresses by which others know this node: `reach` returns our own actors
  /// for them.
  std::vector<std::string> own_addresses;
  /// The address that this node binds to. If it is a loopback one, connections
  /// to other loopback addresses come from it, so that the nodes of one machine
  /// do not share the limit for one address.
  std::string bind_address;
  /// Sent in the hello; nodes of another cluster are refused.
  std::string cluster;
  node_id node;
  std::uint64_t incarnation = 0;
  /// None: no TLS.
  std::shared_ptr<const link_tls> tls;
  /// Names of actors for peers with a server's certificate only, if `tls` can
  /// tell which peers have one. Client agents' certificates never reach them.
  std::vector<caf::atom_value> for_servers;
  /// Names of actors that need a server's certificate whatever `tls` demands.
  std::vector<caf::atom_value> for_proven_servers;
  /// Names of actors that peers without a certificate reach, too, if `tls` lets
  /// them in at all.
  std::vector<caf::atom_value> for_strangers;
  /// Threads for TLS handshakes. With 0, they run on the loop. As many
  /// others, and at least one, compress and decompress large replies.
  std::size_t handshake_workers = 1;
  /// For the jitter of retries.
  std::uint64_t seed = 1;
  link_limits limits;
  /// If set, it is called on the link's loop for each accepted connection.
  std::function<void()> on_accept;
  /// The same for each connecting peer that rejects the CA of this node.
  std::function<void()> on_unknown_ca;
};

/// Messages that were given up since the start. Any thread.
struct link_counts {
  /// Messages without an answer that could not be sent.
  std::atomic<std::uint64_t> dropped{0};
  /// Requests that failed here, before they were sent.
  std::atomic<std::uint64_t> refused{0};
  /// Received messages that have no receiver here or cannot be decoded.
  std::atomic<std::uint64_t> unreadable{0};
};

class link_core;

class link final : public carrier {
public:
  /// Binds at once, so that errors are known before the node says that it runs.
  static result<std::unique_ptr<link>> make(caf::actor_system& system, loop& on,
                                            link_settings settings);
  ~link() override;

  caf::actor reach(const std::string& address, caf::atom_value name,
                   priority by) override;
  void offer(caf::atom_value name, caf::actor who) override;
  void offer_each(caf::atom_value name, std::vector<placed_actor> all) override;
  void limit_connections(int per_client) override;
  void set_gateways(const gateway_routes& routes) override;
  span round_trip(const std::string& address) override;
  std::optional<error> last_failure(const std::string& address) override;
  void start() override;
  void stop() override;

  /// The ports of `listen`, in that order.
  const std::vector<int>& ports() const;
  const link_counts& counts() const;

private:
  explicit link(std::shared_ptr<link_core> core) : core_(std::move(core)) {}
  std::shared_ptr<link_core> core_;
};

} // namespace praetor::actors::io
