#pragma once

#include "actors/base/clock.hpp"
#include "actors/metrics/metrics.hpp"

namespace praetor::actors {

/// Records the metrics that exist only with Prometheus or a sink. Without a
/// registry it does nothing, and does not read the clock.
class metrics_recorder {
public:
  metrics_recorder() = default;
  /// The registry, which may be null, and the clock must outlive the recorder.
  metrics_recorder(metrics_registry* registry, const clock* time)
      : registry_(registry), time_(time) {}

  explicit operator bool() const { return registry_ != nullptr; }

  /// The start of an interval for `time_since`.
  instant now() const { return *this ? time_->now() : instant{}; }
  void time_since(std::string_view name, instant began) const {
    if (*this) {
      auto ended = now();
      registry_->time(name, ended - began, ended);
    }
  }
  void time(std::string_view name, span duration) const {
    if (*this)
      registry_->time(name, duration, now());
  }
  /// Adds a value other than a duration to a summary.
  void sample(std::string_view name, double value) const {
    if (*this)
      registry_->sample(name, value, now());
  }
  void count(std::string_view name, std::uint64_t amount = 1) const {
    if (*this && amount > 0)
      registry_->count(name, now(), amount);
  }
  void set_gauge(std::string_view name, std::uint64_t value) const {
    if (*this)
      registry_->hold(std::string(name), value);
  }
  void drop_gauge(std::string_view name) const {
    if (*this)
      registry_->drop(std::string(name));
  }

  /// Reports a round of replication from the primary datacenter. A failed round
  /// has no index.
  void set_replication(const std::string& data,
                       std::optional<std::uint64_t> index) const {
    set_gauge("leader.replication." + data + ".status", index ? 1 : 0);
    if (index)
      set_gauge("leader.replication." + data + ".index", *index);
  }
  void drop_replication(const std::string& data) const {
    drop_gauge("leader.replication." + data + ".status");
    drop_gauge("leader.replication." + data + ".index");
  }

private:
  metrics_registry* registry_ = nullptr;
  const clock* time_ = nullptr;
};

/// The recorder of an actor whose state has a `shared_state` and a clock.
template <class State>
metrics_recorder metrics_of(const State& state) {
  return {state.readers->metrics.get(), state.time};
}

/// Times the rest of a block.
class scoped_timer {
public:
  scoped_timer(const metrics_recorder& metrics, std::string_view name)
      : metrics_(metrics), name_(name), began_(metrics.now()) {}
  scoped_timer(const scoped_timer&) = delete;
  scoped_timer(scoped_timer&&) = delete;
  scoped_timer& operator=(const scoped_timer&) = delete;
  scoped_timer& operator=(scoped_timer&&) = delete;
  ~scoped_timer() { metrics_.time_since(name_, began_); }

private:
  metrics_recorder metrics_;
  std::string_view name_;
  instant began_;
};

} // namespace praetor::actors
