// /v1/kv/

#include "http/routes/paging.hpp"
#include "http/routes/reads.hpp"
#include "http/uri.hpp"
#include "protocol/base/duration.hpp"
#include "protocol/base/strings.hpp"

#include <algorithm>

namespace praetor::http::routes {
namespace {

// Returns what is done instead, if the read is not.
std::optional<action>
describe_read(const call& c, const parsed_options& options, read_action& read) {
  read.options = options.read;
  read.pretty = options.pretty;
  read.query.name.append(c.rest);
  if (c.from.has_query("history")) {
    if (c.from.has_query("recurse") || c.from.has_query("keys"))
      return refuse(400, "?history is for one key; for a prefix, use "
                         "/v1/changes?prefix=");
    read.query.kind = model::query_kind::key_history;
  } else if (c.from.has_query("at")) {
    if (c.from.has_query("keys"))
      return refuse(400, "?at cannot be combined with ?keys; use ?recurse");
    auto at = parse_uint(c.from.query_value("at"));
    if (!at)
      return refuse(400, "Invalid at: " + at.failure().text);
    read.query.kind = model::query_kind::keys_at;
    read.query.at = *at;
    read.query.recurse = c.from.has_query("recurse");
    read.raw = c.from.has_query("raw");
  } else if (c.from.has_query("keys")) {
    read.query.kind = model::query_kind::kv_keys;
    read.query.separator = c.from.has_query("separator")
                               ? c.from.query_value("separator")
                               : c.from.query_value("seperator");
  } else if (c.from.has_query("recurse")) {
    read.query.kind = model::query_kind::kv_list;
  } else {
    if (c.rest.empty())
      return refuse(400, "Missing key name");
    read.raw = c.from.has_query("raw");
  }
  if (auto other = other_datacenter(options.datacenter, c.node))
    return *other;
  read.cache_key = cache_key(c.from, read.pretty);
  read_delta(c, read);
  if (read.query.delta_after && read.query.kind != model::query_kind::kv_list)
    return refuse(400, "?delta requires ?recurse, and cannot be combined with "
                       "?keys, ?history or ?at");
  return std::nullopt;
}

bool is_key_search(const call& c, const model::read_query& query) {
  return query.kind == model::query_kind::kv_keys &&
         !c.from.query_value("search").empty();
}

// Actions are large: this one is made where the caller keeps it.
action get(const call& c, const parsed_options& options) {
  action out(std::in_place_type<read_action>);
  if (auto instead = describe_read(c, options, std::get<read_action>(out)))
    out = *std::move(instead);
  else if (is_key_search(c, std::get<read_action>(out).query))
    out = std::get<read_action>(out).query.separator.empty()
              ? with_page_options(c, std::move(out))
              : refuse(400, "?search cannot be combined with ?separator");
  return out;
}

// All parameters in the order of their names, as Go's url.Values encodes.
std::string encoded(query_pairs pairs) {
  std::stable_sort(pairs.begin(), pairs.end(),
                   [](auto& a, auto& b) { return a.first < b.first; });
  std::vector<std::string> parts;
  for (auto& [key, value] : pairs)
    parts.push_back(encode_query(key) + "=" + encode_query(value));
  return join_with(parts, "&");
}

// Set when more than one of the flags is given that exclude each other.
std::optional<action> conflict(const call& c,
                               std::initializer_list<const char*> flags) {
  auto given = std::count_if(flags.begin(), flags.end(), [&](auto* flag) {
    return c.from.has_query(flag);
  });
  if (given < 2)
    return std::nullopt;
  return refuse(400, "Conflicting flags: " + encoded(c.from.query));
}

rendered_ptr value_too_large(const call& c) {
  return error_reply(413, "Request body(" + std::to_string(c.from.body_length) +
                              " bytes) too large, max size: " +
                              std::to_string(c.node.kv_value_bytes_max) +
                              " bytes. See https://www.consul.io/docs/agent/"
                              "options.html#kv_max_value_size.");
}

action write(model::kv_operation&& operation, const parsed_options& options) {
  action out(std::in_place_type<write_action>);
  auto& made = std::get<write_action>(out);
  made.response.tells_fence = operation.verb == model::kv_verb::lock;
  made.response.pretty = options.pretty;
  made.command.emplace<model::kv_operation>(std::move(operation));
  return out;
}

// Reads `?name=NUMBER` into `to`; the answer that refuses it otherwise.
rendered_ptr read_number(const call& c, const char* name, std::uint64_t& to) {
  auto number = parse_uint(c.from.query_value(name));
  if (!number)
    return error_reply(500, number.failure().text);
  to = *number;
  return nullptr;
}

std::optional<action> bad_key(const call& c) {
  if (c.rest.size() <= model::kv_key_bytes_max)
    return std::nullopt;
  return refuse(400, "Key of " + std::to_string(c.rest.size()) +
                         " bytes is too long, max size: " +
                         std::to_string(model::kv_key_bytes_max) + " bytes");
}

// Reads `?ttl=30s`; the answer that refuses it otherwise.
rendered_ptr read_ttl(const call& c, span& to) {
  if (!c.from.has_query("ttl"))
    return nullptr;
  std::string text(c.from.query_value("ttl"));
  auto ttl = parse_duration(text);
  if (!ttl)
    return error_reply(400, "Invalid ttl: " + ttl.failure().text);
  if (*ttl < model::time_to_live_min || *ttl > model::time_to_live_max)
    return error_reply(400, "Invalid ttl '" + text +
                                "', must be between 1s and 8760h");
  to = *ttl;
  return nullptr;
}

// A renewal changes nothing but the end of the key.
action renew(const call& c, const parsed_options& options,
             model::kv_operation operation) {
  if (!c.from.body.empty())
    return refuse(400,
                  "?renew requires an empty request body, but the body has " +
                      std::to_string(c.from.body.size()) + " bytes");
  if (auto other = other_datacenter(options.datacenter, c.node))
    return *other;
  operation.verb = model::kv_verb::renew;
  return write(std::move(operation), options);
}

action put(const call& c, const parsed_options& options) {
  if (c.rest.empty())
    return refuse(400, "Missing key name");
  if (auto refused = bad_key(c))
    return *refused;
  if (auto refused = conflict(c, {"cas", "acquire", "release"}))
    return *refused;
  model::kv_operation operation;
  operation.key = c.rest;
  if (auto refused = read_ttl(c, operation.ttl))
    return reply(refused);
  if (c.from.has_query("renew")) {
    for (auto* other : {"flags", "cas", "acquire", "release"})
      if (auto refused = conflict(c, {"renew", other}))
        return *refused;
    return renew(c, options, std::move(operation));
  }
  if (c.from.has_query("flags"))
    if (auto refused = read_number(c, "flags", operation.flags))
      return reply(refused);
  if (c.from.has_query("cas")) {
    operation.verb = model::kv_verb::cas;
    if (auto refused = read_number(c, "cas", operation.index))
      return reply(refused);
  }
  for (auto [name, verb] : {std::pair{"acquire", model::kv_verb::lock},
                            std::pair{"release", model::kv_verb::unlock}})
    if (c.from.has_query(name)) {
      operation.verb = verb;
      operation.session = canonical_id(c.from.query_value(name));
    }
  if (c.from.body_too_large || c.from.body.size() > c.node.kv_value_bytes_max)
    return reply(value_too_large(c));
  if (auto other = other_datacenter(options.datacenter, c.node))
    return *other;
  operation.value = c.from.body;
  return write(std::move(operation), options);
}

action remove(const call& c, const parsed_options& options) {
  if (c.from.has_query("history") || c.from.has_query("at"))
    return refuse(400, "?history and ?at apply only to reads. To erase earlier "
                       "values, use DELETE /v1/kv-history/KEY");
  if (auto refused = conflict(c, {"recurse", "cas"}))
    return *refused;
  model::kv_operation operation;
  operation.verb = model::kv_verb::remove;
  operation.key = c.rest;
  if (c.from.has_query("recurse"))
    operation.verb = model::kv_verb::remove_tree;
  else if (c.rest.empty())
    return refuse(400, "Missing key name");
  if (c.from.has_query("cas")) {
    operation.verb = model::kv_verb::remove_cas;
    if (auto refused = read_number(c, "cas", operation.index))
      return reply(refused);
  }
  if (auto other = other_datacenter(options.datacenter, c.node))
    return *other;
  return write(std::move(operation), options);
}

// Keys that proxies and caches in front of the agent may normalize into others.
const char* unsafe_key_reason(std::string_view key) {
  if (key.starts_with(' ') || key.ends_with(' '))
    return "leading/trailing spaces are not allowed";
  if (("/" + std::string(key) + "/").find("/../") != std::string::npos)
    return "path traversal is not allowed";
  return nullptr;
}

action kv(const call& c) {
  auto options = parse_options(c.from, c.node);
  if (auto* refused = std::get_if<rendered_ptr>(&options))
    return reply(*refused);
  auto& parsed = std::get<parsed_options>(options);
  if (c.node.validates_kv_keys)
    if (auto* reason = unsafe_key_reason(c.rest))
      return refuse(400, std::string("invalid key name, ") + reason);
  switch (c.from.verb) {
  case method::put:
    return put(c, parsed);
  case method::delete_:
    return remove(c, parsed);
  default:
    return get(c, parsed);
  }
}

constexpr auto kv_rows = std::to_array({
    route("/v1/kv/{key}", kv,
          preset::strict.with(body_class::value, path_name::new_key,
                              trait::shared, trait::checks_body_size),
          {{"GET", "Read a key, or the keys with a prefix",
            "array:KeyValue,array:string,array:Change,Delta,text",
            "recurse,raw,keys,separator,search,limit,at,history,delta,literal,+"
            "read",
            "", "404,410"},
           {"PUT", "Write a key", "boolean",
            "flags,cas,acquire,release,ttl,renew,literal,dc", "bytes"},
           {"DELETE", "Delete a key, or the keys with a prefix", "boolean",
            "recurse,cas,literal,dc"}}),
});

} // namespace

const route_rows kv_routes = kv_rows;

} // namespace praetor::http::routes
