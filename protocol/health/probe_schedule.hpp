#pragma once

// Decides when a check is probed, and which results count.
//
// Regular probes follow the interval. An early probe follows a registration or
// a change of the target's listener. It runs only if its result alone can
// change the status, so a healthy application sees none. What early probes take
// out, they bring back: they continue until the check passes, or a regular
// probe confirms the failure.

#include "protocol/health/check.hpp"

namespace praetor::health {

struct probe_rate {
  int burst = 0;
  span spacing{};
};

/// A token bucket.
class probe_budget {
public:
  bool take(probe_rate rate, instant now);

private:
  instant full_at_ = instant::min();
};

/// The pause between the probes of an unconfirmed failure.
inline constexpr span return_probe_interval = std::chrono::seconds(1);
/// How often a new listener is probed at once. This paces a crash loop.
inline constexpr probe_rate early_return_rate{5, std::chrono::seconds(10)};
/// For a process that listens before it is ready. The delays double.
inline constexpr int quick_retries = 6;
inline constexpr span quick_retry_min = std::chrono::milliseconds(100);

/// Whether the probe found that nothing listens at its target.
bool is_refused(const probe_result& found);

class probe_schedule {
public:
  explicit probe_schedule(instant first_regular = {})
      : regular_due_(first_regular) {}

  /// For a new registration, whose process may not be ready: a success replaces
  /// the first regular probe, and a failure is ignored.
  void probe_at_once(instant now);
  /// For a failure that an outage may have caused: one success ends it. This
  /// abandons the running probe.
  void recheck(instant now);
  /// The state of the listener when its watch begins.
  void set_listening(bool is_listening) { is_listening_ = is_listening; }
  void on_listener(const check& subject, bool is_listening, instant now);

  /// When the next probe begins; nothing while one is running.
  std::optional<instant> due() const;
  void on_start(instant now);
  /// The running probe will have no result, and is due again.
  void on_abort() { is_running_ = false; }
  /// Passes the result to the check if it counts.
  std::optional<change> on_result(check& subject, probe_result found,
                                  instant now);

  instant started_at() const { return started_at_; }
  bool is_rechecking() const { return is_rechecking_; }

private:
  bool is_decisive(const check& subject, bool is_failure) const;
  bool awaits_success(const check& subject) const;
  void follow_listener(const check& subject, instant now);

  instant regular_due_;
  instant early_due_ = instant::max();
  instant started_at_{};
  probe_budget returns_;
  std::uint8_t retries_left_ = 0;
  bool is_running_ = false;
  bool is_rechecking_ = false;
  bool is_listening_ = false;
  bool has_listener_changed_ = false; // during the running probe
  bool has_result_ = false;
};

} // namespace praetor::health
