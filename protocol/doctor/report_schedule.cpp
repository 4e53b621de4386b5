#include "protocol/doctor/report_schedule.hpp"

#include <algorithm>
#include <utility>

namespace praetor::health {

// An outage changes all reports at once. A small pool needs no delay.
span report_schedule::jitter() {
  auto window = (interval_ - report_interval_min) / 5;
  return span(rng_.below(static_cast<std::uint64_t>(window.count()) + 1));
}

// At the shortest interval, unchanged reports are a third of an idle agent's
// packets. A server allows three intervals before it misses one.
span report_schedule::repeat_delay() {
  constexpr std::size_t small_pool_max = 20;
  return std::max(staggered_interval(), pool_size_ > small_pool_max
                                            ? report_interval_min * 3 / 2
                                            : span{});
}

void report_schedule::add_server(const std::string& name, instant now) {
  auto& due = servers_[name].due;
  due = std::min(due, now + jitter());
}

void report_schedule::on_change(instant now) {
  for (auto& [name, target] : servers_)
    target.due = std::min(target.due, now + jitter());
}

std::vector<std::string> report_schedule::take_due(instant now) {
  std::vector<std::string> names;
  for (auto& [name, target] : servers_)
    if (!target.sent && target.due <= now && names.size() < sends_max) {
      target.sent = now;
      target.due = instant::max();
      names.push_back(name);
    }
  return names;
}

void report_schedule::on_response(const std::string& name,
                                  const std::optional<report_receipt>& receipt,
                                  instant now, std::uint64_t unix_ms) {
  constexpr int retry_steps = 10; // up to one interval
  auto found = servers_.find(name);
  if (found == servers_.end())
    return;
  auto& target = found->second;
  auto sent = std::exchange(target.sent, {});
  if (!sent)
    return;
  target.is_leader = receipt && receipt->is_leader;
  target.ahead_ms.reset();
  if (!receipt) {
    auto pause = interval_ * target.failures / retry_steps;
    target.due = std::min(target.due, now + pause + jitter());
    target.failures = std::min(target.failures + 1, retry_steps);
    return;
  }
  target.failures = 0;
  interval_ = receipt->interval;
  target.due = std::min(target.due, now + repeat_delay());
  // The server has read its clock at some time during the round trip.
  auto most = static_cast<std::int64_t>(unix_ms - receipt->unix_ms);
  auto least = most - (now - *sent) / std::chrono::milliseconds(1);
  target.ahead_ms = std::clamp<std::int64_t>(0, least, most);
}

std::string report_schedule::leader() const {
  for (const auto& [name, target] : servers_)
    if (target.is_leader)
      return name;
  return {};
}

std::int64_t report_schedule::clock_ahead_ms() const {
  std::vector<std::int64_t> offsets;
  for (const auto& [name, target] : servers_)
    if (target.ahead_ms)
      offsets.push_back(*target.ahead_ms);
  if (offsets.empty())
    return 0;
  std::ranges::sort(offsets);
  return std::clamp<std::int64_t>(0, offsets[(offsets.size() - 1) / 2],
                                  offsets[offsets.size() / 2]);
}

} // namespace praetor::health
