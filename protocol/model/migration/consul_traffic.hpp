#pragma once

// Decides how fast requests go to Consul, and when to leave one of its servers.

#include "protocol/base/time.hpp"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace praetor::model {

/// How often the owner consults the classes below while it has requests.
inline constexpr span consul_traffic_tick = std::chrono::milliseconds(100);

/// Sets no limit until Consul throttles a request. It then pauses, continues at
/// half the rate, and raises the rate by a quarter each second.
class request_pacer {
public:
  static constexpr span pause_min = std::chrono::seconds(1);
  static constexpr span pause_max = std::chrono::minutes(1);

  void on_throttled(instant now, span retry_after);
  bool is_paused(instant now) const { return now < pause_end_; }
  bool may_send(instant now) const { return now >= next_; }
  void on_sent(instant now);

private:
  std::optional<double> rate_; // per second
  instant pause_end_{};
  instant next_{};
};

/// A frozen server accepts connections, and looks like one that is holding a
/// blocking query. Only probes with a quick response tell them apart.
class server_monitor {
public:
  static constexpr span probe_interval = std::chrono::milliseconds(400);
  static constexpr span silence_max = std::chrono::seconds(1);

  /// The addresses to probe now: `current`, and the others if it is slow.
  std::vector<std::string> start_probes(const std::vector<std::string>& all,
                                        const std::string& current,
                                        instant now);
  void end_probe(const std::string& address, bool has_responded, instant now);
  /// A responsive server, if `current` is frozen. If all are slow, a change
  /// would only lose the requests in flight.
  std::optional<std::string> replacement(const std::string& current,
                                         instant now) const;

private:
  struct server {
    instant probe_due{}; // `instant::max()` while in flight
    std::optional<instant> silent_since;
    std::optional<instant> responded_at;
  };
  span silence_of(const std::string& address, instant now) const;

  std::map<std::string, server> servers_;
};

} // namespace praetor::model
