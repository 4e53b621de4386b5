#pragma once

// The settings of a gossip pool, and its limits. The defaults are those of
// Consul's LAN pool.

#include "protocol/base/result.hpp"
#include "protocol/base/time.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>

namespace praetor::gossip {

/// Host names take at most 253 bytes, and Consul's node names are host names.
inline constexpr std::size_t name_bytes_max = 256;
/// An IPv6 address with a zone, as text, or the host name given to a join.
inline constexpr std::size_t host_bytes_max = 256;
/// A member's encoded tags. They are in every rumour about the member, and
/// rumours share packets (memberlist's limit).
inline constexpr std::size_t tags_bytes_max = 512;
/// One datagram, encryption included: below the usual MTUs, with room for the
/// headers of tunnels.
inline constexpr std::size_t datagram_bytes_max = 1400;
/// The bytes that encryption adds to a packet: version, nonce and tag.
inline constexpr std::size_t seal_bytes = 1 + 12 + 16;
/// The bytes of a packet that are left for messages.
inline constexpr std::size_t packet_bytes_max = datagram_bytes_max - seal_bytes;
/// A whole state sent over a stream: enough for 10,000 members with all their
/// tags, and the recent events.
inline constexpr std::size_t stream_bytes_max = 16u << 20;
/// Members in the list: ten times more than one pool can serve.
inline constexpr std::size_t members_max = 1u << 16;
/// An event from another member: it has to fit a packet. `event_bytes_max`
/// limits our own events and is lower.
inline constexpr std::size_t event_bytes_limit = 1024;
/// Events that are remembered, so that none is delivered twice (Serf's limit).
inline constexpr std::size_t recent_events_max = 512;
/// Pings in progress for other members; further requests get no answer.
inline constexpr std::size_t relays_max = 1024;
/// Streams that we have opened and that are not answered yet.
inline constexpr std::size_t exchanges_max = 256;

/// Rejected hosts that are remembered, so that each is logged only once.
inline constexpr std::size_t turned_away_max = 64;

/// Which members may join the pool. Both sides of a join check it.
struct admission {
  /// Only members of this datacenter; empty: of any.
  std::string datacenter;
  /// Only servers, as in the WAN pool.
  bool servers_only = false;
  /// Whether a member may have this address; null: any. Checked for every
  /// member that is new or changes its address.
  std::shared_ptr<const std::function<bool(const std::string&)>> lets_in;

  friend bool operator==(const admission&, const admission&) = default;
};

struct settings {
  /// One member is probed each interval (SWIM, section 3.1).
  span probe_interval = std::chrono::seconds(1);
  /// Generously above the 99th percentile of round trips.
  span probe_timeout = std::chrono::milliseconds(500);
  /// Members that are asked to ping a silent target for us.
  int indirect_probes = 3;
  /// The minimum time of suspicion is this times log10 of the members, in probe
  /// intervals.
  int suspicion_mult = 4;
  /// A suspicion starts at this multiple of the minimum. Confirmations shorten
  /// it.
  int suspicion_max_mult = 6;
  /// The minimum is divided by this if the suspect's own host refused a
  /// connection. No confirmations are needed then.
  int refused_divisor = 3;
  /// Our health score ranges from 0 to one less (Lifeguard's Local Health
  /// Multiplier).
  int awareness_max = 8;
  /// A ping to a suspect tells it of the suspicion (Lifeguard's buddy system).
  bool buddy = true;
  /// A call that comes this much too late means that the process was not
  /// scheduled: the core's time then skips the delay. Zero disables this.
  span stall = std::chrono::milliseconds(200);
  /// A rumour is sent this times log10 of the members.
  int retransmit_mult = 4;
  span gossip_interval = std::chrono::milliseconds(200);
  int gossip_nodes = 3;
  /// Failed members receive rumours for this long, so that they can refute a
  /// wrong accusation.
  span gossip_to_dead = std::chrono::seconds(30);
  /// How often we exchange states with a random member; less often in large
  /// pools.
  span push_pull_interval = std::chrono::seconds(30);
  span stream_timeout = std::chrono::seconds(10);
  /// How often we may try to reach a failed member again.
  span reconnect_interval = std::chrono::seconds(30);
  /// Failed members are forgotten after this (Consul's three days).
  span reconnect_timeout = std::chrono::hours(72);
  /// Members that have left are forgotten after this.
  span tombstone_timeout = std::chrono::hours(24);
  span reap_interval = std::chrono::seconds(15);
  /// A leaving member keeps running for this long after its last message, so
  /// that those who hear of it late still get answers (Consul's).
  span leave_propagate_delay = std::chrono::seconds(3);
  /// The longest wait for a rumour of ours to go out while leaving.
  span broadcast_timeout = std::chrono::seconds(5);
  /// After this, the name of a failed member may move to another address.
  span dead_reclaim = std::chrono::seconds(30);
  /// How long we remember who claims the name of another member.
  span contest_max = std::chrono::seconds(60);
  /// The name and payload of an event that we fire (Serf's limit).
  std::size_t event_bytes_max = 512;
  admission admit;
  /// The agent will join other hosts, even if it has not found them yet.
  bool has_join_addresses = false;

  friend bool operator==(const settings&, const settings&) = default;
};

inline settings lan_settings() {
  return {};
}

/// For the pool between datacenters: packets take longer, and links fail for
/// longer.
inline settings wan_settings() {
  settings chosen;
  chosen.probe_interval = std::chrono::seconds(5);
  chosen.probe_timeout = std::chrono::seconds(3);
  chosen.suspicion_mult = 6;
  chosen.gossip_interval = std::chrono::milliseconds(500);
  chosen.gossip_nodes = 4;
  chosen.gossip_to_dead = std::chrono::seconds(60);
  chosen.push_pull_interval = std::chrono::seconds(60);
  chosen.stream_timeout = std::chrono::seconds(30);
  return chosen;
}

/// Rejects settings that cannot work; `errc::bad_input` names the first.
status check_settings(const settings& chosen);

} // namespace praetor::gossip
