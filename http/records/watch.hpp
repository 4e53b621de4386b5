#pragma once

// What a watch looks at, and how its data has always been shown: the command
// `watch` and the watches of a configuration ask and tell the same.

#include "http/api_response.hpp"

#include <boost/json/value.hpp>

#include <string>
#include <utility>
#include <vector>

namespace praetor::http {

struct watch_query {
  std::string type;
  std::string key;
  std::string prefix;
  std::string service;
  std::string state;
  std::string name; // of events
  std::vector<std::string> tags;
  bool passing_only = false;
  std::string filter = {};
  std::string service_id = {}; // of the type agent_service
  friend bool operator==(const watch_query&, const watch_query&) = default;
};

/// Why it cannot be asked; empty if it can.
std::string problem_of(const watch_query& wanted);

struct watch_question {
  std::string path; // decoded
  std::vector<std::pair<std::string, std::string>> query;
};

/// What to ask the API; 404 is an answer for keys.
watch_question question_of(const watch_query& wanted);

/// Whether watches of this type accept a filter expression.
bool supports_filter(const watch_query& watch);

/// The data that handlers receive. A missing key is null, not a failure.
result<boost::json::value> read_watch_data(const watch_query& watch,
                                           const api_response& response);

} // namespace praetor::http
