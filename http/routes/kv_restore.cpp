// /v1/kv-restore/: earlier versions of keys. It has a path of its own, because
// servers that do not know it would take a parameter of /v1/kv/ for a write.
// /v1/kv-history/: erases them.
// /v1/record-restore/: earlier versions of policies, roles and config entries.

#include "http/routes/routes.hpp"

namespace praetor::http::routes {
namespace {

// Reads an index, which is never 0.
result<modify_index> index_at(const call& c, const char* name) {
  auto index = parse_uint(c.from.query_value(name));
  if (index && *index > 0)
    return *index;
  return fail(errc::bad_input, std::string("Invalid ") + name +
                                   ": must be the index of a change");
}

action kv_restore(const call& c) {
  auto options = parse_options(c.from, c.node);
  if (auto* refused = std::get_if<rendered_ptr>(&options))
    return reply(*refused);
  auto& parsed = std::get<parsed_options>(options);
  key_restore_action out;
  out.asked.what.name = c.rest;
  out.asked.what.is_tree = c.from.has_query("recurse");
  out.asked.what.keeps_locked = c.from.has_query("keep-locked");
  out.asked.is_dry_run = c.from.has_query("dry-run");
  out.options = parsed.read;
  out.pretty = parsed.pretty;
  if (c.rest.empty() && !out.asked.what.is_tree)
    return refuse(400, "Missing key name");
  auto at = index_at(c, "at");
  if (!at)
    return refuse(400, at.failure().text);
  out.asked.at = *at;
  if (c.from.has_query("cas")) {
    auto since = index_at(c, "cas");
    if (!since)
      return refuse(400, since.failure().text);
    out.asked.unchanged_since = *since;
  }
  if (auto other = other_datacenter(parsed.datacenter, c.node))
    return *other;
  return out;
}

action kv_history_erase(const call& c) {
  auto options = parse_options(c.from, c.node);
  if (auto* refused = std::get_if<rendered_ptr>(&options))
    return reply(*refused);
  auto& parsed = std::get<parsed_options>(options);
  if (c.rest.empty())
    return refuse(400, "Missing key name");
  if (c.from.has_query("recurse"))
    return refuse(400, "?recurse is not supported: erase one key at a time");
  if (auto other = other_datacenter(parsed.datacenter, c.node))
    return *other;
  return write_action{model::history_erase{std::string(c.rest)},
                      {.pretty = parsed.pretty}};
}

action record_restore(const call& c) {
  const auto slash = c.rest.find('/');
  const auto kind = c.rest.substr(0, slash);
  if ((kind != "policy" && kind != "role" && kind != "config") ||
      kind.size() + 1 >= c.rest.size())
    return refuse(
        400, "The record must be policy/NAME, role/NAME or config/KIND/NAME");
  if (c.from.has_query("recurse") || c.from.has_query("keep-locked"))
    return refuse(400, "?recurse and ?keep-locked apply only to keys");
  auto parsed = kv_restore(c);
  auto* restore = std::get_if<key_restore_action>(&parsed);
  if (restore == nullptr)
    return parsed;
  // Forwarding would apply this datacenter's index to another history.
  if (other_datacenter(c.node.primary_datacenter, c.node))
    return refuse(400, "Restore this record in the primary datacenter, " +
                           c.node.primary_datacenter +
                           ", with an index of its history");
  restore->asked.record_kind = kind;
  restore->asked.what.name = c.rest.substr(slash + 1);
  return parsed;
}

constexpr auto kv_restore_rows = std::to_array({
    route(
        "/v1/kv-restore/{key}", kv_restore,
        preset::strict.with(body_class::value, path_name::key),
        {{"PUT", "Restore a key or a prefix to an earlier index", "object",
          "at,recurse,cas,keep-locked,dry-run,literal,dc", "", "409,410,413"}}),
    route("/v1/kv-history/{key}", kv_history_erase,
          preset::strict.with(path_name::key),
          {{"DELETE", "Erase the earlier values of a key", "boolean",
            "literal,dc"}}),
    route("/v1/record-restore/{name}", record_restore,
          preset::strict.with(path_name::record),
          {{"PUT",
            "Restore policy/NAME, role/NAME or config/KIND/NAME to an earlier "
            "index",
            "object", "at,cas,dry-run,dc", "", "409,410"}}),
});

} // namespace

const route_rows kv_restore_routes = kv_restore_rows;

} // namespace praetor::http::routes
