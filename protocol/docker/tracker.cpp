#include "protocol/docker/tracker.hpp"

namespace praetor::docker {

std::optional<instant> tracker::entry::stop_deadline() const {
  if (!details)
    return std::nullopt;
  for (const int signal : {kill_signal, details->stop_signal})
    if (auto sent = signals.find(signal); sent != signals.end())
      return sent->second + stop_margin +
             details->stop_timeout.value_or(assumed_stop_timeout);
  return std::nullopt;
}

engine_requests tracker::take_requests(instant now) {
  auto take_if_due = [now](instant& due) {
    if (due > now)
      return false;
    due = instant::max();
    return true;
  };
  engine_requests requests{take_if_due(next_connection_),
                           take_if_due(next_listing_)};
  if (!is_subscribed_ || !has_listed_)
    return requests;
  for (auto& [id, tracked] : entries_)
    if (inspecting_.size() < inspections_max && !inspecting_.contains(id) &&
        take_if_due(tracked.next_inspection)) {
      tracked.has_new_event = false;
      inspecting_.insert(id);
      requests.inspections.push_back(id);
    }
  return requests;
}

// The listing follows the subscription, so that no change falls between them.
void tracker::on_subscribed() {
  is_subscribed_ = true;
  next_listing_ = instant::min();
}

void tracker::on_disconnected(const error& cause, instant now) {
  is_subscribed_ = false;
  inspecting_.clear();
  next_connection_ = now + retry_interval / 2; // at the next tick
  next_listing_ = instant::max();
  last_error_ = cause.text;
}

void tracker::on_event(const event& change, instant now) {
  if (change.what == event::kind::exited) {
    entries_.erase(change.container_id);
    return;
  }
  auto& tracked = entries_[change.container_id];
  tracked.next_inspection = instant::min();
  if (change.what == event::kind::signaled) {
    tracked.signals[change.signal] = now;
    return;
  }
  tracked.has_new_event = true;
  if (change.what == event::kind::started)
    tracked = {};
}

void tracker::on_listing(const result<std::vector<std::string>>& ids,
                         instant now) {
  next_listing_ = now + (ids ? listing_interval : retry_interval);
  last_error_ = ids ? "" : "failed to list containers: " + ids.failure().text;
  if (!ids)
    return;
  has_listed_ = true;
  for (const auto& id : *ids)
    entries_.try_emplace(id);
  // An unlisted container may have started after the listing was made.
  for (auto& [id, tracked] : entries_)
    tracked.next_inspection = instant::min();
}

void tracker::on_inspection(const std::string& id, result<container> found,
                            instant now) {
  inspecting_.erase(id);
  auto position = entries_.find(id);
  if (position == entries_.end() || position->second.has_new_event)
    return;
  auto& tracked = position->second;
  if (!found && found.failure().code != errc::not_found) {
    tracked.last_error = found.failure().text;
    tracked.next_inspection = now + retry_interval;
    return;
  }
  if (!found || !found->is_running) {
    entries_.erase(position);
    return;
  }
  tracked.last_error.clear();
  if (tracked.stop_deadline().value_or(instant::max()) <= now ||
      (tracked.details && tracked.details->started_at != found->started_at))
    tracked.signals.clear();
  if (!tracked.details || *tracked.details != *found)
    tracked.details = std::make_shared<const container>(*std::move(found));
  tracked.next_inspection = tracked.stop_deadline().value_or(instant::max());
}

snapshot tracker::serving() const {
  snapshot current{{}, has_listed_};
  for (const auto& [id, tracked] : entries_)
    if (!tracked.stop_deadline())
      current.containers.emplace(id, tracked.details);
  return current;
}

std::string tracker::problem() const {
  if (last_error_.empty())
    for (const auto& [id, tracked] : entries_)
      if (!tracked.last_error.empty())
        return "failed to inspect container " + id + ": " + tracked.last_error;
  return last_error_;
}

} // namespace praetor::docker
