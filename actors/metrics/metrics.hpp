#pragma once

// The node's metrics registry. Any thread may record. The agent serves the
// result at /v1/agent/metrics, and `metrics_sender` forwards every measurement
// to statsd and its like.

#include "actors/config/config.hpp"
#include "protocol/base/metric_labels.hpp"
#include "protocol/base/recent_values.hpp"
#include "protocol/base/tally.hpp"

#include <array>
#include <atomic>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

namespace praetor::actors {

/// The time that /v1/agent/metrics covers (Consul's interval).
inline constexpr span metrics_interval = std::chrono::seconds(10);

/// Measurements that may wait for the sender, more than a busy node makes
/// between two flushes. Further ones are dropped, as the network may drop them
/// later.
inline constexpr std::size_t measurements_max = 1u << 16;

enum class metric_kind : std::uint8_t { gauge, counter, timer };

/// Counters that nearly every request increments, so they take no lock.
enum class request_counter : std::uint8_t {
  query,
  rpc,
  token_hit,
  token_miss,
  own_rpc
};
inline constexpr std::array request_counter_names = {
    "rpc.query", "rpc.request", "acl.token.cache_hit", "acl.token.cache_miss",
    "client.rpc"};

inline constexpr std::string_view route_timer_prefix = "http.";

/// One measurement. Timers are in milliseconds.
struct measurement {
  metric_kind kind = metric_kind::gauge;
  std::string name; // without the prefix
  double value = 0;
  metric_labels labels = {};
  friend bool operator==(const measurement&, const measurement&) = default;
};

/// Whether the configured prefix rules let a metric pass, by its full name. The
/// longest matching rule wins; a prefix that is in both lists is blocked.
bool is_shown(const telemetry_settings& rules, std::string_view name);

/// Converts the timer of one HTTP route, such as http.GET.v1.kv._, to api.http
/// with the labels `method` and `path`. Returns false for any other name.
bool label_route_timer(std::string& name, metric_labels& labels);

enum class route_timer_form : std::uint8_t { plain, labeled, both };

/// A filter that blocks a route timer also blocks its labeled form, unless
/// another rule allows that by name.
route_timer_form form_of_route_timer(const telemetry_settings& rules,
                                     const std::string& route_timer);

/// Appends the labeled form of each route timer, so that both names exist. With
/// `disable_compat_1.9`, only the labeled form remains.
template <class Metric>
void add_labeled_route_timers(const telemetry_settings& rules,
                              std::vector<Metric>& metrics) {
  for (std::size_t i = 0, count = metrics.size(); i < count; ++i) {
    if (!metrics[i].name.starts_with(route_timer_prefix))
      continue;
    auto form = form_of_route_timer(rules, metrics[i].name);
    if (form == route_timer_form::plain)
      continue;
    auto& timer = form == route_timer_form::both
                      ? metrics.emplace_back(metrics[i])
                      : metrics[i];
    label_route_timer(timer.name, timer.labels);
  }
}

class metrics_registry {
public:
  /// With `is_sent`, every measurement is kept until `take`.
  explicit metrics_registry(bool is_sent = false) : is_sent_(is_sent) {}

  void count(std::string_view name, instant now, std::uint64_t times = 1);
  /// The increment becomes visible with the next `collect_request_counts`.
  void count(request_counter counter) {
    request_counts_[static_cast<std::size_t>(counter)].fetch_add(
        1, std::memory_order_relaxed);
  }
  void collect_request_counts(instant now);
  void sample(std::string_view name, double value, instant now) {
    note(metric_kind::timer, name, value, now);
  }
  /// Exports the metric from now on, so that its first event shows as a change.
  void expect(const std::string& name, metric_kind kind = metric_kind::counter);
  void time(std::string_view name, span took, instant now);
  /// Sets a gauge, for the sender only: the agent computes gauges when asked.
  void set(std::string name, double value, metric_labels labels = {});
  /// Sets a gauge that only its owner knows, until it is set again or dropped.
  void hold(const std::string& name, std::uint64_t value);
  /// Sets it to the mean of the latest values, in which newer ones count more.
  void smooth(std::string_view name, std::uint64_t value);
  void drop(const std::string& name);
  std::map<std::string, std::uint64_t> held() const;

  struct summary {
    std::string name;
    tally recent;         // of the last whole interval, else of this one
    tally total;          // since the node started
    recent_values latest; // of the same interval
  };
  /// Sorted by name: metrics with recent values or, if `ever`, all.
  std::vector<summary> all(metric_kind kind, instant now, bool ever) const;

  bool is_sent() const { return is_sent_; }
  std::vector<measurement> take();

private:
  struct slice {
    tally sum;
    recent_values latest; // timers only
  };
  struct entry {
    std::int64_t interval = -1; // the number of the interval of `current`
    slice current;
    slice before; // of the previous interval
    tally total;
  };
  using entries = std::map<std::string, entry, std::less<>>;

  void note(metric_kind kind, std::string_view name, double value, instant now);

  const bool is_sent_;
  std::array<std::atomic<std::uint64_t>, request_counter_names.size()>
      request_counts_{};
  mutable std::mutex mutex_; // guards what follows
  entries counters_;
  entries timers_;
  std::map<std::string, std::uint64_t, std::less<>> held_;
  std::vector<measurement> unsent_;
};

} // namespace praetor::actors
