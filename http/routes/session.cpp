// /v1/session/

#include "http/records/decode.hpp"
#include "http/routes/reads.hpp"
#include "protocol/base/duration.hpp"
#include "protocol/base/uuid.hpp"

#include <algorithm>

namespace praetor::http::routes {
namespace {

using model::query_kind;

constexpr span ttl_max = std::chrono::hours(24);

// The error of a session that cannot be; empty when it can.
std::string session_fault(const model::session& wanted,
                          const node_context& node) {
  if (wanted.ttl.empty())
    return {};
  auto ttl = parse_duration(wanted.ttl);
  if (!ttl)
    return "Session TTL '" + wanted.ttl + "' invalid: " + ttl.failure().text;
  // A client agent has no minimum: the server that it forwards to decides.
  if (node.session_ttl_min == span{})
    return {};
  if (*ttl != span{} && (*ttl < node.session_ttl_min || *ttl > ttl_max))
    return "Invalid Session TTL '" + std::to_string(ttl->count()) +
           "', must be between [" + format_duration(node.session_ttl_min) +
           "=" + format_duration(ttl_max) + "]";
  return {};
}

// The time after which the session ends exactly; 0 if the leader may take up to
// twice its TTL.
result<span> exact_ttl(const session_request& given) {
  if (!given.ends_exactly)
    return span{};
  auto ttl = parse_duration(given.session.ttl);
  if (!ttl || *ttl <= span{})
    return fail(errc::bad_input, "ExactTTL requires a TTL");
  return ttl;
}

// An unknown behaviour is refused; the known ones are set in the session.
std::string behavior_fault(session_request& given) {
  if (given.behavior.empty() || given.behavior == "release")
    given.session.behavior = model::session_behavior::release;
  else if (given.behavior == "delete")
    given.session.behavior = model::session_behavior::remove;
  else
    return "Invalid Behavior setting '" + given.behavior + "'";
  return {};
}

// What a change of an existing session is refused for, in Consul's order.
std::optional<action> bad_session_id(const call& c) {
  if (c.rest.empty())
    return refuse(400, "Missing session");
  if (auto other = other_datacenter(c.from, c.node))
    return *other;
  return std::nullopt;
}

constexpr read_rules session_reads = {.tells_consistency = false};

action session_create(const call& c) {
  auto given = read_session(c.from.body);
  if (!given)
    return decode_failed(given.failure());
  if (auto other = other_datacenter(c.from, c.node))
    return *other;
  auto& wanted = given->session;
  if (auto fault = behavior_fault(*given); !fault.empty())
    return refuse(500, fault);
  if (auto fault = session_fault(wanted, c.node); !fault.empty())
    return refuse(500, fault);
  auto ttl = exact_ttl(*given);
  if (!ttl)
    return refuse(400, ttl.failure().text);
  if (wanted.node.empty() && given->names_node)
    return refuse(500, "Must provide Node");
  if (wanted.node.empty())
    wanted.node = c.node.node_name;
  wanted.id = c.node.make_id();
  write_action out;
  out.response.session_id = wanted.id;
  out.response.reply = write_reply::session;
  out.response.pretty = pretty(c);
  out.command = model::session_create{std::move(wanted), *ttl};
  return out;
}

action session_destroy(const call& c) {
  if (auto refused = bad_session_id(c))
    return *refused;
  // No session has such an ID, and arbitrary text does not belong in the log.
  if (!uuid_fault(c.rest).empty())
    return reply(json_reply("true", pretty(c)));
  return write_of(c, model::session_destroy{canonical_id(c.rest)});
}

action session_renew(const call& c) {
  auto options = parse_options(c.from, c.node);
  if (auto* refused = std::get_if<rendered_ptr>(&options))
    return reply(*refused);
  if (auto refused = bad_session_id(c))
    return *refused;
  return agent_action{agent::renew_session{canonical_id(c.rest)}, pretty(c)};
}

action session_info(const call& c) {
  auto rules = session_reads;
  rules.missing = "Missing session";
  auto asked = read(c, query_kind::session_info, rules);
  if (auto* wanted = std::get_if<read_action>(&asked))
    wanted->query.name = canonical_id(c.rest);
  return asked;
}

action session_list(const call& c) {
  return read(c, query_kind::session_list, session_reads);
}

action session_node(const call& c) {
  auto rules = session_reads;
  rules.missing = "Missing node name";
  return read(c, query_kind::session_node, rules);
}

constexpr auto session_rows = std::to_array({
    route("/v1/session/create", session_create, preset::strict,
          {{"PUT", "Create a session", "object", "dc", "object"}}),
    route("/v1/session/destroy/{id}", session_destroy, preset::strict,
          {{"PUT", "Destroy a session", "boolean", "dc"}}),
    route("/v1/session/info/{id}", session_info, preset::strict,
          {{"GET", "Read a session", "array:Session", "+read"}}),
    route("/v1/session/list", session_list, preset::strict,
          {{"GET", "List sessions", "array:Session", "+read"}}),
    route("/v1/session/node/{node}", session_node,
          preset::strict.with(path_name::record),
          {{"GET", "List the sessions of a node", "array:Session", "+read"}}),
    route("/v1/session/renew/{id}", session_renew,
          preset::strict.with(trait::renewal),
          {{"PUT", "Renew a session", "array:Session", "dc", "", "404"}}),
});

} // namespace

const route_rows session_routes = session_rows;

} // namespace praetor::http::routes
