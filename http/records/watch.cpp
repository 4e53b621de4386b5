#include "http/records/watch.hpp"

#include "http/json/members.hpp"
#include "http/json/read.hpp"

#include <boost/json.hpp>

namespace praetor::http {

namespace json = boost::json;

namespace {

/// A key/value entry in the order that scripts have always seen.
json::value entry_shaped(const json::value& v) {
  json::object out;
  for (auto name : {"Key", "CreateIndex", "ModifyIndex", "LockIndex", "Flags",
                    "Value", "Session"})
    out[name] = member_of(v, name);
  if (out["Session"].is_null())
    out["Session"] = "";
  return out;
}

/// Handlers of Consul's watches get all fields of a check's definition.
void complete_definition(json::value& check) {
  auto* known = check.is_object() ? check.get_object().if_contains("Definition")
                                  : nullptr;
  if (!known || !known->is_object())
    return;
  json::object whole{{"Interval", "0s"},
                     {"Timeout", "0s"},
                     {"DeregisterCriticalServiceAfter", "0s"},
                     {"HTTP", ""},
                     {"Header", nullptr},
                     {"Method", ""},
                     {"Body", ""},
                     {"TLSSkipVerify", false},
                     {"TCP", ""}};
  for (auto& [name, value] : known->get_object())
    whole[name] = value;
  *known = std::move(whole);
}

json::value with_definitions(const watch_query& w, json::value answer) {
  if (!answer.is_array())
    return answer;
  for (auto& one : answer.get_array()) {
    if (w.type == "checks")
      complete_definition(one);
    auto* checks =
        one.is_object() ? one.get_object().if_contains("Checks") : nullptr;
    if (w.type == "service" && checks && checks->is_array())
      for (auto& check : checks->get_array())
        complete_definition(check);
  }
  return answer;
}

// Consul's client drops one leading slash, so the prefix "/" means all keys.
std::string watched_kv_path(const std::string& key) {
  return "/v1/kv/" + key.substr(key.starts_with('/') ? 1 : 0);
}

watch_question unfiltered_question(const watch_query& w) {
  if (w.type == "key")
    return {watched_kv_path(w.key), {}};
  if (w.type == "keyprefix")
    return {watched_kv_path(w.prefix), {{"recurse", ""}}};
  if (w.type == "services")
    return {"/v1/catalog/services", {}};
  if (w.type == "agent_service")
    return {"/v1/agent/service/" + w.service_id, {}};
  if (w.type == "nodes")
    return {"/v1/catalog/nodes", {}};
  if (w.type == "checks" && !w.service.empty())
    return {"/v1/health/checks/" + w.service, {}};
  if (w.type == "checks")
    return {"/v1/health/state/" + (w.state.empty() ? "any" : w.state), {}};
  watch_question asked;
  if (w.type == "event") {
    asked.path = "/v1/event/list";
    if (!w.name.empty())
      asked.query.emplace_back("name", w.name);
    return asked;
  }
  asked.path = "/v1/health/service/" + w.service;
  for (auto& tag : w.tags)
    asked.query.emplace_back("tag", tag);
  if (w.passing_only)
    asked.query.emplace_back("passing", "1");
  return asked;
}

json::value data_of(const watch_query& w, const json::value& answer) {
  if (w.type == "key") {
    auto found = items_of(answer);
    return found.empty() ? json::value() : entry_shaped(found.front());
  }
  if (w.type != "keyprefix")
    return with_definitions(w, answer);
  json::array out;
  for (auto& v : items_of(answer))
    out.push_back(entry_shaped(v));
  return out.empty() ? json::value() : json::value(out);
}

} // namespace

std::string problem_of(const watch_query& w) {
  if (w.type == "key")
    return w.key.empty() ? "Must specify a single key to watch" : "";
  if (w.type == "keyprefix")
    return w.prefix.empty() ? "Must specify a single prefix to watch" : "";
  if (w.type == "service")
    return w.service.empty() ? "Must specify a single service to watch" : "";
  if (w.type == "checks")
    return !w.service.empty() && !w.state.empty()
               ? "Cannot specify service and state"
               : "";
  for (auto plain : {"services", "nodes", "event", "agent_service"})
    if (w.type == plain)
      return "";
  return "Unsupported watch type: " + w.type;
}

watch_question question_of(const watch_query& w) {
  auto question = unfiltered_question(w);
  if (!w.filter.empty())
    question.query.emplace_back("filter", w.filter);
  return question;
}

bool supports_filter(const watch_query& watch) {
  return watch.type == "services" || watch.type == "nodes" ||
         watch.type == "service" || watch.type == "checks";
}

result<json::value> read_watch_data(const watch_query& watch,
                                    const api_response& response) {
  if (response.status == 0)
    return response.failure();
  if (response.status == 404 &&
      (watch.type == "key" || watch.type == "keyprefix"))
    return json::value();
  if (!response.is_ok())
    return fail(errc::unavailable,
                "Unexpected response code: " + std::to_string(response.status) +
                    " (" + response.body + ")");
  // parse_json has a size limit that a large key prefix may exceed.
  json::error_code problem;
  json::parse_options options;
  options.max_depth = json_depth_max;
  auto parsed = json::parse(response.body, problem, {}, options);
  if (problem)
    return fail(errc::corrupt, "invalid JSON: " + problem.message());
  return data_of(watch, parsed);
}

} // namespace praetor::http
