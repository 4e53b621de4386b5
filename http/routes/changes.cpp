// /v1/changes: what changed in the state, for those who follow it.

#include "http/records/encode_change.hpp"
#include "http/routes/follow.hpp"
#include "http/routes/reads.hpp"
#include "http/uri.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/base/day_duration.hpp"
#include "protocol/model/change.hpp"

namespace praetor::http::routes {
namespace {

rendered_ptr bad_selector(const std::string& name, const std::string& value,
                          const std::string& wanted) {
  return error_reply(400, "Invalid " + name + " \"" + value + "\": " + wanted);
}

// `praetor changes -since=0` sends this time, in every release, to begin with
// the oldest change that is still known.
constexpr std::string_view oldest_known_time = "1980-01-01T00:00:00Z";

// An index, a time, or how long ago.
rendered_ptr read_since(const call& c, const std::string& text,
                        read_action& to) {
  if (auto index = parse_uint(text)) {
    to.query.options.push_back({"since", text});
    return nullptr;
  }
  if (text == oldest_known_time)
    return nullptr;
  auto time = parse_rfc3339(text);
  if (auto ago = parse_duration_with_days(text); ago && *ago > span{})
    time = c.node.wall_time() - ago->count();
  if (!time)
    return bad_selector(
        "since", text,
        "must be an index, a time such as "
        "2026-01-31T15:04:05Z, or a duration such as 15m or 1d");
  to.query.options.push_back(
      {"since-time", std::to_string(std::max<wall_ns>(*time, 1))});
  return nullptr;
}

// The parameters that may come several times.
rendered_ptr read_selector(const call& c, const std::string& name,
                           const std::string& value, read_action& to) {
  if (name == "since")
    return read_since(c, value, to);
  if (name == "last") {
    auto many = parse_uint(value);
    if (!many || *many == 0 || *many > model::answer_changes_max)
      return bad_selector(name, value,
                          "must be an integer from 1 to " +
                              std::to_string(model::answer_changes_max));
    to.query.options.push_back({name, value});
  }
  if (name == "before") {
    if (!parse_uint(value))
      return bad_selector(name, value, "must be an index");
    to.query.options.push_back({name, value});
  }
  if (name == "snapshot") {
    auto is_on = value.empty() ? std::optional(true) : parse_bool(value);
    if (!is_on)
      return bad_selector(name, value, "must be true or false");
    if (*is_on)
      to.query.options.push_back({name, "1"});
  }
  if (name == "kind" && !model::change_kind_named(value))
    return bad_selector("kind", value,
                        "must be one of " + model::change_kinds());
  if (name == "kind" || name == "prefix" || name == "service" || name == "node")
    to.query.options.push_back({name, value});
  return nullptr;
}

constexpr const char* last_event = "Last-Event-ID";

// How often a client hears of us when nothing happens: proxies close
// connections that are silent for a minute.
constexpr span heartbeat = std::chrono::seconds(15);

bool wants_events(const request& from) {
  auto* accepts = from.find_header("Accept");
  return accepts && accepts->find(event_stream) != std::string_view::npos;
}

// Whether the parameter says where a stream begins.
bool names_start(std::string_view name) {
  return name.starts_with("since") || name == "snapshot" || name == "last" ||
         name == "index";
}

// A client that comes back says where it was.
rendered_ptr follow(const call& c, read_action& to) {
  to.form = read_form::events;
  if (!c.from.has_query("wait"))
    to.options.wait = heartbeat;
  if (auto* id = c.from.find_header(last_event); id && !id->empty()) {
    std::erase_if(to.query.options,
                  [](auto& one) { return names_start(one.first); });
    return read_since(c, std::string(*id), to);
  }
  if (!c.from.has_query("since") && !c.from.has_query("last"))
    to.query.options.push_back({"since", "now"});
  return nullptr;
}

// Subscribers keep copies of checks, so they get output-only updates by
// default.
rendered_ptr read_check_output(const call& c, bool is_stream, read_action& to) {
  constexpr const char* name = "check-output";
  auto since = parse_uint(c.from.query_value("since"));
  std::optional is_shown = is_stream || c.from.has_query("wait") ||
                           c.from.has_query("index") || (since && *since > 0);
  std::string value(c.from.query_value(name));
  if (c.from.has_query(name))
    is_shown = value.empty() ? std::optional(true) : parse_bool(value);
  if (!is_shown)
    return bad_selector(name, value, "must be true or false");
  if (!*is_shown) {
    to.query.options.push_back({"hide-check-output", "1"});
    to.cache_key += "&hide-check-output";
  }
  return nullptr;
}

} // namespace

request next_round(request asked, modify_index since) {
  std::string query = "since=" + std::to_string(since);
  for (auto& [name, value] : asked.query)
    if (!names_start(name))
      query += "&" + encode_query(name) + "=" + encode_query(value);
  std::erase_if(asked.headers, [](auto& one) {
    return equals_ignoring_case(one.name, last_event);
  });
  asked.target = asked.raw_path + "?" + query;
  asked.query.clear();
  bool is_read = read_target(asked);
  PRAETOR_ASSERT(is_read);
  return asked;
}

namespace {

action changes(const call& c) {
  auto asked = read(c, model::query_kind::changes, {});
  auto* out = std::get_if<read_action>(&asked);
  if (!out)
    return asked;
  for (auto& [name, value] : c.from.query)
    if (auto refused = read_selector(c, name, value, *out))
      return reply(refused);
  bool follows = wants_events(c.from);
  if (auto refused = read_check_output(c, follows, *out))
    return reply(refused);
  if (follows)
    if (auto refused = follow(c, *out))
      return reply(refused);
  if (out->options.level != consistency::stale) {
    out->query.options.push_back({"fresh", "1"});
    out->cache_key += "&fresh";
  }
  // Headers and the clock choose an answer as well.
  out->cache_key += follows ? "&events" : "&list";
  for (auto& [name, value] : out->query.options)
    if (names_start(name))
      out->cache_key.append("&").append(name).append("=").append(value);
  // Whoever names a time to wait for waits for more than was asked for.
  if ((follows || c.from.has_query("wait")) && out->options.index == 0)
    if (auto since = parse_uint(out->query.option("since")))
      out->options.index = *since;
  return asked;
}

constexpr auto changes_rows = std::to_array({
    route("/v1/changes", changes,
          preset::standard.with(trait::peer, trait::change_feed),
          {{"GET", "List or stream the change history", "array:Change",
            "since,before,kind,prefix,service,node,snapshot,last,check-output,+"
            "read,"
            "peer",
            "", "410"}}),
});

} // namespace

const route_rows changes_routes = changes_rows;

} // namespace praetor::http::routes
