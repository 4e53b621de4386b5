#pragma once

// The longest turn of a loop: how long somebody may have had to wait for what
// others asked for. One thread measures, any thread reads.

#include "protocol/base/recent_peak.hpp"

#include <atomic>
#include <chrono>

namespace praetor::actors::io {

class turn_meter {
public:
  /// The answer covers one whole interval and the part of the next.
  static constexpr span interval = std::chrono::seconds(10);

  void note(span took, instant now) {
    turns_.note(took, now);
    longest_.store(turns_.longest().count(), relaxed);
    noted_.store(now.time_since_epoch().count(), relaxed);
  }

  span longest(instant now) const {
    // An idle loop notes nothing.
    bool is_old = now - instant{span{noted_.load(relaxed)}} >= 2 * interval;
    return is_old ? span{} : span{longest_.load(relaxed)};
  }

private:
  static constexpr auto relaxed = std::memory_order_relaxed;

  recent_peak turns_{interval}; // of the thread that measures
  std::atomic<span::rep> longest_{0};
  std::atomic<span::rep> noted_{0};
};

} // namespace praetor::actors::io
