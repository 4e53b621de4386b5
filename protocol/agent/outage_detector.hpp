#pragma once

// Decides whether a client agent has lost its servers. A failed or slow request
// only starts a round of probes, because it may be that request's own fault. A
// round probes one server after the other, until one of them has a leader.

#include "protocol/base/ids.hpp"
#include "protocol/base/prng.hpp"
#include "protocol/base/time.hpp"

#include <optional>
#include <set>
#include <vector>

namespace praetor::agent {

/// What the best server offers, in ascending order.
enum class service_level : std::uint8_t { none, stale_reads, full };

class outage_detector {
public:
  /// A server that is silent for this long does not delay the next probe.
  static constexpr span probe_spacing = std::chrono::milliseconds(100);
  /// The time after its last probe at which a round ends.
  static constexpr span probe_patience = std::chrono::milliseconds(600);
  /// The mean pause between rounds for up to `agents_per_pause` agents. It
  /// grows with their number, so that returning servers are not flooded.
  static constexpr span round_pause = std::chrono::milliseconds(500);
  static constexpr std::size_t agents_per_pause = 1000;

  struct surroundings {
    std::vector<node_id> servers; // the preferred one first
    span travel_time{};           // the extra patience for distant servers
    std::size_t agents = 1;
  };

  explicit outage_detector(std::uint64_t seed = 1) : chance_(seed) {}

  service_level level() const { return level_; }
  /// When the level became `none`, or the servers have changed since.
  instant outage_start() const { return outage_start_; }
  /// Whether `advance` must be called every `probe_spacing`.
  bool is_active() const { return round_ || next_round_; }

  /// Starts a round, unless one is running.
  void suspect(instant now);
  /// Gossip has found other servers, so the last round means little.
  void on_new_servers(instant now);
  /// Returns the server to probe now, if any.
  std::optional<node_id> advance(const surroundings& cluster, instant now);
  /// Returns true if this is the best server of the round so far.
  bool on_probe(const node_id& server, service_level result, instant now);
  /// A server has executed an ordinary request.
  void on_success();

private:
  struct round {
    std::vector<node_id> unprobed; // the next one last
    instant next_probe;
    instant deadline;
    service_level best = service_level::none;
  };

  prng chance_;
  service_level level_ = service_level::full;
  instant outage_start_{};
  std::optional<round> round_;
  std::optional<instant> next_round_;
  std::set<node_id> awaited_;
};

} // namespace praetor::agent
