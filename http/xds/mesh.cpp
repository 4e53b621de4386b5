#include "http/xds/mesh.hpp"

#include "http/record_path.hpp"
#include "http/uri.hpp"
#include "http/xds/read_json.hpp"
#include "protocol/base/ip_address.hpp"
#include "protocol/model/mesh/entries/common.hpp"
#include "protocol/model/mesh/intention_names.hpp"
#include "protocol/model/query.hpp"

#include <algorithm>
#include <utility>

namespace praetor::http::xds {
namespace {

// The ways in which one answer is read; instances have the numbers below.
constexpr int as_json = 4;
constexpr int as_record = 5;

std::string health_question(const char* path, const destination& of) {
  return path + encode_name(of.service) + "?dc=" + encode_query(of.datacenter) +
         (of.filter.empty() ? "" : "&filter=" + encode_query(of.filter));
}

std::string intentions_question(const std::string& service) {
  return "/v1/connect/intentions/match?by=destination&name=" +
         encode_query(model::qualified_service(service));
}

} // namespace

std::string identity_question(const std::string& service) {
  return "/v1/agent/connect/ca/leaf/" + encode_path(service);
}

std::string chain_question(const std::string& service) {
  return "/v1/discovery-chain/" + encode_name(service);
}

bool are_plain_endpoints(const instances& endpoints) {
  return std::ranges::all_of(endpoints, [](auto& endpoint) {
    return !endpoint.is_gateway && !endpoint.is_dialed_directly &&
           endpoint.virtual_address.empty() &&
           parse_ip_address(endpoint.address);
  });
}

std::size_t cluster_bytes(const instances& endpoints) {
  constexpr std::size_t empty_cluster_bytes = 1024; // with its blocking query
  constexpr std::size_t endpoint_bytes = 32;
  auto bytes = empty_cluster_bytes;
  for (auto& endpoint : endpoints)
    bytes += endpoint_bytes + endpoint.address.size() +
             endpoint.virtual_address.size();
  return bytes;
}

bool way::is_up() const {
  return std::ranges::any_of(places, &instance::is_healthy);
}

bool way::has_gateway() const {
  return std::ranges::any_of(places, &instance::is_gateway);
}

const boost::json::value& mesh::json(const std::string& question, need how) {
  static const boost::json::value none;
  auto* found =
      known_.ask(question, how).as<boost::json::value>(as_json, [](auto& body) {
        return parse_json(body);
      });
  return found ? *found : none;
}

const boost::json::value& mesh::registration(const std::string& proxy) {
  // Merged defaults would outrank more specific settings in config entries.
  return json("/v1/agent/service/" + encode_name(proxy) + "?as-registered",
              need::vital);
}

const boost::json::value& mesh::entry(const char* kind, const std::string& name,
                                      need how) {
  return json(std::string("/v1/config/") + kind + "/" + encode_name(name), how);
}

settings mesh::settings_of(const std::string& service, settings first) {
  auto& all = entry("proxy-defaults", "global", need::certain);
  first.add(entry("service-defaults", service, need::certain));
  first.add(member_of(all, "Config"));
  first.add(all);
  return first;
}

safeguards mesh::safeguards_of(const settings& proxy) {
  return read_safeguards(entry("mesh", "mesh", need::certain), proxy);
}

const authority* mesh::trust() {
  return known_.ask("/v1/agent/connect/ca/roots", need::vital)
      .as<authority>(as_record, read_authority);
}

const identity* mesh::identity_of(const std::string& service, need how) {
  return known_.ask(identity_question(service), how)
      .as<identity>(as_record, read_identity);
}

const std::vector<permission>* mesh::permissions_of(const std::string& service,
                                                    need how) {
  auto& matches = known_.ask(intentions_question(service), how);
  if (matches.denies_by_default())
    agent.allows_by_default = false;
  return matches.as<std::vector<permission>>(
      as_record, [](auto& body) { return read_permissions(body); });
}

const std::vector<permission>*
mesh::permissions_with_peers(const std::string& service) {
  return known_.ask(intentions_question(service) + "&peers")
      .as<std::vector<permission>>(
          as_record, [](auto& body) { return read_permissions(body, true); });
}

const chain* mesh::chain_of(const std::string& service,
                            const std::string& datacenter,
                            const settings& overrides) {
  auto question = chain_question(service);
  char separator = '?';
  auto add = [&](const std::string& name, const std::string& value) {
    if (!value.empty())
      question +=
          std::exchange(separator, '&') + name + "=" + encode_query(value);
  };
  add("compile-dc", datacenter);
  if (auto protocol = model::fold(overrides.text("protocol"));
      protocol == "tcp" || has_requests(protocol))
    add("override-protocol", protocol);
  if (auto timeout = overrides.number("connect_timeout_ms").value_or(0))
    add("override-connect-timeout", std::to_string(timeout) + "ms");
  if (auto mode = overrides.part("MeshGateway").text("Mode");
      model::is_gateway_mode(mode))
    add("override-mesh-gateway", mode);
  return known_.ask(question).as<chain>(as_record, read_chain);
}

const instances& mesh::places(const std::string& question,
                              const destination& of) {
  static const instances none;
  bool from_afar = of.datacenter != agent.datacenter;
  auto* found = known_.ask(question).as<instances>(
      (of.only_passing ? 1 : 0) + (from_afar ? 2 : 0), [&](auto& body) {
        return read_instances(body, of.only_passing, from_afar);
      });
  return found ? *found : none;
}

// Servers of earlier releases end the chain of a service that is redirected to
// a peer at the local service of that name, which must not get the traffic.
const instances& mesh::health(const char* path, const destination& where) {
  static const instances none;
  auto& redirect =
      member_of(entry("service-resolver", where.service), "Redirect");
  if (where.peer.empty() && text_of(redirect, "Peer").empty())
    return places(health_question(path, where), where);
  return none;
}

const instances& mesh::proxies_of(const destination& where) {
  return health("/v1/health/connect/", where);
}

std::string mesh::mark_endpoints_only(const destination& where) {
  auto query = health_question("/v1/health/connect/", where);
  known_.mark_endpoints_only(query);
  return query;
}

const instances& mesh::instances_of(const destination& where) {
  return health("/v1/health/service/", where);
}

const instances& mesh::gateways_of(const std::string& datacenter) {
  return places("/v1/internal/federation-states/mesh-gateways?dc=" +
                    encode_query(datacenter),
                {.datacenter = datacenter});
}

std::string mesh::sni_of(const std::string& datacenter) {
  auto* all = trust();
  return datacenter + ".internal." + (all ? all->trust_domain : "");
}

std::string mesh::sni_of(const std::string& datacenter,
                         const std::string& service) {
  return service + ".default." + sni_of(datacenter);
}

std::string mesh::uri_of(const std::string& datacenter,
                         const std::string& service) {
  auto* roots = trust();
  return "spiffe://" + (roots ? roots->trust_domain : "") + "/ns/default/dc/" +
         datacenter + "/svc/" + encode_path(service);
}

upstream mesh::upstream_of(const boost::json::value& given,
                           const settings& own) {
  auto service = text_of(given, "DestinationName");
  auto datacenter = text_of(given, "Datacenter");
  auto peer = text_of(given, "DestinationPeer");
  upstream out;
  out.name = service + (datacenter.empty() ? "" : "?dc=" + datacenter);
  out.how = {&member_of(given, "Config"), &given};
  auto& central = own.value("UpstreamConfig");
  for (auto& one : elements_of(member_of(central, "Overrides")))
    if (text_of(one, "Name") == service && text_of(one, "Peer") == peer)
      out.how.add(one);
  out.how.add(member_of(central, "Defaults"));
  if (!peer.empty()) {
    out.name = service + "?peer=" + peer;
    out.chain = chain_to_peer(service, peer);
    return out;
  }
  if (text_of(given, "DestinationType") != "prepared_query") {
    out.chain = chain_of(service, datacenter, out.how);
    return out;
  }
  out.name = "prepared_query:" + out.name;
  auto question = "/v1/query/" + encode_name(service + "/execute") +
                  "?connect=true&dc=" + encode_query(datacenter);
  out.chain = known_.ask(question).as<chain>(
      as_record, [&](auto& body) { return read_query(service, body); });
  if (out.chain)
    out.found = &places(question, out.chain->destinations.begin()->second);
  return out;
}

std::vector<way> mesh::ways_of(const upstream& from, const resolver& to,
                               const settings& own) {
  auto ids = to.failover;
  ids.insert(ids.begin(), to.target);
  std::vector<way> out;
  for (auto& id : ids) {
    if (!budget.has_room(from.name))
      break;
    auto& where = from.chain->destinations.at(id);
    auto& one = out.emplace_back();
    if (where.peer.empty()) {
      one.sni =
          from.found ? sni_of(where.datacenter, where.service) : where.sni;
      one.uris = {uri_of(where.datacenter, where.service)};
      one.places = from.found ? *from.found : proxies_of(where);
    } else {
      one = way_to_peer(where);
    }
    budget.spend(from.name, cluster_bytes(one.places));
    if (where.peer.empty() ? where.datacenter == agent.datacenter : !one.peer)
      continue;
    auto mode =
        from.how.part("MeshGateway")
            .text("Mode",
                  own.part("MeshGateway").text("Mode", where.gateway_mode));
    if (!model::is_gateway_mode(mode))
      ignored_setting = "MeshGateway.Mode: must be none, local or remote";
    if (mode != "local" && (mode != "remote" || one.peer))
      continue;
    auto& gateways =
        gateways_of(mode == "local" ? agent.datacenter : where.datacenter);
    // A gateway is of no use while nothing is up behind it.
    bool is_up = one.is_up();
    one.places = gateways;
    for (auto& each : one.places)
      each.is_healthy = each.is_healthy && is_up;
  }
  return out;
}

std::vector<std::pair<const resolver*, double>>
shares_of(const chain& in, const chain_node& from) {
  if (auto* end = std::get_if<resolver>(&from))
    return {{end, 1.}};
  std::vector<std::pair<const resolver*, double>> out;
  if (auto* routes = std::get_if<std::vector<route>>(&from))
    return routes->empty() ? out
                           : shares_of(in, in.nodes.at(routes->back().next));
  for (auto& one : std::get<std::vector<share>>(from))
    for (auto [end, part] : shares_of(in, in.nodes.at(one.next)))
      out.emplace_back(end,
                       part * static_cast<double>(one.hundredths) / 10'000);
  return out;
}

} // namespace praetor::http::xds
