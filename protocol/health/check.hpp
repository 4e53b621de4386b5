#pragma once

// Decides which status one health check reports, from the results of its probes
// and the updates of clients. The actor that holds it runs the probes, keeps
// the time and passes the changes on.

#include "protocol/base/prng.hpp"
#include "protocol/base/result.hpp"
#include "protocol/base/time.hpp"
#include "protocol/health/listeners.hpp"
#include "protocol/model/definition.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace praetor::health {

/// Checks that run more often would be a load on the services.
inline constexpr span interval_min = std::chrono::seconds(1);

/// Probes start at multiples of this time, or of a hundredth of the interval if
/// that is shorter. So many checks start together, because waking up costs more
/// than a probe.
inline constexpr span probe_slot_max = std::chrono::milliseconds(100);

/// A check without a result runs first within this range of delays.
inline constexpr span first_probe_delay_min = std::chrono::seconds(1);
inline constexpr span first_probe_delay_max = std::chrono::seconds(3);

/// The range grows with the number of checks, to 500 first probes a second.
inline constexpr span first_probe_spacing = std::chrono::milliseconds(2);

/// The timeout of HTTP, TCP, UDP, gRPC and HTTP/2 probes.
inline constexpr span network_timeout_default = std::chrono::seconds(10);

/// The timeout of scripts, which do more than one round trip.
inline constexpr span script_timeout_default = std::chrono::seconds(30);

/// A service with a critical check stays registered for at least this long, so
/// that a restart of the service never removes it.
inline constexpr span deregister_after_min = std::chrono::minutes(1);

/// The default limit of a check's output, in bytes. Outputs are replicated to
/// every server.
inline constexpr int output_max_size_default = 4096;

/// Longer times of a check are cut to this. It is as good as "for ever", and
/// can be added to any instant without an overflow.
inline constexpr span wait_max = std::chrono::hours(24 * 365 * 100);

/// The highest flap limit: a check remembers the time of each change.
inline constexpr int flap_limit_max = 1000;

/// The result of one probe.
struct probe_result {
  std::string status; // passing, warning or critical
  std::string output;
  /// Where the probe tried to connect. It is not part of the verdict.
  tcp_addresses dialed = {};
  friend bool operator==(const probe_result& left, const probe_result& right) {
    return left.status == right.status && left.output == right.output;
  }
};

/// A status and an output to report.
struct change {
  std::string status;
  std::string output;
  /// A failure that only early probes have found. It ends no session.
  bool is_unconfirmed = false;
  friend bool operator==(const change&, const change&) = default;
};

/// When a check that flaps stops reporting every change of state.
struct damping {
  int limit = 0; // changes allowed within the window; 0: no damping
  span window{};
  friend bool operator==(const damping&, const damping&) = default;
};

/// The agent's own limits for all of its checks.
struct limits {
  int output_max_size = output_max_size_default;
  damping flaps;
};

/// A check definition with its defaults and limits applied.
struct settings {
  span interval{}; // zero: a TTL or an alias check, which is not probed
  span timeout{};
  span ttl{}; // zero: not a TTL check
  int success_before_passing = 0;
  int failures_before_warning = 0; // at most those before critical
  int failures_before_critical = 0;
  int output_max_size = output_max_size_default;
  span deregister_after{}; // zero: never
  damping flaps;
  /// Set for what the operator defined in a file. Other checks could show the
  /// host's cloud credentials to whoever registered them.
  bool may_call_metadata = false;
  friend bool operator==(const settings&, const settings&) = default;
};

/// Applies defaults and limits. A definition can lower the agent's limit for
/// outputs, but not raise it.
settings make_settings(const model::check_definition& definition,
                       const limits& most = {});

/// Rejects definitions that cannot be run. The errors are the texts that
/// clients see, without the "Invalid check: " that callers put before them.
status validate(const model::check_definition& definition);

class check {
public:
  /// An empty `initial_status` means critical. `now` starts the TTL.
  check(settings rules, std::string initial_status, prng chance, instant now);

  const settings& rules() const { return settings_; }
  const std::string& status() const {
    return early_ ? early_->status : status_;
  }
  const std::string& output() const {
    return early_ ? early_->output : output_;
  }
  bool is_unconfirmed() const { return early_ && early_->is_unconfirmed; }

  /// Continues with the last report of a check that is registered again or was
  /// saved. Reports nothing.
  void restore(std::string status, std::string output);

  /// Makes the running TTL of a TTL check expire at `end`.
  void resume_ttl(instant end) { ttl_end_ = end; }

  /// The delay before the first probe: random and below the interval, so that
  /// checks which are registered together spread evenly.
  span first_delay();
  /// The delay for a check without a result, on an agent with so many checks.
  span prompt_first_delay(std::size_t checks);

  /// Counts a result and returns the change to report, if any. The first result
  /// counts at once. After that a status has to occur success_before_passing or
  /// failures_before_critical times in a row. From failures_before_warning
  /// failures on, the check reports a warning.
  std::optional<change> on_result(probe_result found, instant now);

  /// Shows the result of an early probe until the next one that counts. It
  /// counts for neither the thresholds, flap damping nor deregistration.
  std::optional<change> on_early_result(probe_result found);

  /// Lets the next success count at once, because the failures were not the
  /// application's own.
  void excuse_failures() { successes_ = settings_.success_before_passing; }

  /// A client's update of a TTL check. The status is one of the three.
  std::optional<change> on_ttl_update(std::string status, std::string output,
                                      instant now);

  /// Reports that the TTL has expired, once per update, or that a TTL check has
  /// stopped flapping.
  std::optional<change> on_tick(instant now);

  /// When `on_tick` has something to do; nothing if it has not.
  std::optional<instant> next_deadline() const;

  /// When to start the probe after one that ended at `now`. The interval runs
  /// from end to start, so that slow probes never overlap. Rounded to the
  /// nearest slot. After a prompt first probe the delay is random, so that the
  /// checks spread over their intervals.
  instant next_probe(instant now);
  /// A check that was registered alone has a phase of its own already.
  void keep_phase() { needs_new_phase_ = false; }

  /// Whether the check has been critical for longer than deregister_after. Only
  /// reported states count, not the initial one.
  bool wants_deregistration(instant now) const;
  /// The time after which that will be so if nothing changes.
  std::optional<instant> deregistration_due() const;

  friend bool operator==(const check&, const check&) = default;

private:
  std::optional<change> report(std::string status, std::string output,
                               instant now);
  /// Remembers the time of a change of state, for flap damping.
  void count_change(const std::string& status, instant now);
  /// Whether more changes than allowed lie within the window that ends now.
  bool is_flapping(instant now) const;
  std::string flap_text() const;

  settings settings_;
  std::string status_;
  std::string output_;
  std::optional<change> early_; // shown instead of those two
  prng chance_;
  int successes_;
  int failures_;
  std::string ttl_output_; // the last update, repeated when the TTL expires
  std::optional<instant> ttl_end_;
  std::optional<instant> critical_since_;
  bool has_reported_ = false;
  bool needs_new_phase_ = false;

  // For flap damping: the last status and output before damping, and the times
  // of the last limit + 1 changes of state.
  change found_;
  std::vector<instant> changes_;
  bool is_held_ = false;
};

/// Cuts the output of a client's update to its first bytes, because the text
/// was written for a reader: "abc ... (captured 3 of 5 bytes)".
std::string truncate_update(std::string output, int output_max_size);

/// Cuts the output of a script to its last bytes, because errors come last:
/// "Captured 3 of 5 bytes\n...\ncde". `tail` may already be cut; `total` is the
/// original length.
std::string truncate_script(std::string_view tail, std::uint64_t total,
                            int output_max_size);

} // namespace praetor::health
