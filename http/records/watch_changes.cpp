#include "http/records/watch_changes.hpp"

#include "http/json/format.hpp"
#include "http/json/members.hpp"
#include "protocol/model/user_event.hpp"

#include <boost/json.hpp>

#include <algorithm>

namespace praetor::http {

watch_question watch_target::question(watch_query watch) const {
  if (keeps_slash_)
    (watch.type == "key" ? watch.key : watch.prefix).insert(0, 1, '/');
  return question_of(watch);
}

bool watch_target::must_repeat(const watch_query& watch,
                               const api_response& response) {
  is_decided_ |= response.is_ok() || (!watch.key.starts_with('/') &&
                                      !watch.prefix.starts_with('/'));
  if (is_decided_ || (response.status != 403 && response.status != 404))
    return false;
  is_decided_ = keeps_slash_;
  keeps_slash_ = !keeps_slash_;
  return true;
}

std::optional<std::string> watch_changes::next(const watch_query& watch,
                                               const boost::json::value& data) {
  if (watch.type == "event")
    return next_events(data);
  // The index of a query also advances when other data changes.
  auto input = compact(data);
  if (last_input_ == input)
    return std::nullopt;
  return last_input_ = std::move(input);
}

// The agent lists all buffered events, oldest first.
std::optional<std::string>
watch_changes::next_events(const boost::json::value& events) {
  auto listed = items_of(events);
  auto last_delivered =
      std::find_if(listed.rbegin(), listed.rend(), [&](const auto& event) {
        return std::ranges::count(delivered_event_ids_, text_of(event, "ID")) >
               0;
      });
  boost::json::array new_events(last_delivered.base(), listed.end());
  if (new_events.empty() && last_input_)
    return std::nullopt;
  for (const auto& event : new_events)
    delivered_event_ids_.push_back(text_of(event, "ID"));
  while (delivered_event_ids_.size() > model::events_kept_max)
    delivered_event_ids_.pop_front();
  return last_input_ = compact(new_events);
}

} // namespace praetor::http
