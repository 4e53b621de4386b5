#include "protocol/agent/outage_detector.hpp"

#include "protocol/base/stagger.hpp"

#include <algorithm>

namespace praetor::agent {

void outage_detector::suspect(instant now) {
  if (!round_)
    next_round_ = now;
}

void outage_detector::on_new_servers(instant now) {
  round_.reset();
  outage_start_ = now;
  next_round_ = now;
}

std::optional<node_id> outage_detector::advance(const surroundings& cluster,
                                                instant now) {
  if (next_round_ && now >= *next_round_) {
    next_round_.reset();
    round_ = {{cluster.servers.rbegin(), cluster.servers.rend()}, now, now};
  }
  if (!round_)
    return std::nullopt;
  if (auto& unprobed = round_->unprobed; !unprobed.empty()) {
    if (now < round_->next_probe)
      return std::nullopt;
    auto server = std::move(unprobed.back());
    unprobed.pop_back();
    round_->next_probe = now + probe_spacing + cluster.travel_time;
    round_->deadline = now + probe_patience + cluster.travel_time;
    return awaited_.insert(server).second ? std::optional(server)
                                          : std::nullopt;
  }
  if (!awaited_.empty() && now < round_->deadline)
    return std::nullopt;
  if (level_ != service_level::none)
    outage_start_ = now;
  level_ = round_->best;
  round_.reset();
  const auto pause = round_pause * static_cast<span::rep>(
                                       1 + (cluster.agents / agents_per_pause));
  next_round_ = now + random_between(chance_, pause / 2, pause * 3 / 2);
  return std::nullopt;
}

bool outage_detector::on_probe(const node_id& server, service_level result,
                               instant now) {
  awaited_.erase(server);
  const bool is_best = result > (round_ ? round_->best : level_);
  level_ = std::max(level_, result);
  if (result == service_level::full) {
    round_.reset();
    next_round_.reset();
  } else if (round_) {
    round_->best = std::max(round_->best, result);
    round_->next_probe = now;
  }
  return is_best;
}

void outage_detector::on_success() {
  level_ = std::max(level_, service_level::stale_reads);
  if (round_)
    round_->best = std::max(round_->best, service_level::stale_reads);
}

} // namespace praetor::agent
