// Judges one server's links to the other voters by pings that fill a packet.
// Heartbeats are small and frequent, so they pass an MTU black hole, and hide
// packet loss that stalls requests.
//
// The leader always measures. While it sees delays, its followers measure their
// links to each other. It hands over to a follower that had no delay at all
// during a period in which the leader had many.

#pragma once

#include "protocol/base/ids.hpp"
#include "protocol/base/time.hpp"

#include <deque>
#include <map>
#include <optional>
#include <vector>

namespace praetor::raft {

class link_meter {
public:
  /// A follower's link must pass this many pings in a row, which a link that
  /// loses as many packets as the leader's practically never does.
  static constexpr int flawless_pings = 128;
  static constexpr span leader_interval = std::chrono::milliseconds(500);
  /// On a link with recent delays, and on a follower's once it has passed.
  static constexpr span short_interval = std::chrono::milliseconds(50);

  /// `needed` peers make a quorum together with this server.
  link_meter(const std::vector<node_id>& peers, std::size_t needed,
             bool is_leader, span election_timeout);

  /// Distance alone is no delay.
  void set_round_trip(const node_id& peer, span round_trip);
  /// Returns the peers to ping now.
  std::vector<node_id> take_due(instant now);
  void on_echo(const node_id& peer, instant now);
  /// The ping is lost with its connection. The delay lasts until the next echo.
  void on_failure(const node_id& peer);
  /// This server has stood still or is overloaded, so its links are not to
  /// blame for the delays until now.
  void excuse(instant now);

  /// For a leader: whether every quorum has a link with a recent delay.
  bool has_delays(instant now) const;
  /// For a leader: whether it was clearly worse than a follower that had no
  /// delay between these times.
  bool was_worse(instant from, instant to) const;
  /// For a follower: how long its links to a quorum have been without a delay.
  span flawless_time(instant now) const;

private:
  struct period {
    instant from;
    instant to;
  };
  struct link {
    span round_trip{};
    bool is_in_flight = false;
    std::optional<instant> sent_at;
    std::optional<instant> waiting_since;
    std::deque<period> delays;
    int prompt_echoes = 0; // since the last delay
    instant prompt_since{};
  };

  span memory() const { return 20 * election_timeout_; }
  bool is_late(const link& peer, instant now) const;
  span interval_of(const link& peer) const;
  span quorum_delay(period window) const;

  std::map<node_id, link> links_;
  std::size_t needed_;
  bool is_leader_;
  span election_timeout_;
};

} // namespace praetor::raft
