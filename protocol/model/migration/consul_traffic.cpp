#include "protocol/model/migration/consul_traffic.hpp"

#include <algorithm>

namespace praetor::model {
namespace {

constexpr double paced_rate_min = 10;
constexpr double resumed_rate_max = 100;
constexpr double paced_rate_max = 2000;
constexpr double paced_rate_step = 0.25; // for each request

} // namespace

void request_pacer::on_throttled(instant now, span retry_after) {
  // The requests that were in flight together count once.
  if (!is_paused(now))
    rate_ = std::clamp(rate_.value_or(paced_rate_max) / 2, paced_rate_min,
                       resumed_rate_max);
  next_ = pause_end_ =
      std::max(pause_end_, now + std::clamp(retry_after, pause_min, pause_max));
}

void request_pacer::on_sent(instant now) {
  if (!rate_)
    return;
  const std::chrono::duration<double> interval(1 / *rate_);
  next_ = std::max(next_, now - consul_traffic_tick) +
          std::chrono::duration_cast<span>(interval);
  *rate_ += paced_rate_step;
  if (*rate_ > paced_rate_max)
    rate_.reset();
}

span server_monitor::silence_of(const std::string& address, instant now) const {
  auto found = servers_.find(address);
  return found == servers_.end()
             ? span{}
             : now - found->second.silent_since.value_or(now);
}

std::vector<std::string>
server_monitor::start_probes(const std::vector<std::string>& all,
                             const std::string& current, instant now) {
  std::erase_if(servers_, [&](const auto& entry) {
    return std::ranges::count(all, entry.first) == 0;
  });
  bool is_slow = silence_of(current, now) >= silence_max / 2;
  std::vector<std::string> due;
  for (const auto& address : all) {
    auto& probed = servers_[address];
    if (now < probed.probe_due || (address != current && !is_slow))
      continue;
    probed.probe_due = instant::max();
    probed.silent_since = now;
    due.push_back(address);
  }
  return due;
}

void server_monitor::end_probe(const std::string& address, bool has_responded,
                               instant now) {
  auto& probed = servers_[address];
  probed.probe_due = now + probe_interval;
  // A server that refuses connections needs no detection, and may restart.
  probed.silent_since.reset();
  probed.responded_at = has_responded ? std::optional(now) : std::nullopt;
}

std::optional<std::string>
server_monitor::replacement(const std::string& current, instant now) const {
  if (silence_of(current, now) >= silence_max)
    for (const auto& [address, other] : servers_)
      if (other.responded_at && now - *other.responded_at < silence_max)
        return address;
  return std::nullopt;
}

} // namespace praetor::model
