// /v1/operator/

#include "http/json/read.hpp"
#include "http/records/decode.hpp"
#include "http/routes/keyring.hpp"
#include "http/routes/reads.hpp"
#include "protocol/health/external/messages.hpp"

#include <charconv>

namespace praetor::http::routes {
namespace {

action read_autopilot_configuration(const call& c) {
  auto options = local_options(c);
  if (auto* settled = std::get_if<action>(&options))
    return *settled;
  auto& parsed = std::get<parsed_options>(options);
  read_action out;
  out.query.kind = model::query_kind::autopilot;
  out.options.level = parsed.read.level;
  out.pretty = parsed.pretty;
  out.tells_source = false;
  out.cache_key = cache_key(c.from, out.pretty);
  return out;
}

action write_autopilot_configuration(const call& c) {
  auto config = read_autopilot(c.from.body);
  if (!config)
    return bad_request("Error parsing autopilot config: " +
                       config.failure().text);
  model::autopilot_set command;
  command.config = *std::move(config);
  if (c.from.has_query("cas")) {
    auto index = parse_uint(c.from.query_value("cas"));
    if (!index)
      return bad_request("Error parsing cas value: " + index.failure().text);
    command.only_if = model::autopilot_set::condition::index;
    command.index = *index;
  }
  if (auto other = other_datacenter(c.from, c.node))
    return *other;
  return write_of(c, std::move(command));
}

// -- the keys of gossip ------------------------------------------------------

// Answers may be relayed by so many other nodes at most (Consul's limit).
constexpr int relay_factor_max = 5;

// What is wrong with `?relay-factor=` and `?local-only=`; empty: nothing.
std::string keyring_fault(const call& c) {
  if (std::string text(c.from.query_value("relay-factor")); !text.empty()) {
    int factor = 0;
    auto* end = text.data() + text.size();
    auto read = std::from_chars(text.data(), end, factor);
    if (read.ec != std::errc() || read.ptr != end)
      return "Error parsing relay factor: strconv.Atoi: parsing \"" + text +
             "\": invalid syntax";
    if (factor < 0 || factor > relay_factor_max)
      return "Invalid relay-factor: Relay factor must be in range: [0, 5]";
  }
  if (std::string text(c.from.query_value("local-only")); !text.empty()) {
    auto only = parse_bool(text);
    if (!only)
      return "Error parsing local-only: strconv.ParseBool: parsing \"" + text +
             "\": invalid syntax";
    if (*only && c.from.verb != method::get)
      return "Invalid use of local-only: local-only can only be set for list "
             "requests";
  }
  return {};
}

// What is wrong with the key is wrong for each pool.
std::string pool_errors(const call& c, const std::string& why) {
  return "2 errors occurred:\n\t* WAN error: " + why + "\n\t* " +
         c.node.datacenter + " (LAN) error: " + why + "\n\n";
}

agent::keyring::verb_of keyring_verb(method verb) {
  using verb_of = agent::keyring::verb_of;
  switch (verb) {
  case method::post:
    return verb_of::install;
  case method::put:
    return verb_of::use;
  case method::delete_:
    return verb_of::remove;
  default:
    return verb_of::list;
  }
}

action operator_raft_configuration(const call& c) {
  auto options = local_options(c);
  if (auto* settled = std::get_if<action>(&options))
    return *settled;
  auto& parsed = std::get<parsed_options>(options);
  return agent_action{
      agent::raft_configuration{parsed.read.level == consistency::stale},
      parsed.pretty};
}

action operator_raft_peer(const call& c) {
  agent::remove_peer asked;
  asked.id = c.from.query_value("id");
  asked.address = c.from.query_value("address");
  bool has_id = c.from.has_query("id");
  bool has_address = c.from.has_query("address");
  if (!has_id && !has_address)
    return bad_request("Must specify either ?id with the server's ID or "
                       "?address with IP:port of peer to remove");
  if (has_id && has_address)
    return bad_request("Must specify only one of ?id or ?address");
  return ask_server(c, std::move(asked));
}

action operator_raft_transfer(const call& c) {
  return ask_server(
      c, agent::transfer_leadership{std::string(c.from.query_value("id"))});
}

action operator_autopilot_configuration(const call& c) {
  return c.from.verb == method::get ? read_autopilot_configuration(c)
                                    : write_autopilot_configuration(c);
}

action operator_autopilot_health(const call& c) {
  return ask_server(c, agent::server_health{agent::health_form::health});
}

action operator_autopilot_state(const call& c) {
  return ask_server(c, agent::server_health{agent::health_form::state});
}

action operator_agents(const call& c) {
  return ask_server(c, agent::problems{true});
}

action list_external_checks(const call& c) {
  return ask_server(
      c, agent::list_external{std::string(c.from.query_value("node"))});
}

action sync_external_checks(const call& c) {
  std::string node(c.from.query_value("node"));
  if (node.empty() || node.size() > 255)
    return bad_request("node must have 1 to 255 bytes");
  return ask_server(c, agent::sync_external{std::move(node), c.from.body});
}

action operator_servers(const call& c) {
  auto only_own = parse_bool(c.from.query_value("local-only")).value_or(false);
  return ask_server(c, agent::server_health{only_own
                                                ? agent::health_form::own_report
                                                : agent::health_form::reports});
}

action operator_watchers(const call& c) {
  agent::list_watchers asked;
  asked.is_service = c.from.has_query("service");
  if (asked.is_service == c.from.has_query("key"))
    return refuse(400, "Must specify either ?key or ?service");
  asked.name = c.from.query_value(asked.is_service ? "service" : "key");
  asked.local_only =
      parse_bool(c.from.query_value("local-only")).value_or(false);
  return ask_server(c, std::move(asked));
}

action operator_usage(const call& c) {
  auto asked = read(c, model::query_kind::usage, {});
  auto* read = std::get_if<read_action>(&asked);
  if (!read)
    return asked;
  read->datacenter = c.node.datacenter;
  if (!c.from.has_query("global"))
    return asked;
  if (read->options.index > 0)
    return refuse(400, "?global cannot be combined with ?index: each "
                       "datacenter has its own index");
  read->query.global = true;
  return asked;
}

action operator_keyring(const call& c) {
  std::string key;
  if (c.from.verb != method::get) {
    auto given = read_gossip_key(c.from.body);
    if (!given)
      return bad_request("Request decode failed: " + given.failure().text);
    key = *given;
  }
  if (auto fault = keyring_fault(c); !fault.empty())
    return bad_request(fault);
  agent::keyring out;
  out.verb = keyring_verb(c.from.verb);
  out.local_only = c.from.find_header(own_agents_header) ||
                   parse_bool(c.from.query_value("local-only")).value_or(false);
  if (out.verb != agent::keyring::verb_of::list) {
    auto decoded = decode_base64(key);
    if (!decoded)
      return refuse(500, pool_errors(c, decoded.failure().text));
    out.key = *std::move(decoded);
  }
  return agent_action{std::move(out), pretty(c)};
}

constexpr auto operator_rows = std::to_array({
    route(health::external::sync_path, sync_external_checks, preset::agent_api,
          {{"PUT", "Exchange an agent's external checks and results", "bytes",
            "dc,node", "bytes"}}),
    route("/v1/operator/external-checks", list_external_checks,
          preset::operator_api,
          {{"GET", "List external checks and the agents that run them",
            "object", "dc,node"}}),
    route(
        "/v1/operator/agents", operator_agents, preset::operator_api,
        {{"GET", "List the problems that the agents report", "object", "dc"}}),
    route("/v1/operator/autopilot/configuration",
          operator_autopilot_configuration, preset::operator_api,
          {{"GET", "Read the Autopilot configuration", "object",
            "dc,stale,consistent"},
           {"PUT", "Update the Autopilot configuration", "boolean", "dc,cas",
            "object"}}),
    route(
        "/v1/operator/autopilot/health", operator_autopilot_health,
        preset::operator_api,
        {{"GET", "Read the health of the servers", "object", "dc", "", "429"}}),
    route("/v1/operator/autopilot/state", operator_autopilot_state,
          preset::operator_api,
          {{"GET", "Read the Autopilot state of the servers", "object", "dc"}}),
    route("/v1/operator/keyring", operator_keyring,
          preset::operator_api.with(body_class::keyring_write),
          {{"GET", "List the gossip encryption keys", "array",
            "local-only,relay-factor"},
           {"POST", "Install a gossip encryption key", "nothing",
            "relay-factor", "object"},
           {"PUT", "Change the primary gossip encryption key", "nothing",
            "relay-factor", "object"},
           {"DELETE", "Remove a gossip encryption key", "nothing",
            "relay-factor", "object"}}),
    route("/v1/operator/raft/configuration", operator_raft_configuration,
          preset::operator_api,
          {{"GET", "Read the Raft configuration", "object", "dc,stale"}}),
    route("/v1/operator/raft/peer", operator_raft_peer, preset::operator_api,
          {{"DELETE", "Remove a Raft peer", "nothing", "id,address,dc"}}),
    route(
        "/v1/operator/raft/transfer-leader", operator_raft_transfer,
        preset::operator_api,
        {{"POST", "Transfer leadership to another server", "object", "id,dc"}}),
    route("/v1/operator/servers", operator_servers, preset::operator_api,
          {{"GET", "Read the metrics of every server", "array",
            "dc,local-only"}}),
    route("/v1/operator/usage", operator_usage,
          preset::operator_api.with(scoping::strict),
          {{"GET", "Count nodes and service instances", "object",
            "+read,global"}}),
    route("/v1/operator/watchers", operator_watchers, preset::operator_api,
          {{"GET", "List the blocking queries on a key or a service, by server",
            "array", "dc,key,service,local-only"}}),
});

} // namespace

const route_rows operator_routes = operator_rows;

} // namespace praetor::http::routes
