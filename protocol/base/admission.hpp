#pragma once

// Decides when a queue is overloaded, so that new work should be rejected. The
// limits are times, so they fit any machine and any cost of a request.

#include "protocol/base/time.hpp"

#include <atomic>
#include <cstdint>
#include <memory>

namespace praetor {

/// The wait that an overloaded queue is held to.
inline constexpr span queue_delay_target = std::chrono::milliseconds(500);
/// A longer wait would endanger the session renewals in the same queue.
inline constexpr span queue_delay_max = std::chrono::seconds(2);
/// An excess that ends within this time is a burst.
inline constexpr span overload_grace = std::chrono::seconds(1);
/// So few requests are never an overload, however slow the machine is.
inline constexpr std::uint64_t overload_requests_min = 256;

/// A series of requests that have found a queue too long.
class overload_episode {
public:
  /// Adds a request. Returns true if the series is more than a burst.
  bool extend(instant now);
  bool is_open(instant now) const {
    return requests_ > 0 && now - latest_ <= overload_grace;
  }

private:
  instant began_;
  instant latest_;
  std::uint64_t requests_ = 0;
};

/// Stands at the exit of a queue for a thread's time.
class delay_gate {
public:
  /// Whether to execute a request that has waited for `delay`.
  bool admit(span delay, instant now);
  /// If false, it is enough to call `admit` for a sample of the requests.
  bool is_alert(instant now) const { return episode_.is_open(now); }

private:
  overload_episode episode_;
  instant previous_at_;
  bool was_rejected_ = false;
  span rejection_budget_{};
};

/// Stands at the entrance to work that completes elsewhere.
class backlog_gate {
public:
  /// The work is pending until the last copy is destroyed, on any thread.
  using lease = std::shared_ptr<const void>;

  /// Returns null if the work is rejected.
  lease enter(instant now);
  /// Whether `enter` would reject work now.
  bool is_full(instant now);

private:
  overload_episode episode_;
  std::uint64_t entered_ = 0;
  std::shared_ptr<std::atomic<std::uint64_t>> finished_ =
      std::make_shared<std::atomic<std::uint64_t>>(0);
  instant measured_at_;
  std::uint64_t finished_before_ = 0; // at `measured_at_`
  std::uint64_t pending_max_ = overload_requests_min;
};

} // namespace praetor
