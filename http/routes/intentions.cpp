// /v1/connect/intentions

#include "http/record_path.hpp"
#include "http/records/entries/service_intentions.hpp"
#include "http/routes/default_intention.hpp"
#include "http/routes/mesh_writes.hpp"
#include "http/routes/reads.hpp"
#include "protocol/base/uuid.hpp"
#include "protocol/base/wall_time.hpp"
#include "protocol/model/mesh/intention_names.hpp"

#include <algorithm>

namespace praetor::http::routes {
namespace {

using model::query_kind;

constexpr read_rules intention_reads = {.tells_consistency = false};

// Those of a secondary datacenter are the primary's.
std::optional<forward_action> other_place(const call& c) {
  auto& primary = c.node.primary_datacenter;
  if (c.node.connect)
    if (auto other = other_datacenter(primary, c.node))
      return other;
  return other_datacenter(c.from, c.node);
}

action put(const call& c, model::intention given, bool must_exist) {
  if (auto fault = entries::foreign_namespace(given); !fault.empty())
    return bad_request(fault);
  if (auto other = other_place(c))
    return *other;
  if (!peer_of(given.source).empty())
    return bad_request("SourcePeer: is not supported by this endpoint; write a "
                       "service-intentions entry");
  if (!given.permissions_json.empty())
    return refuse(500,
                  "Permissions must not be set when using the legacy APIs");
  given.created_at = given.updated_at = format_rfc3339(c.node.wall_time());
  auto id = given.id;
  auto out = mesh_write(c, model::intention_put{std::move(given), must_exist},
                        write_reply::session);
  out.response.session_id = std::move(id);
  return out;
}

action set(const call& c, model::intentions_set change,
           write_reply reply = write_reply::boolean) {
  for (auto& rule : change.all)
    if (auto fault = entries::foreign_namespace(rule); !fault.empty())
      return bad_request(fault);
  if (auto other = other_place(c))
    return *other;
  entries::stamp_sources(change.all, c.node.wall_time(), c.node.make_id);
  return mesh_write(c, std::move(change), reply);
}

action create_intention(const call& c) {
  auto given = read_intention(c.from.body);
  if (!given)
    return refuse(500,
                  "Failed to decode request body: " + given.failure().text);
  if (!given->id.empty())
    return refuse(500, "ID must be empty when creating a new intention");
  given->id = c.node.make_id();
  return put(c, *std::move(given), false);
}

action update_intention(const call& c) {
  auto given = read_intention(c.from.body);
  if (!given)
    return bad_request("Request decode failed: " + given.failure().text);
  given->id = c.rest;
  return put(c, *std::move(given), true);
}

// Answers that are no lists of the catalogue tell nothing of their source.
action without_consistency(action asked) {
  if (auto* read = std::get_if<read_action>(&asked))
    read->tells_source = false;
  return asked;
}

// A service name may have slashes only after "default/" or "peer:PEER/".
std::optional<action> bad_name(const char* what, std::string_view name) {
  if (std::count(name.begin(), name.end(), '/') < 2 ||
      name.starts_with("default/") || name.starts_with("peer:"))
    return std::nullopt;
  return refuse(500, std::string(what) + " \"" + std::string(name) +
                         "\" is invalid: input can contain at most one '/'");
}

// The answer to options that are wrong by themselves comes before all others.
std::optional<action> refused_options(const call& c) {
  auto options = parse_options(c.from, c.node);
  if (auto* refused = std::get_if<rendered_ptr>(&options))
    return reply(*refused);
  return std::nullopt;
}

action lacks(const char* parameter) {
  return refuse(500, std::string("required query parameter '") + parameter +
                         "' not set");
}

action intentions(const call& c) {
  if (c.from.verb == method::post)
    return create_intention(c);
  return with_default_intention(
      c, read(c, query_kind::intentions, intention_reads));
}

action intention(const call& c) {
  if (c.from.verb == method::put)
    return update_intention(c);
  if (c.from.verb == method::delete_) {
    if (auto other = other_place(c))
      return *other;
    return mesh_write(c, model::intention_remove{std::string(c.rest)});
  }
  auto asked =
      without_consistency(read(c, query_kind::intention, intention_reads));
  auto fault = uuid_fault(c.rest);
  if (std::holds_alternative<read_action>(asked) && !fault.empty())
    return bad_request("failed intention lookup: " + fault);
  return asked;
}

action intention_exact(const call& c) {
  for (auto* name : {"source", "destination"}) {
    auto value = c.from.query_value(name);
    if (value.empty())
      return lacks(name);
    if (auto refused = bad_name(name, value))
      return *refused;
  }
  std::string source(c.from.query_value("source"));
  std::string destination(c.from.query_value("destination"));
  if (c.from.verb == method::get) {
    auto asked =
        without_consistency(read(c, query_kind::intention, intention_reads));
    if (auto* wanted = std::get_if<read_action>(&asked))
      wanted->query.intentions.set(
          {.source = std::move(source), .destination = std::move(destination)});
    return asked;
  }
  model::intentions_set change{model::parse_end(destination),
                               model::parse_end(source)};
  if (c.from.verb == method::put) {
    auto given = read_intention(c.from.body);
    if (!given)
      return bad_request("Request decode failed: " + given.failure().text);
    if (auto peer = peer_of(given->source);
        !peer.empty() && peer != peer_of(*change.source))
      return bad_request("SourcePeer: requires a source parameter of the form "
                         "peer:PEER/SERVICE");
    given->source = *change.source;
    given->destination = change.destination;
    change.all = {*std::move(given)};
  }
  return set(c, std::move(change));
}

} // namespace

action service_intentions(const call& c, std::string_view destination) {
  auto asked = read(c, query_kind::intentions, {.tells_consistency = false});
  if (auto* wanted = std::get_if<read_action>(&asked)) {
    wanted->query.filter.clear();
    std::string name(destination);
    if (!name.empty() && !model::has_known_namespace(name))
      name = model::qualified_service(name);
    wanted->query.intentions.set({.destination = name, .as_entries = true});
  }
  return asked;
}

action service_intentions_put(const call& c, service_intentions_entry entry,
                              std::optional<modify_index> condition) {
  if (!entry.fault.empty())
    return refuse(500, entry.fault);
  if (auto ok = check_addressable("Name", entry.name); !ok)
    return refuse(400, ok.failure().text);
  model::intentions_set change{model::entry_destination(entry.name)};
  change.all = std::move(entry.sources);
  change.conditional = condition.has_value();
  change.index = condition.value_or(0);
  return set(c, std::move(change));
}

action service_intentions_delete(const call& c, std::string_view destination,
                                 std::optional<modify_index> condition) {
  model::intentions_set change{model::entry_destination(destination)};
  change.conditional = condition.has_value();
  change.index = condition.value_or(0);
  return set(c, std::move(change),
             condition ? write_reply::boolean : write_reply::object);
}

namespace {

action intention_match(const call& c) {
  if (auto refused = refused_options(c))
    return *refused;
  if (!c.from.has_query("by"))
    return lacks("by");
  auto by = c.from.query_value("by");
  if (by != "source" && by != "destination")
    return refuse(500,
                  "'by' parameter must be one of 'source' or 'destination'");
  if (!c.from.has_query("name"))
    return lacks("name");
  auto asked = read(c, query_kind::intention_match, {});
  auto* wanted = std::get_if<read_action>(&asked);
  model::intention_selector selector{.by_source = by == "source"};
  for (auto& [key, value] : c.from.query) {
    if (key != "name")
      continue;
    if (auto refused = bad_name("name", value))
      return *refused;
    selector.names.push_back(value);
  }
  // A proxy that follows this blocking query without knowing of peers would
  // take a peer's service for the local one of that name.
  if (wanted && by == "destination" && c.from.has_query("index") &&
      !c.from.has_query("peers")) {
    selector.omits_peers = true;
    wanted->cache_key += '\0' + std::string("local");
  }
  if (wanted)
    wanted->query.intentions.set(std::move(selector));
  return with_default_intention(c, std::move(asked));
}

action intention_check(const call& c) {
  if (auto refused = refused_options(c))
    return *refused;
  for (auto* name : {"source", "destination"})
    if (!c.from.has_query(name))
      return lacks(name);
  auto type = c.from.query_value("source-type");
  if (!type.empty() && type != "consul")
    return refuse(500, "unsupported SourceType: \"" + std::string(type) + "\"");
  for (auto* name : {"source", "destination"})
    if (auto refused = bad_name(name, c.from.query_value(name)))
      return *refused;
  auto asked = without_consistency(
      read(c, query_kind::intention_match, intention_reads));
  if (auto* wanted = std::get_if<read_action>(&asked)) {
    wanted->form = read_form::decision;
    wanted->query.intentions.set(
        {.source = std::string(c.from.query_value("source")),
         .names = {std::string(c.from.query_value("destination"))}});
  }
  return with_default_intention(c, std::move(asked));
}

constexpr auto intentions_rows = std::to_array({
    route("/v1/connect/intentions", intentions, preset::standard,
          {{"GET", "List intentions", "array", "+read,filter"},
           {"POST", "Create an intention", "object", "dc", "object"}}),
    route("/v1/connect/intentions/{id}", intention, preset::standard,
          {{"GET", "Read an intention", "object", "dc", "", "404"},
           {"PUT", "Update an intention", "object", "dc", "object"},
           {"DELETE", "Delete an intention", "boolean", "dc"}}),
    route("/v1/connect/intentions/check", intention_check, preset::standard,
          {{"GET", "Check whether intentions allow a connection", "object",
            "source,destination,source-type,dc"}}),
    route("/v1/connect/intentions/exact", intention_exact, preset::standard,
          {{"GET", "Read the intention between two services", "object",
            "source,destination,dc", "", "404"},
           {"PUT", "Create or update the intention between two services",
            "boolean", "source,destination,dc", "object"},
           {"DELETE", "Delete the intention between two services", "boolean",
            "source,destination,dc"}}),
    route("/v1/connect/intentions/match", intention_match,
          preset::standard.with(cache_rule::subscribed, trait::seen_default),
          {{"GET", "List the intentions that match a source or a destination",
            "object", "by,name,peers,seen-default,dc"}}),
});

} // namespace

const route_rows intentions_routes = intentions_rows;

} // namespace praetor::http::routes
