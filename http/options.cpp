#include "http/options.hpp"

#include "http/replies.hpp"
#include "http/route_policy.hpp"
#include "http/uri.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/base/duration.hpp"
#include "protocol/model/request_limits.hpp"

#include <charconv>
#include <cstdio>
#include <map>

namespace praetor::http {
namespace {

using parsed = std::variant<parsed_options, rendered_ptr>;

// The value of a directive, which may have a sign as in Go's strconv.Atoi.
std::optional<span> parse_cache_seconds(std::string_view text) {
  bool is_negative = text.starts_with('-');
  if (is_negative || text.starts_with('+'))
    text.remove_prefix(1);
  auto seconds = parse_uint(text);
  if (!seconds)
    return std::nullopt;
  return std::chrono::seconds(
      is_negative ? 0 : std::min<std::uint64_t>(*seconds, INT32_MAX));
}

// Other directives are for caches on the way (RFC 9111, 5.2). Consul's
// documentation separates directives by a space.
rendered_ptr parse_cache_control(const request& from, cache_limits& limits) {
  auto* header = from.find_header("Cache-Control");
  if (!header)
    return nullptr;
  std::string_view rest = *header;
  while (!rest.empty()) {
    auto end = std::min(rest.find_first_of(", \t"), rest.size());
    auto directive = rest.substr(0, end);
    rest.remove_prefix(std::min(end + 1, rest.size()));
    if (equals_ignoring_case(directive, "must-revalidate"))
      limits.must_revalidate = true;
    auto name = directive.substr(0, directive.find('=') + 1);
    bool is_max_age = equals_ignoring_case(name, "max-age=");
    if (!is_max_age && !equals_ignoring_case(name, "stale-if-error="))
      continue;
    auto seconds = parse_cache_seconds(directive.substr(name.size()));
    if (!seconds)
      return error_reply(400, "Invalid Cache-Control header.");
    if (!is_max_age)
      limits.stale_if_error = *seconds;
    else if (*seconds > span{})
      limits.max_age = *seconds;
    else
      limits.must_revalidate = true;
  }
  return nullptr;
}

rendered_ptr parse_wait(const request& from, const node_context& node,
                        read_options& options) {
  if (auto text = from.query_value("wait"); !text.empty()) {
    auto wait = parse_duration(text);
    if (!wait)
      return error_reply(400, "Invalid wait time");
    options.wait = *wait;
  }
  if (auto text = from.query_value("index"); !text.empty()) {
    auto index = parse_uint(text);
    if (!index)
      return error_reply(400, "Invalid index");
    options.index = *index;
    options.has_sole_index = !from.find_header(view_version_header) ||
                             from.find_header(sole_index_header);
  }
  if (options.wait <= span{})
    options.wait = node.wait_default;
  options.wait = std::min(options.wait, node.wait_max);
  return nullptr;
}

rendered_ptr parse_consistency(const request& from, read_options& options) {
  bool stale = from.has_query("stale");
  bool consistent = from.has_query("consistent");
  options.cached = from.has_query("cached");
  if (auto text = from.query_value("max_stale"); !text.empty()) {
    auto longest = parse_duration(text);
    if (!longest)
      return error_reply(400, "Invalid max_stale value \"" + std::string(text) +
                                  "\"");
    stale = stale || *longest > span{};
    options.max_stale = *longest;
  }
  if (stale && consistent)
    return error_reply(
        400, "Cannot specify ?stale with ?consistent, conflicting semantics.");
  if (options.cached && consistent)
    return error_reply(
        400, "Cannot specify ?cached with ?consistent, conflicting semantics.");
  if (stale)
    options.level = consistency::stale;
  if (consistent)
    options.level = consistency::consistent;
  return parse_cache_control(from, options.limits);
}

bool is_default_discovery(const request& from) {
  return from.policy().has(trait::max_stale) && !from.has_query("stale") &&
         !from.has_query("consistent") && !from.has_query("leader") &&
         !from.has_query("max_stale");
}

/// What the agent's settings say of requests that wish for nothing.
void apply_settings(const request& from, const node_context& node,
                    read_options& options) {
  options.cached = options.cached && node.uses_cache;
  if (!uses_discovery_max_stale(from, node)) {
    options.is_stale_in_outage =
        node.serves_default_reads && is_default_discovery(from);
    return;
  }
  options.level = consistency::stale;
  options.max_stale = node.discovery_max_stale;
}

} // namespace

bool uses_discovery_max_stale(const request& from, const node_context& node) {
  return node.discovery_max_stale > span{} && is_default_discovery(from) &&
         !(node.uses_cache && from.has_query("cached"));
}

std::variant<read_options, rendered_ptr>
parse_waiting(const request& from, const node_context& node) {
  read_options options;
  if (auto refused = parse_wait(from, node, options))
    return refused;
  return options;
}

rendered_ptr refused_consistency(const request& from) {
  read_options ignored;
  return parse_consistency(from, ignored);
}

parsed parse_options(const request& from, const node_context& node) {
  parsed out; // the only value that is returned, so it is not moved
  auto& options = std::get<parsed_options>(out);
  auto refused = parse_wait(from, node, options.read);
  if (!refused)
    refused = parse_consistency(from, options.read);
  apply_settings(from, node, options.read);
  if (auto* named = from.find_query("dc"))
    options.datacenter = *named;
  options.pretty = node.always_pretty || from.has_query("pretty");
  if (refused)
    out = std::move(refused);
  return out;
}

std::optional<forward_action> other_datacenter(const std::string& named,
                                               const node_context& node) {
  if (named.empty() || named == node.datacenter)
    return std::nullopt;
  return forward_action{named, error_reply(500, "No path to datacenter")};
}

std::optional<forward_action> other_datacenter(const request& from,
                                               const node_context& node) {
  return other_datacenter(std::string(from.query_value("dc")), node);
}

status check_query_limits(const request& from) {
  namespace limit_on = model::limit_on;
  if (from.query.size() <= limit_on::parameter_values.max)
    return {};
  // Parsing has stopped at the limit, so the total is counted in the raw text.
  std::size_t total = 0;
  bool is_in_pair = false;
  for (char c : from.raw_query) {
    bool is_separator = c == '&' || c == ';';
    total += !is_separator && !is_in_pair ? 1 : 0;
    is_in_pair = !is_separator;
  }
  if (auto ok = check_limit(limit_on::query_parameters, "The query", total);
      !ok)
    return ok;
  std::map<std::string_view, std::size_t> counts;
  for (auto& [name, value] : from.query)
    ++counts[name];
  for (auto& [name, count] : counts)
    if (count > limit_on::parameter_values.max)
      return check_limit(limit_on::parameter_values,
                         "Query parameter \"" + std::string(name) + "\"",
                         count);
  return {};
}

void read_selectors(const request& from, model::read_query& query) {
  for (auto& [key, value] : from.query) {
    if (key == "tag") {
      query.tag_filter = true;
      query.tags.push_back(value);
    } else if (key == "node-meta") {
      auto colon = value.find(':');
      query.node_meta.emplace_back(
          value.substr(0, colon),
          colon == std::string::npos ? "" : value.substr(colon + 1));
    } else if (key == "filter") {
      query.filter = value;
    }
  }
}

result<std::uint64_t> parse_uint(std::string_view text) {
  std::uint64_t value = 0;
  auto [end, code] =
      std::from_chars(text.data(), text.data() + text.size(), value);
  bool is_whole = end == text.data() + text.size();
  if (code == std::errc{} && is_whole)
    return value;
  bool is_large = code == std::errc::result_out_of_range && is_whole;
  return bad_input(
      "strconv.ParseUint: parsing \"" + std::string(text) +
      "\": " + (is_large ? "value out of range" : "invalid syntax"));
}

std::optional<bool> parse_bool(std::string_view text) {
  for (auto yes : {"1", "t", "T", "true", "TRUE", "True"})
    if (text == yes)
      return true;
  for (auto no : {"0", "f", "F", "false", "FALSE", "False"})
    if (text == no)
      return false;
  return std::nullopt;
}

std::string token_of(const request& from) {
  if (auto given = from.query_value("token"); !given.empty())
    return std::string(given);
  if (auto* given = from.find_header("X-Consul-Token");
      given && !given->empty())
    return *given;
  auto* all = from.find_header("Authorization");
  if (!all)
    return {};
  auto blank = all->find(' ');
  if (blank == all->npos ||
      !equals_ignoring_case(std::string_view(*all).substr(0, blank), "bearer"))
    return {};
  auto begin = std::min(all->find_first_not_of(' ', blank), all->size());
  return all->substr(begin, all->find(' ', begin) - begin);
}

std::string cache_key(const request& from, bool pretty) {
  std::string key;
  // Escaping keeps the separators out of the parts.
  bool is_plain = from.path.find('?') == std::string::npos &&
                  from.path.find('%') == std::string::npos;
  auto escaped = is_plain ? std::string() : encode_path(from.path);
  append_all(key, is_plain ? from.path : escaped, "?",
             std::string_view(pretty ? "p" : "c", 1));
  for (auto& [name, value] : from.query) {
    if (name == "index" || name == "wait" || name == "pretty" ||
        name == "stale" || name == "consistent" || name == "cached" ||
        name == "token" || name == "max_stale" || name == "client")
      continue;
    key += '&';
    key += encode_query(name);
    key += '\0';
    key += encode_query(value);
  }
  return key;
}

} // namespace praetor::http
