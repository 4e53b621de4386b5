#include "actors/serving/outage/saved_request.hpp"

#include "dns/replay.hpp"
#include "http/intention_policy.hpp"
#include "http/options.hpp"
#include "http/uri.hpp"
#include "protocol/base/bytes.hpp"
#include "protocol/base/duration.hpp"

namespace praetor::actors {
namespace {

// Returns false for a parameter that selects data.
bool read_saved_option(std::string_view name, const std::string& value,
                       saved_request& saved) {
  if (name == "stale") {
    saved.max_age = saved.accepts_saved() ? saved.max_age : span::max();
  } else if (name == "max_stale") {
    if (auto limit = parse_duration(value); limit && *limit > span{})
      saved.max_age = *limit;
  } else if (name == "index") {
    auto index = http::parse_uint(value);
    saved.index = index ? *index : 0;
  } else if (name == "wait") {
    if (auto wait = parse_duration(value); wait && *wait > span{})
      saved.wait = *wait;
  } else {
    return name == "consistent" || name == "leader" || name == "cached" ||
           name == "token" || name == "client";
  }
  return true;
}

bool is_set_flag(std::string_view name, std::string_view value) {
  return (name == "passing" || name == "recurse" || name == "raw") &&
         (value == "1" || value == "true");
}

} // namespace

std::optional<saved_request> saved_request_of(const remote_request& request,
                                              std::string_view datacenter) {
  const auto& policy = policy_of(request);
  if (request.saved == saved_use::if_stale &&
      (request.method != "GET" || (!policy.has(http::trait::shared) &&
                                   policy.cache != http::cache_rule::polled)))
    return std::nullopt;
  const std::string_view target = request.target;
  const auto mark = target.find('?');
  saved_request saved{
      .key = {},
      .token = std::string(forwarded_header(request, "X-Consul-Token")),
      .client = claimed_client(request),
      .has_key_values = policy.body == http::body_class::value,
      .resolves_token = policy.has(http::trait::needs_acls)};
  saved.key.reserve(target.size() + 8);
  saved.key = target.substr(0, mark);
  http::query_pairs parameters;
  if (mark != std::string_view::npos)
    http::parse_query(target.substr(mark + 1), parameters);
  if (parameters.size() > 1)
    std::ranges::stable_sort(
        parameters, {}, [](auto& pair) -> auto& { return pair.first; });
  saved.key += '?';
  byte_writer key(saved.key);
  key.bytes(request.body);
  // This setting may be stricter after a restart.
  key.bytes(forwarded_header(request, http::intention_policy_header));
  for (const auto& [name, value] : parameters) {
    if (name == "delta") // its response depends on the client's index
      return std::nullopt;
    if (read_saved_option(name, value, saved) ||
        (name == "dc" && value == datacenter))
      continue;
    key.bytes(name);
    key.bytes(is_set_flag(name, value) ? "" : value);
  }
  if (request.saved == saved_use::never)
    saved.max_age = span::min();
  else if (request.saved == saved_use::always && !saved.accepts_saved())
    saved.max_age = span::max();
  return saved;
}

std::optional<saved_request> saved_request_of(const remote_question& question) {
  if (question.saved_age_max < span{})
    return std::nullopt;
  auto key = dns::question_key(question.packet);
  if (key.empty())
    return std::nullopt;
  return saved_request{.key = std::move(key),
                       .token = question.token,
                       .client = question.client,
                       .is_dns = true,
                       .sample_size = dns::sample_size(
                           question.packet, question.via, question.rules),
                       .max_age = question.saved_age_max};
}

} // namespace praetor::actors
