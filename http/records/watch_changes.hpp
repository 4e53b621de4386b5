#pragma once

// Decides when the handler of a watch runs, and with which input.

#include "http/records/watch.hpp"

#include <deque>
#include <optional>
#include <string>

namespace praetor::http {

/// A watch ignores the leading slash of its key or prefix, as in Consul, unless
/// only the name with the slash has data when the watch starts.
class watch_target {
public:
  watch_question question(watch_query watch) const;
  /// True if the caller must discard the response and send `question` again.
  bool must_repeat(const watch_query& watch, const api_response& response);

private:
  bool keeps_slash_ = false;
  bool is_decided_ = false;
};

class watch_changes {
public:
  /// Takes the result of `read_watch_data`. Returns the input of the handler as
  /// one line of JSON, or nothing if the handler must not run. The first call
  /// always returns an input.
  std::optional<std::string> next(const watch_query& watch,
                                  const boost::json::value& data);

private:
  std::optional<std::string> next_events(const boost::json::value& events);

  std::optional<std::string> last_input_;
  /// Oldest first. One ID is not enough, because a restarted agent can receive
  /// earlier events again.
  std::deque<std::string> delivered_event_ids_;
};

} // namespace praetor::http
