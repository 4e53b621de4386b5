#pragma once

// Decides when an agent sends its report to each server, and evaluates the
// receipts.

#include "protocol/base/prng.hpp"
#include "protocol/doctor/agent_report.hpp"

#include <map>

namespace praetor::health {

class report_schedule {
public:
  /// Any member can claim to be a server.
  static constexpr std::size_t sends_max = 16; // per call of `take_due`

  explicit report_schedule(std::uint64_t seed) : rng_(seed) {}

  /// A known server gets another report, because it may have restarted.
  void add_server(const std::string& name, instant now);
  void remove_server(const std::string& name) { servers_.erase(name); }
  void on_change(instant now);
  void set_pool_size(std::size_t members) { pool_size_ = members; }
  /// Each returned server must get a call of `on_response`.
  std::vector<std::string> take_due(instant now);
  void on_response(const std::string& name,
                   const std::optional<report_receipt>& receipt, instant now,
                   std::uint64_t unix_ms);

  span interval() const { return interval_; }
  /// For other periodic requests: shorter by a random part in a large cluster.
  span staggered_interval() { return interval_ - jitter(); }
  /// The server whose latest receipt says that it is the leader, if any.
  std::string leader() const;
  /// How far the local clock is at least ahead of most servers' clocks.
  std::int64_t clock_ahead_ms() const;

private:
  struct server {
    instant due = instant::max();
    std::optional<instant> sent; // while a report is in flight
    int failures = 0;
    bool is_leader = false;
    std::optional<std::int64_t> ahead_ms;
  };

  span jitter();
  span repeat_delay();

  std::map<std::string, server> servers_;
  span interval_ = report_interval_min;
  std::size_t pool_size_ = 0;
  prng rng_;
};

} // namespace praetor::health
