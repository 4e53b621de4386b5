#include "actors/metrics/metrics.hpp"

#include <algorithm>
#include <utility>

namespace praetor::actors {
namespace {

// The length of the longest prefix that matches; -1 if none does.
std::ptrdiff_t longest_match(std::string_view name,
                             const std::vector<std::string>& prefixes) {
  std::ptrdiff_t longest = -1;
  for (auto& prefix : prefixes)
    if (name.starts_with(prefix))
      longest = std::max(longest, std::ssize(prefix));
  return longest;
}

std::int64_t interval_of(instant now) {
  return now.time_since_epoch() / metrics_interval;
}

} // namespace

bool is_shown(const telemetry_settings& rules, std::string_view name) {
  auto allowed = longest_match(name, rules.allowed_prefixes);
  auto blocked = longest_match(name, rules.blocked_prefixes);
  return allowed < 0 && blocked < 0 ? rules.filter_default : allowed > blocked;
}

bool label_route_timer(std::string& name, metric_labels& labels) {
  constexpr auto prefix = route_timer_prefix;
  auto method_end = name.find('.', prefix.size());
  if (!name.starts_with(prefix) || method_end == name.npos)
    return false;
  auto path = name.substr(method_end + 1);
  if (path.ends_with("._"))
    path.pop_back();
  std::ranges::replace(path, '.', '_');
  labels = {{"method", name.substr(prefix.size(), method_end - prefix.size())},
            {"path", std::move(path)}};
  name = "api.http";
  return true;
}

route_timer_form form_of_route_timer(const telemetry_settings& rules,
                                     const std::string& route_timer) {
  using enum route_timer_form;
  auto unfiltered = rules.disable_compat_1_9 ? labeled : both;
  if (rules.filter_default && rules.blocked_prefixes.empty())
    return unfiltered;
  auto prefix = rules.metrics_prefix + ".";
  bool is_allowed = is_shown(rules, prefix + route_timer) ||
                    longest_match(prefix + "api.http", rules.allowed_prefixes) >
                        std::ssize(prefix);
  return is_allowed ? unfiltered : plain;
}

void metrics_registry::collect_request_counts(instant now) {
  for (std::size_t i = 0; i < request_counts_.size(); ++i)
    if (auto amount = request_counts_[i].exchange(0); amount > 0)
      count(request_counter_names[i], now, amount);
}

void metrics_registry::count(std::string_view name, instant now,
                             std::uint64_t times) {
  note(metric_kind::counter, name, static_cast<double>(times), now);
}

void metrics_registry::expect(const std::string& name, metric_kind kind) {
  std::lock_guard guard(mutex_);
  (kind == metric_kind::counter ? counters_ : timers_).try_emplace(name);
}

void metrics_registry::time(std::string_view name, span took, instant now) {
  using milliseconds = std::chrono::duration<double, std::milli>;
  note(metric_kind::timer, name, milliseconds(took).count(), now);
}

void metrics_registry::set(std::string name, double value,
                           metric_labels labels) {
  std::lock_guard guard(mutex_);
  if (is_sent_ && unsent_.size() < measurements_max)
    unsent_.push_back(
        {metric_kind::gauge, std::move(name), value, std::move(labels)});
}

void metrics_registry::hold(const std::string& name, std::uint64_t value) {
  std::lock_guard guard(mutex_);
  held_.insert_or_assign(name, value);
}

void metrics_registry::smooth(std::string_view name, std::uint64_t value) {
  constexpr std::uint64_t weight = 8; // of all before
  std::lock_guard guard(mutex_);
  if (auto at = held_.find(name); at == held_.end())
    held_.emplace(name, value);
  else
    at->second = (at->second * (weight - 1) + value) / weight;
}

void metrics_registry::drop(const std::string& name) {
  std::lock_guard guard(mutex_);
  held_.erase(name);
}

std::map<std::string, std::uint64_t> metrics_registry::held() const {
  std::lock_guard guard(mutex_);
  return {held_.begin(), held_.end()};
}

void metrics_registry::note(metric_kind kind, std::string_view name,
                            double value, instant now) {
  auto interval = interval_of(now);
  std::lock_guard guard(mutex_);
  auto& all = kind == metric_kind::counter ? counters_ : timers_;
  auto found = all.find(name);
  if (found == all.end())
    found = all.try_emplace(std::string(name)).first;
  auto& one = found->second;
  if (one.interval != interval) {
    std::swap(one.current, one.before);
    one.current = {};
    if (one.interval + 1 != interval)
      one.before = {};
    one.interval = interval;
  }
  one.current.sum.add(value);
  one.total.add(value);
  if (kind == metric_kind::timer)
    one.current.latest.add(value);
  if (is_sent_ && unsent_.size() < measurements_max)
    unsent_.push_back({kind, std::string(name), value});
}

std::vector<metrics_registry::summary>
metrics_registry::all(metric_kind kind, instant now, bool ever) const {
  auto interval = interval_of(now);
  std::vector<summary> found;
  std::lock_guard guard(mutex_);
  for (auto& [name, one] : kind == metric_kind::counter ? counters_ : timers_) {
    bool is_now = one.interval == interval;
    slice last;
    if (is_now && one.before.sum.count > 0)
      last = one.before;
    else if (is_now || one.interval + 1 == interval)
      last = one.current;
    summary told{name, last.sum, one.total, std::move(last.latest)};
    if (told.recent.count > 0 || ever)
      found.push_back(std::move(told));
  }
  return found;
}

std::vector<measurement> metrics_registry::take() {
  std::lock_guard guard(mutex_);
  return std::exchange(unsent_, {});
}

} // namespace praetor::actors
