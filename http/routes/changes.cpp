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

// `praetor changes -since=0` sends this time to begin with
// the oldest change that is still known.
constexpr std::string_view oldest_known_time = "1980-01-01T00:00:00Z";

struct change_parameters : model::change_filter {
  /// The index to wait for, even if `?since` is repeated.
  std::optional<modify_index> first_since;
};

// An index, a time, or how long ago.
rendered_ptr read_since(const call& c, const std::string& text,
                        change_parameters& to) {
  if (auto index = parse_uint(text)) {
    to.since = *index;
    to.first_since = to.first_since.value_or(*index);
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
  to.since_time = std::max<wall_ns>(*time, 1);
  return nullptr;
}

// The parameters that may come several times.
rendered_ptr read_selector(const call& c, const std::string& name,
                           const std::string& value, change_parameters& to) {
  if (name == "since")
    return read_since(c, value, to);
  if (name == "last") {
    auto many = parse_uint(value);
    if (!many || *many == 0 || *many > model::answer_changes_max)
      return bad_selector(name, value,
                          "must be an integer from 1 to " +
                              std::to_string(model::answer_changes_max));
    to.last = *many;
  }
  if (name == "before") {
    auto index = parse_uint(value);
    if (!index)
      return bad_selector(name, value, "must be an index");
    to.before = *index;
  }
  if (name == "snapshot") {
    auto is_on = value.empty() ? std::optional(true) : parse_bool(value);
    if (!is_on)
      return bad_selector(name, value, "must be true or false");
    to.snapshot = to.snapshot || *is_on;
  }
  if (name == "kind") {
    auto kind = model::change_kind_named(value);
    if (!kind)
      return bad_selector(name, value,
                          "must be one of " + model::change_kinds());
    to.kinds.push_back(*kind);
  }
  if (name == "prefix")
    to.prefixes.push_back(value);
  if (name == "service")
    to.services.push_back(model::fold(value));
  if (name == "node")
    to.nodes.push_back(model::fold(value));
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
rendered_ptr follow(const call& c, read_action& to, change_parameters& filter) {
  to.form = read_form::events;
  if (!c.from.has_query("wait"))
    to.options.wait = heartbeat;
  if (auto* id = c.from.find_header(last_event); id && !id->empty()) {
    filter.since = filter.first_since = std::nullopt;
    filter.since_time = 0;
    filter.snapshot = false;
    filter.last = 0;
    return read_since(c, std::string(*id), filter);
  }
  filter.is_new = !c.from.has_query("since") && !c.from.has_query("last");
  return nullptr;
}

// Subscribers keep copies of checks, so they get output-only updates by
// default.
rendered_ptr read_check_output(const call& c, bool is_stream,
                               change_parameters& to) {
  constexpr const char* name = "check-output";
  auto since = parse_uint(c.from.query_value("since"));
  std::optional is_shown = is_stream || c.from.has_query("wait") ||
                           c.from.has_query("index") || (since && *since > 0);
  std::string value(c.from.query_value(name));
  if (c.from.has_query(name))
    is_shown = value.empty() ? std::optional(true) : parse_bool(value);
  if (!is_shown)
    return bad_selector(name, value, "must be true or false");
  to.hides_check_output = !*is_shown;
  return nullptr;
}

// Headers and the clock also select a response.
std::string change_key_suffix(const model::change_filter& filter,
                              bool is_stream) {
  std::string suffix = "&";
  for (bool flag : {is_stream, filter.is_new, filter.is_fresh, filter.snapshot,
                    filter.hides_check_output})
    suffix += flag ? '1' : '0';
  return suffix + '&' + (filter.since ? std::to_string(*filter.since) : "") +
         '&' + std::to_string(filter.since_time) + '&' +
         std::to_string(filter.last) + '&';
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
  change_parameters filter;
  for (auto& [name, value] : c.from.query)
    if (auto refused = read_selector(c, name, value, filter))
      return reply(refused);
  bool follows = wants_events(c.from);
  if (auto refused = read_check_output(c, follows, filter))
    return reply(refused);
  if (follows)
    if (auto refused = follow(c, *out, filter))
      return reply(refused);
  filter.is_fresh = out->options.level != consistency::stale;
  out->cache_key += change_key_suffix(filter, follows);
  // Whoever names a time to wait for waits for more than was asked for.
  if ((follows || c.from.has_query("wait")) && out->options.index == 0)
    out->options.index = filter.first_since.value_or(0);
  out->query.changes.set(std::move(filter));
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
