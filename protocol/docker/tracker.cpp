#include "protocol/docker/tracker.hpp"

#include <algorithm>
#include <utility>

namespace praetor::docker {

bool tracker::entry::is_of_earlier_run(wall_ns time) const {
  if (!details || time == 0)
    return false;
  const auto start = parse_rfc3339(details->started_at);
  return start && time < *start;
}

bool tracker::entry::is_stopping() const {
  return details && std::ranges::any_of(signals, [this](const auto& sent) {
           return (sent.first == kill_signal ||
                   sent.first == details->stop_signal) &&
                  !is_of_earlier_run(sent.second);
         });
}

tracker::tracker(const model::string_map& stopping) {
  for (const auto& [id, started_at] : stopping) {
    auto details = std::make_shared<container>();
    details->started_at = started_at;
    entries_[id] = {std::move(details), {{kill_signal, 0}}};
  }
}

void tracker::remove(const std::string& id) {
  has_removal_ |= entries_.erase(id) > 0;
  queued_.erase(id);
  inspection_errors_.erase(id);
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
  if (take_if_due(next_retry_))
    for (const auto& [id, cause] : inspection_errors_)
      queued_.insert(id);
  for (auto id = queued_.begin();
       id != queued_.end() && inspecting_.size() < inspections_max;)
    if (inspecting_.insert(*id).second) {
      entries_.at(*id).has_new_event = false;
      requests.inspections.push_back(*id);
      id = queued_.erase(id);
    } else {
      ++id;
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

void tracker::on_event(const event& change) {
  auto& tracked = entries_[change.container_id];
  queued_.insert(change.container_id);
  if (tracked.is_of_earlier_run(change.time))
    return;
  if (change.what == event::kind::signaled) {
    tracked.signals[change.signal] = change.time;
    has_removal_ |= tracked.is_stopping();
    return;
  }
  // Without details, only an inspection can tell that the exit is no old one.
  if (change.what == event::kind::exited && tracked.details)
    return remove(change.container_id);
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
  has_update_ |= !std::exchange(has_listed_, true);
  for (const auto& id : *ids)
    entries_.try_emplace(id);
  // An unlisted container may have started after the listing was made.
  for (auto& [id, tracked] : entries_)
    queued_.insert(id);
}

void tracker::on_inspection(const std::string& id, result<container> found,
                            instant now) {
  inspecting_.erase(id);
  auto position = entries_.find(id);
  if (position == entries_.end() || position->second.has_new_event)
    return;
  auto& tracked = position->second;
  if (!found && found.failure().code != errc::not_found) {
    inspection_errors_[id] = found.failure().text;
    next_retry_ = std::min(next_retry_, now + retry_interval);
    return;
  }
  if (!found || !found->is_running)
    return remove(id);
  inspection_errors_.erase(id);
  if (tracked.details && *tracked.details == *found)
    return;
  if (tracked.details && tracked.details->started_at != found->started_at)
    std::erase_if(tracked.signals,
                  [](const auto& sent) { return sent.second == 0; });
  tracked.details = std::make_shared<const container>(*std::move(found));
  has_update_ = true;
}

snapshot tracker::serving() const {
  snapshot current{{}, has_listed_};
  for (const auto& [id, tracked] : entries_)
    (tracked.is_stopping() ? current.stopping : current.containers)
        .emplace(id, tracked.details);
  return current;
}

bool tracker::take_change() {
  if (!has_removal_ && (!has_update_ || queued_.size() >= inspections_max))
    return false;
  has_removal_ = has_update_ = false;
  return true;
}

std::string tracker::problem() const {
  if (!last_error_.empty() || inspection_errors_.empty())
    return last_error_;
  const auto& [id, cause] = *inspection_errors_.begin();
  return "failed to inspect container " + id + ": " + cause;
}

} // namespace praetor::docker
