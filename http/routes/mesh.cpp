// The service mesh: its certificates (/v1/connect/ca/, /v1/agent/connect/) and
// how services are discovered (/v1/discovery-chain/).

#include "http/records/mesh/decode_mesh.hpp"
#include "http/routes/default_intention.hpp"
#include "http/routes/mesh_writes.hpp"
#include "http/routes/reads.hpp"
#include "http/uri.hpp"
#include "protocol/base/duration.hpp"
#include "protocol/model/mesh/mesh_rights.hpp"

#include <algorithm>

namespace praetor::http::routes {
namespace {

using model::query_kind;

constexpr auto connect_off =
    "Connect must be enabled in order to use this endpoint";
constexpr read_rules quiet_reads = {.tells_consistency = false};

// The read, unless there is no mesh here to ask about.
action read_of_mesh(const call& c, query_kind kind, const read_rules& rules) {
  auto asked = read(c, kind, rules);
  if (!c.node.connect && std::holds_alternative<read_action>(asked))
    return failed_read(error_reply(500, connect_off));
  return asked;
}

// For everybody, whatever token comes along: proxies start with these.
action roots(const call& c, bool of_agent) {
  auto pem = of_agent ? std::string_view() : c.from.query_value("pem");
  auto as_pem = pem.empty() ? std::optional(false) : parse_bool(pem);
  if (!as_pem)
    return bad_request("The 'pem' query parameter must be a boolean value");
  auto asked = read_of_mesh(c, query_kind::mesh_authority, quiet_reads);
  if (auto* wanted = std::get_if<read_action>(&asked)) {
    wanted->options.cached = of_agent;
    wanted->form = *as_pem ? read_form::pem : read_form::plain;
    wanted->tells_source = !*as_pem;
    wanted->is_allowed = true;
  }
  return asked;
}

// -- who a certificate speaks for ---------------------------------------------

// "spiffe://domain/ns/default/dc/dc1/svc/web".
result<agent::authorize> parse_identity(const std::string& uri) {
  auto refused = [](const char* kind) {
    return fail(errc::bad_input, std::string("ClientCertURI not a valid ") +
                                     kind + " identifier");
  };
  constexpr std::string_view scheme = "spiffe://";
  if (!uri.starts_with(scheme))
    return refused("Connect");
  auto rest = std::string_view(uri).substr(scheme.size());
  auto host = rest.substr(0, rest.find('/'));
  rest.remove_prefix(host.size());
  std::vector<std::string> parts;
  while (!rest.empty()) {
    rest.remove_prefix(1);
    auto end = std::min(rest.find('/'), rest.size());
    auto part = percent_decode(rest.substr(0, end));
    if (!part || part->empty())
      return refused("Connect");
    parts.push_back(*part);
    rest.remove_prefix(end);
  }
  bool is_service = parts.size() == 6 && parts[0] == "ns" && parts[2] == "dc" &&
                    parts[4] == "svc";
  if (is_service)
    return agent::authorize{parts[1], parts[5], {}};
  auto dot = host.find('.');
  bool is_authority = parts.empty() && dot != host.npos && dot > 0;
  bool is_other = is_authority || (parts.size() == 6 && parts[0] == "agent" &&
                                   parts[1] == "client" && parts[2] == "dc" &&
                                   parts[4] == "id");
  return refused(is_other ? "Service" : "Connect");
}

// -- certificates ------------------------------------------------------------

action connect_roots(const call& c) {
  return roots(c, false);
}

action connect_agent_roots(const call& c) {
  return roots(c, true);
}

action connect_leaf(const call& c) {
  auto asked = read_of_mesh(c, query_kind::mesh_authority, quiet_reads);
  auto* wanted = std::get_if<read_action>(&asked);
  if (!wanted)
    return asked;
  if (c.rest.empty())
    return refuse(500, "URI must be either service or agent");
  return agent_action{agent::leaf_certificate{std::string(c.rest),
                                              wanted->options.index,
                                              wanted->options.wait},
                      wanted->pretty};
}

action connect_configuration(const call& c) {
  if (c.from.verb == method::get) {
    auto asked = read_of_mesh(c, query_kind::mesh_authority, quiet_reads);
    if (auto* wanted = std::get_if<read_action>(&asked)) {
      wanted->form = read_form::settings;
      wanted->query.name = model::authority_settings;
      wanted->tells_source = false;
    }
    return asked;
  }
  auto given = read_authority_order(c.from.body);
  if (!given)
    return bad_request("Request decode failed: " + given.failure().text);
  if (auto other = other_datacenter(c.from, c.node))
    return *other;
  if (!c.node.connect)
    return refuse(500, connect_off);
  return agent_action{agent::set_authority{given->provider, given->config_json,
                                           given->without_cross_signing},
                      pretty(c)};
}

action connect_sign_intermediate(const call& c) {
  if (auto other = other_datacenter(c.from, c.node))
    return *other;
  if (!c.node.connect)
    return refuse(500, connect_off);
  return agent_action{agent::sign_intermediate{c.from.body}};
}

action connect_authorize(const call& c) {
  auto given = read_authorization(c.from.body);
  if (!given)
    return bad_request("Request decode failed: " + given.failure().text);
  if (given->target.empty())
    return bad_request("Target service must be specified");
  auto wanted = parse_identity(given->client_uri);
  if (!wanted)
    return bad_request(wanted.failure().text);
  wanted->target = given->target;
  wanted->denies_by_default = denies_unmatched(c);
  return agent_action{*std::move(wanted), pretty(c)};
}

action connect_agent_proxies(const call& c) {
  return agent_action{agent::list_proxies{}, pretty(c)};
}

action connect_proxies(const call& c) {
  if (auto other = other_datacenter(c.from, c.node))
    return *other;
  return agent_action{agent::list_proxies{true}, pretty(c)};
}

action connect_topology(const call& c) {
  auto asked = read(c, query_kind::service_dump, {});
  if (auto* wanted = std::get_if<read_action>(&asked))
    wanted->form = read_form::topology;
  return with_default_intention(c, std::move(asked));
}

// Proxies follow a chain with GET, so they send their overrides as parameters.
result<chain_overrides> chain_overrides_of(const request& from) {
  if (from.verb == method::post)
    return read_chain_overrides(from.body);
  chain_overrides overrides;
  overrides.protocol = from.query_value("override-protocol");
  overrides.mesh_gateway.mode = from.query_value("override-mesh-gateway");
  if (auto text = from.query_value("override-connect-timeout"); !text.empty()) {
    auto timeout = parse_duration(text);
    if (!timeout)
      return named("override-connect-timeout", timeout.failure());
    overrides.connect_timeout = *timeout;
  }
  return overrides;
}

action discovery_chain(const call& c) {
  auto options = parse_options(c.from, c.node);
  if (auto* refused = std::get_if<rendered_ptr>(&options))
    return reply(*refused);
  if (c.rest.empty())
    return bad_request("Missing chain name");
  auto overrides = chain_overrides_of(c.from);
  if (!overrides)
    return bad_request("Request decoding failed: " + overrides.failure().text);
  auto& wishes = *overrides;
  auto& mode = wishes.mesh_gateway.mode;
  if (!model::is_gateway_mode(mode))
    return refuse(400, "Invalid OverrideMeshGateway.Mode parameter");
  auto asked = read_of_mesh(c, query_kind::discovery_chain, {});
  if (auto* wanted = std::get_if<read_action>(&asked)) {
    std::string elsewhere(c.from.query_value("compile-dc"));
    auto& chain = wanted->query.chain;
    chain.set({.datacenter = elsewhere.empty() ? c.node.datacenter : elsewhere,
               .own_datacenter = c.node.datacenter,
               .protocol = wishes.protocol,
               .mesh_gateway_mode = mode,
               .connect_timeout = wishes.connect_timeout});
    for (auto& value :
         {chain->datacenter, chain->own_datacenter, chain->protocol, mode,
          format_duration(chain->connect_timeout)})
      wanted->cache_key += '\0' + encode_query(value);
  }
  return asked;
}

constexpr auto mesh_rows = std::to_array({
    route("/v1/agent/connect/authorize", connect_authorize,
          preset::standard.with(trait::unlimited),
          {{"POST", "Authorize a connection by its client certificate",
            "object", "", "object"}}),
    route("/v1/agent/connect/ca/leaf/{service}", connect_leaf,
          preset::strict.with(cache_rule::always, trait::unlimited),
          {{"GET", "Read a service's leaf certificate", "object", "+read"}}),
    route("/v1/agent/connect/ca/roots", connect_agent_roots,
          preset::agent_api.with(cache_rule::always, trait::any_token),
          {{"GET", "List the CA root certificates", "object", "+read"}}),
    route("/v1/agent/connect/proxies", connect_agent_proxies,
          preset::standard.with(trait::unlimited, trait::node_command),
          {{"GET", "List this agent's proxies and their status", "array"}}),
    route("/v1/connect/ca/configuration", connect_configuration,
          preset::global_data.with(body_class::operator_write),
          {{"GET", "Read the CA configuration", "object"},
           {"PUT", "Update the CA configuration", "nothing", "", "object"}}),
    route(
        "/v1/connect/ca/roots", connect_roots,
        preset::global_data.with(body_class::operator_write, trait::any_token),
        {{"GET", "List the CA root certificates", "object,pem", "+read,pem"}}),
    route("/v1/connect/proxies", connect_proxies, preset::standard,
          {{"GET", "List the proxies of all agents", "array", "dc"}}),
    route(
        "/v1/connect/topology", connect_topology, preset::standard,
        {{"GET", "List the upstreams of services and the intentions that apply",
          "array", "+read"}}),
    route("/v1/discovery-chain/{service}", discovery_chain,
          preset::strict.with(path_name::record, cache_rule::subscribed,
                              trait::read_only),
          {{"GET", "Read the compiled discovery chain of a service", "object",
            "+read,compile-dc,override-protocol,override-connect-timeout,"
            "override-mesh-gateway"},
           {"POST",
            "Read the compiled discovery chain of a service, with overrides",
            "object", "dc,compile-dc", "object"}}),
    route("/v1/internal/connect/sign-intermediate", connect_sign_intermediate,
          preset::standard,
          {{"PUT",
            "Sign the intermediate CA certificate of a secondary datacenter",
            "text", "dc", "bytes"}}),
});

} // namespace

const route_rows mesh_routes = mesh_rows;

} // namespace praetor::http::routes
