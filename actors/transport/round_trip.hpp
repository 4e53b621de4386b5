#pragma once

// The round-trip time of a connection, by which its time limits grow.

#include "protocol/base/time.hpp"

#include <algorithm>
#include <optional>

namespace praetor::actors::io {

/// Shorter round trips count as 0, because the limits for a LAN cover them.
inline constexpr span distant_round_trip_min = std::chrono::milliseconds(50);
/// Bounds the time for which a peer can extend its own limits.
inline constexpr span distant_round_trip_max = std::chrono::seconds(2);
/// TCP doubles its timeout with each retransmission. This covers a segment that
/// is lost three times.
inline constexpr int stall_round_trips = 12;

constexpr span counted_round_trip(span measured) {
  return measured < distant_round_trip_min
             ? span{}
             : std::min(measured, distant_round_trip_max);
}

/// The kernel measures only up to the next proxy, so echoes replace its
/// estimate. The fastest one counts: a busy peer is not a distant one.
class round_trip_meter {
public:
  /// Applies until the first echo.
  void assume(span estimate) { assumed_ = estimate; }

  /// Returns whether an echo request must be sent now.
  bool begin_echo(span now, span interval) {
    if (is_waiting_ || (fastest_ && value() == span{}) ||
        now - requested_at_ < interval)
      return false;
    is_waiting_ = true;
    requested_at_ = now;
    return true;
  }

  void on_echo(span now) {
    if (is_waiting_)
      fastest_ = std::min(fastest_.value_or(span::max()), now - requested_at_);
    is_waiting_ = false;
  }

  [[nodiscard]] span value() const {
    return counted_round_trip(fastest_.value_or(assumed_));
  }

private:
  span assumed_{};
  span requested_at_{};
  std::optional<span> fastest_;
  bool is_waiting_ = false;
};

} // namespace praetor::actors::io
