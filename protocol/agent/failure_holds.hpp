#pragma once

// Decides when the failure of a check is published. A health endpoint that asks
// its agent fails while the servers are unavailable, and publishing that result
// afterwards would remove all working instances at once. So such a failure is
// held until a later result confirms it. Every hold has a deadline.

#include "protocol/base/time.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace praetor::agent {

/// An application gets as long to recover as the outage lasted, up to this.
inline constexpr span recovery_time_max = std::chrono::seconds(2);
inline constexpr span recheck_interval = std::chrono::milliseconds(500);
/// How long a hold waits for a probe after the time to recover.
inline constexpr span recheck_patience = std::chrono::seconds(2);

struct probe_outcome {
  instant began{};
  bool is_passing = false;
  bool is_worse = false;   // than the check's previous status
  bool is_refused = false; // the process is gone, whatever the servers do
};

enum class hold_kind : std::uint8_t {
  none,
  brief,     // clients wait for their changes as usual
  heartbeat, // it may be far off, and may have to come from a waiting client
};

struct hold_output {
  std::vector<std::pair<std::string, hold_kind>> changes; // in order
  std::vector<std::string> rechecks;
  /// Ask the servers for their leader, then call `on_leader_test`.
  std::vector<std::string> leader_tests;
};

class failure_holds {
public:
  /// A client agent learns of an outage late, and of an election never. So it
  /// tests for a leader before it publishes a failure.
  explicit failure_holds(bool is_client = false, instant now = {});

  /// Returns whether an outage has ended.
  bool on_leader(bool has_leader, instant now);
  /// Whether an outage has ended so recently that checks may still fail by it.
  bool is_recovering(instant now) const { return now < recovered_at_; }
  /// Holds a failure that the catalog lacks, of a probed check.
  void recheck(const std::string& id, instant now);
  /// Holds one of a TTL check, if its next report is due soon.
  void await_heartbeat(const std::string& id, instant now);

  void on_probe(const std::string& id, probe_outcome outcome, instant now);
  /// A test that was sent in a known outage is prompt only if that just ended.
  /// `since_outage` is then 0.
  void on_leader_test(const std::string& id, instant sent_at, instant now,
                      span since_outage = span::max());
  /// A client's report to a TTL check, whose status was `before`.
  void on_heartbeat(const std::string& id, const std::string& before,
                    const std::string& status, instant now);
  /// The client reports only changes, but tests this often.
  void set_test_interval(const std::string& id, span interval) {
    heartbeats_[id].test_interval = interval;
  }
  /// The check was removed or replaced, or its TTL has expired.
  void forget(const std::string& id);

  void on_timer(instant now);
  /// Returns a time for `on_timer` once, if it precedes those returned before.
  std::optional<instant> take_timer();
  hold_output take_output();

private:
  struct hold {
    instant deadline;
    instant since{};
    /// A probe that begins at this time or later confirms the failure.
    instant trusted_from = instant::max();
    instant next_probe = instant::max();
    bool is_testing_leader = false;
    bool has_timed_out = false; // once, and the next time ends it
  };
  struct heartbeat {
    instant last{};
    span gap{};
    span previous_gap{};
    int repetitions = 0; // of the same status
    std::optional<span> test_interval = {};

    span period() const {
      return test_interval.value_or(std::max(gap, previous_gap));
    }
    bool is_regular() const;
  };

  void begin(const std::string& id, hold entry,
             hold_kind kind = hold_kind::brief);
  void test_leader(const std::string& id, instant now);
  void recheck_until(const std::string& id, instant trusted_from, instant now);
  void release(const std::string& id);
  void wake_at(instant time);

  bool is_client_;
  std::optional<instant> outage_start_;
  instant recovered_at_ = instant::min();
  std::map<std::string, hold> holds_;
  std::map<std::string, heartbeat> heartbeats_;
  instant timer_ = instant::max();
  bool is_timer_new_ = false;
  hold_output output_;
};

} // namespace praetor::agent
