#pragma once

// What all reads of the catalogue, of health and of sessions have in common.

#include "http/replies.hpp"
#include "http/routes/routes.hpp"
#include "http/uri.hpp"

namespace praetor::http::routes {

struct read_rules {
  /// The error when the path names nothing; null: the path takes no name.
  const char* missing = nullptr;
  /// Whether `?passing` is understood.
  bool passing = false;
  bool as_list = false;
  bool tells_consistency = true;
  /// The primary datacenter has the records of all, so it must not send a
  /// request back to the one that `?dc` names.
  bool is_of_primary = false;
  /// Whether `?merge-central-config` is understood.
  bool merges = false;
};

inline action failed_read(const rendered_ptr& why) {
  return reply(without_source(why));
}

inline action failed_read(forward_action other) {
  other.refused = without_source(other.refused);
  return other;
}

/// With `?delta`, the answer is the difference to the one of `?index`.
inline void read_delta(const call& c, read_action& to) {
  if (!c.from.has_query("delta"))
    return;
  to.query.delta_after = to.options.index;
  to.cache_key += "&after=" + std::to_string(to.options.index);
}

inline action read(const call& c, model::query_kind kind,
                   const read_rules& rules) {
  auto options = parse_options(c.from, c.node);
  if (auto* refused = std::get_if<rendered_ptr>(&options))
    return reply(*refused);
  auto& parsed = std::get<parsed_options>(options);
  read_action out;
  out.query.kind = kind;
  out.query.name = c.rest;
  if (rules.missing && c.rest.empty())
    return refuse(400, rules.missing);
  bool has_arrived =
      rules.is_of_primary && c.from.find_header(datacenter_header);
  if (auto other = other_datacenter(parsed.datacenter, c.node);
      other && !has_arrived)
    return failed_read(*other);
  read_selectors(c.from, out.query);
  out.query.near = c.from.query_value("near");
  out.query.by_locality = lists_instances(kind) && out.query.near == "_zone";
  const bool is_near_agent =
      out.query.near == "_agent" || out.query.by_locality;
  if (is_near_agent)
    out.query.near = c.node.node_name;
  // A node of this datacenter may have the name of the remote agent.
  if (out.query.by_locality && c.from.find_header(datacenter_header))
    out.query.near.clear();
  if (rules.passing && c.from.has_query("passing")) {
    auto value = c.from.query_value("passing");
    auto on = value.empty() ? std::optional(true) : parse_bool(value);
    if (!on)
      return refuse(400, "Invalid value for ?passing");
    out.query.passing_only = *on;
  }
  out.query.merge_central_config =
      rules.merges && c.from.has_query("merge-central-config");
  out.options = parsed.read;
  out.pretty = parsed.pretty;
  out.as_list = rules.as_list;
  out.tells_consistency = rules.tells_consistency;
  out.shows_wan_addresses = c.node.shows_wan_addresses;
  out.cache_key = cache_key(c.from, out.pretty);
  if (out.shows_wan_addresses)
    out.cache_key += "&wan";
  // "_agent" is another node for each agent that forwards the request.
  if (is_near_agent)
    out.cache_key += "&agent=" + encode_query(out.query.near);
  return out;
}

} // namespace praetor::http::routes
