#pragma once

#include "actors/metrics/recorder.hpp"
#include "actors/runtime/loop.hpp"
#include "protocol/raft/core.hpp"

#include <deque>

namespace praetor::actors {

/// Derives the detailed Raft metrics from a peer's messages and disk writes. It
/// exists only if Prometheus or a sink is configured.
class raft_telemetry {
public:
  /// `loop` runs the peer. It is null in simulations.
  raft_telemetry(metrics_recorder metrics, const io::loop* loop)
      : metrics_(metrics), loop_(loop), sampled_at_(metrics.now()) {}

  /// Passes a message that arrived at `now` to the core, and times it.
  void step(raft::core& core, const raft::message& message, instant now);
  void on_output(const raft::output& output);
  void on_save_begin(const std::vector<raft::entry>& entries);
  void on_saved(log_index upto);
  /// A snapshot was loaded. A zero duration means that there was none.
  void on_restore(span duration) const;
  /// Updates the gauges. To be called about once a second.
  void sample(const raft::core& core);

private:
  /// The entries up to an index, and when they were first seen.
  struct mark {
    log_index upto;
    instant since{};
  };
  struct follower {
    std::optional<mark> timed_batch; // one of those in flight
    instant last_echo{};
  };

  void on_reply(const raft::append_entries_reply& reply);
  void sample_log_age(const raft::core& core);
  void sample_saturation();

  metrics_recorder metrics_;
  const io::loop* loop_;
  std::map<node_id, follower> followers_;
  std::optional<mark> unsaved_batch_; // one that this follower has received
  std::deque<mark> log_ages_;
  std::size_t last_saved_count_ = 0;
  std::size_t last_applied_count_ = 0;
  instant sampled_at_;
  span raft_busy_{};
};

} // namespace praetor::actors
