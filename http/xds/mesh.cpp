#include "http/xds/mesh.hpp"

#include "http/record_path.hpp"
#include "http/uri.hpp"
#include "protocol/base/ip_address.hpp"
#include "protocol/model/mesh/entries/common.hpp"
#include "protocol/model/mesh/intention_names.hpp"
#include "protocol/model/query.hpp"

#include <algorithm>
#include <utility>

namespace praetor::http::xds {
namespace {

std::string entries_question(model::entry_kind kind) {
  return "/v1/config/" + std::string(name_of(kind));
}

std::string health_question(const char* path, const model::chain_target& of) {
  return path + encode_name(of.service) + "?dc=" + encode_query(of.datacenter) +
         (of.how.filter.empty() ? ""
                                : "&filter=" + encode_query(of.how.filter));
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

bool is_plain_endpoint(const instance& endpoint) {
  return !endpoint.is_gateway && !endpoint.is_dialed_directly &&
         endpoint.virtual_address.empty() && parse_ip_address(endpoint.address);
}

bool are_plain_endpoints(const instances& endpoints) {
  return std::ranges::all_of(endpoints, is_plain_endpoint);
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

error not_available_yet() {
  return fail(errc::unavailable,
              "the proxy's configuration is not available yet");
}

bool way::is_up() const {
  return std::ranges::any_of(places, &instance::is_healthy);
}

bool way::has_gateway() const {
  return std::ranges::any_of(places, &instance::is_gateway);
}

const proxy_registration* mesh::registration(const std::string& proxy) {
  // Merged defaults would outrank more specific settings in config entries.
  auto question = "/v1/agent/service/" + encode_name(proxy) + "?as-registered";
  return known_.ask(question, need::vital)
      .as<proxy_registration>(as_record, read_registration);
}

const std::vector<entry_response>& mesh::entries_in(const answer& response,
                                                    model::entry_kind kind) {
  return or_blank(response.as<std::vector<entry_response>>(
      as_record, [&](auto& body) { return read_entries(kind, body); }));
}

const std::vector<entry_response>& mesh::entries(model::entry_kind kind,
                                                 need how) {
  return entries_in(known_.ask(entries_question(kind), how), kind);
}

const entry_response* mesh::find(model::entry_kind kind,
                                 const std::string& name, need how) {
  if (name.empty()) // the API would list all entries
    return nullptr;
  auto question = entries_question(kind) + "/" + encode_name(name);
  auto& found = entries_in(known_.ask(question, how), kind);
  return found.empty() ? nullptr : found.data();
}

template <class Defaults>
const proxy_settings& mesh::defaults(const std::string& name) {
  auto question = entries_question(model::kind_of_body<Defaults>()) + "/" +
                  encode_name(name);
  const answer& response = known_.ask(question, need::certain);
  return or_blank(response.as<proxy_settings>(
      as_settings, [&](auto&) { return settings_in(entry<Defaults>(name)); }));
}

const proxy_settings& mesh::service_settings(const std::string& service) {
  return defaults<model::service_defaults>(service);
}

const proxy_settings& mesh::global_settings() {
  return defaults<model::proxy_defaults>(model::global_defaults);
}

const model::mesh_config& mesh::mesh_entry() {
  return entry<model::mesh_config>(model::mesh_settings, need::certain);
}

const model::gateway_link_list& mesh::links_of(const std::string& gateway) {
  return read("/v1/catalog/gateway-services/" + encode_name(gateway),
              read_links);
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
    site.allows_by_default = false;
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
                            const upstream_options& overrides) {
  auto question = chain_question(service);
  char separator = '?';
  auto add = [&](const std::string& name, const std::string& value) {
    if (!value.empty())
      question +=
          std::exchange(separator, '&') + name + "=" + encode_query(value);
  };
  add("compile-dc", datacenter);
  if (auto protocol = model::fold(overrides.config.text("protocol"));
      protocol == "tcp" || has_requests(protocol))
    add("override-protocol", protocol);
  if (auto timeout = overrides.config.number("connect_timeout_ms").value_or(0))
    add("override-connect-timeout", std::to_string(timeout) + "ms");
  if (auto mode = overrides.gateway_mode; model::is_gateway_mode(mode))
    add("override-mesh-gateway", mode);
  return known_.ask(question).as<chain>(as_record, read_chain);
}

const instances& mesh::places(const std::string& question,
                              const model::chain_target& of) {
  bool from_afar = of.datacenter != site.datacenter;
  const answer& response = known_.ask(question);
  auto* found = response.derive<instances>(
      (of.how.only_passing ? 1 : 0) + (from_afar ? 2 : 0),
      [&]() -> result<instances> {
        if (const auto& records = response.records())
          return list_endpoints(*records, of.how.only_passing, from_afar);
        return read_instances(response.body(), of.how.only_passing, from_afar);
      });
  return or_blank(found);
}

const instances& mesh::health(const char* path,
                              const model::chain_target& where) {
  static const instances none;
  return where.peer.empty() ? places(health_question(path, where), where)
                            : none;
}

const instances& mesh::proxies_of(const model::chain_target& where) {
  return health("/v1/health/connect/", where);
}

std::string mesh::mark_endpoints_only(const model::chain_target& where,
                                      bool is_proxyless) {
  auto query = health_question(
      is_proxyless ? "/v1/health/service/" : "/v1/health/connect/", where);
  known_.mark_endpoints_only(query);
  return query;
}

const instances& mesh::instances_of(const model::chain_target& where) {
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

upstream mesh::upstream_of(const model::upstream& definition,
                           const proxy_settings& own) {
  auto& service = definition.destination_name;
  auto& datacenter = definition.datacenter;
  auto& peer = definition.destination_peer;
  upstream out{.options = effective_settings(definition, own), .peer = peer};
  out.name = service + (datacenter.empty() ? "" : "?dc=" + datacenter);
  if (!peer.empty()) {
    out.name = service + "?peer=" + peer;
    out.chain = chain_to_peer(service, peer);
    return out;
  }
  if (definition.destination_type != "prepared_query") {
    out.chain = chain_of(service, datacenter, out.options);
    return out;
  }
  out.name = "prepared_query:" + out.name;
  auto question = "/v1/query/" + encode_name(service + "/execute") +
                  "?connect=true&dc=" + encode_query(datacenter);
  out.chain = known_.ask(question).as<chain>(
      as_record, [&](auto& body) { return read_query(service, body); });
  if (out.chain)
    out.found = &places(question, out.chain->targets.begin()->second);
  return out;
}

std::vector<way> mesh::ways_of(const upstream& from,
                               const model::chain_resolver& to,
                               const proxy_settings& own) {
  auto ids = to.failover;
  ids.insert(ids.begin(), to.target);
  std::vector<way> out;
  for (auto& id : ids) {
    if (!budget.has_room(from.name))
      break;
    auto& where = from.chain->targets.at(id);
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
    if (where.peer.empty() ? where.datacenter == site.datacenter : !one.peer)
      continue;
    auto mode = or_else(from.options.gateway_mode,
                        or_else(own.gateway_mode, where.mesh_gateway_mode));
    if (!model::is_gateway_mode(mode))
      ignored_setting = "MeshGateway.Mode: must be none, local or remote";
    if (mode != "local" && (mode != "remote" || one.peer))
      continue;
    auto& gateways =
        gateways_of(mode == "local" ? site.datacenter : where.datacenter);
    // A gateway is of no use while nothing is up behind it.
    bool is_up = one.is_up();
    one.places = gateways;
    for (auto& each : one.places)
      each.is_healthy = each.is_healthy && is_up;
  }
  return out;
}

} // namespace praetor::http::xds
