#pragma once

// The members whose direct acks are slow, so that probes can wait for them.
// Coordinates cannot serve here: they converge slowly, and only on acks that
// were in time.

#include "protocol/base/time.hpp"

#include <algorithm>
#include <map>
#include <string>

namespace praetor::gossip {

class distant_members {
public:
  void on_ack(const std::string& name, span elapsed) {
    constexpr span near_max = std::chrono::milliseconds(100);
    if (elapsed < near_max) {
      forget(name);
      return;
    }
    // A single slow ack may come from a busy host.
    auto& times = slow_[name];
    times = {.latest = elapsed, .confirmed = std::min(times.latest, elapsed)};
  }

  void forget(const std::string& name) { slow_.erase(name); }

  /// 0 for a member that is near or unknown.
  [[nodiscard]] span round_trip(const std::string& name) const {
    auto found = slow_.find(name);
    return found == slow_.end() ? span{} : found->second.confirmed;
  }

  friend bool operator==(const distant_members&,
                         const distant_members&) = default;

private:
  struct round_trips {
    span latest{};
    span confirmed{};
    friend bool operator==(const round_trips&, const round_trips&) = default;
  };
  std::map<std::string, round_trips> slow_;
};

} // namespace praetor::gossip
