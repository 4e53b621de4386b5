// The configurations of gateways within the mesh. A terminating gateway stands
// for services outside it. A mesh gateway passes connections between
// datacenters by the name in their TLS, which it cannot read any further.
// Ingress and API gateways are in gateway/.

#include "http/xds/envoy/gateway.hpp"
#include "http/xds/envoy/listener.hpp"
#include "http/xds/envoy/route.hpp"
#include "http/xds/gateway/by_name.hpp"
#include "http/xds/gateway/federation.hpp"
#include "http/xds/gateway/public_listener.hpp"
#include "http/xds/peering/peering.hpp"
#include "http/xds/routes.hpp"
#include "http/xds/stats.hpp"
#include "http/xds/transparent/transparent.hpp"
#include "protocol/base/ip_address.hpp"
#include "protocol/model/query.hpp"

namespace praetor::http::xds {

using protobuf::message;

namespace {

// A connection for any other name meets a chain without filters, and is closed.
void listen_by_names(plan& to, message chains) {
  chains.embed(envoy::listener::filter_chains, message())
      .merge(sni_inspection());
  for (auto& [place, name] : gateway_bindings(to))
    add_listener(to, name, place.first, place.second, direction::inbound,
                 chains);
}

// The element for one service, or else for all; null if there is neither.
template <class Named>
const Named* listed_service(const std::vector<Named>& list,
                            const std::string& name) {
  for (auto& wanted : {name, std::string("*")})
    if (auto found = std::ranges::find(list, wanted, &Named::name);
        found != list.end())
      return &*found;
  return nullptr;
}

// A service in our datacenter, and each of its subsets.
std::vector<model::chain_target>
destinations_of(plan& to, const std::string& service,
                const model::service_resolver& resolver) {
  auto& here = to.mesh.site.datacenter;
  auto name = to.mesh.sni_of(here, service);
  std::vector<model::chain_target> out = {
      {.service = service, .datacenter = here, .name = name}};
  if (is_server_name(name)) // or else no client can select a subset
    for (auto& [key, how] : resolver.subsets)
      out.push_back({.service = service,
                     .subset = key,
                     .datacenter = here,
                     .how = how,
                     .name = key + "." + name});
  return out;
}

// The endpoints of a linked service by cluster name, which is also the SNI.
std::map<std::string, instances>
terminated_clusters(plan& to, const std::string& service,
                    const model::service_resolver& resolver) {
  std::map<std::string, instances> clusters;
  for (auto& subset : destinations_of(to, service, resolver))
    if (to.mesh.budget.has_room(service))
      to.mesh.budget.spend(
          service,
          cluster_bytes(clusters[subset.name] = to.mesh.instances_of(subset)));
  for (auto& [name, address, port] : external_addresses(
           to.mesh, service,
           to.mesh.entry<model::service_defaults>(service).destination))
    clusters[name] = {{address, port}};
  return clusters;
}

// Envoy's admin API needs no credentials, and shows the proxy's ACL token. The
// CLI and Nomad bind it to loopback, from port 19000 on. A host name may
// resolve to loopback too.
void drop_admin_endpoints(plan& to, const std::string& service,
                          instances& endpoints) {
  constexpr int port_min = 19000;
  constexpr int port_max = 19009;
  auto may_be_admin = [](const instance& endpoint) {
    if (endpoint.port < port_min || endpoint.port > port_max)
      return false;
    auto ip = parse_ip_address(endpoint.address);
    // The first byte of "0.0.0.0", "::" and "::1" is 0.
    return !ip || ip->unmapped().bytes[0] == 0 ||
           ip->unmapped().bytes[0] == 127;
  };
  if (std::erase_if(endpoints, may_be_admin) > 0)
    to.complain("an address of " + service +
                " is skipped, because it may be Envoy's admin API: use a port "
                "outside 19000-19009, TLS, or a non-loopback IP address");
}

// Envoy rejects the listener of all services if one server name is repeated or
// has a wildcard. The subset "a" of "b" has the same name as the service "a.b".
bool claim_server_name(plan& to, const std::string& name,
                       std::set<std::string>& claimed) {
  if (name.find('*') == name.npos && claimed.insert(model::fold(name)).second)
    return true;
  to.complain("the server name " + name + " is not valid, or is used twice");
  return false;
}

// The filter chains for one service outside the mesh.
message terminate(plan& to, const model::gateway_link& link,
                  std::set<std::string>& server_names) {
  auto& service = link.service;
  auto* own = to.mesh.identity_of(service, mesh::need::optional);
  auto* permissions = to.mesh.permissions_of(service, mesh::need::optional);
  if (!own || !permissions) {
    to.complain("the gateway's ACL token needs service:write on " + service);
    return {};
  }
  auto certificate = "leaf:" + service;
  add_certificate(to, certificate, *own);
  // The gateway's own limit overrides proxy-defaults, but not the service's.
  auto header_limit = settings::owning(boost::json::object{
      {headers_kb_key, to.own.config.value(headers_kb_key)}});
  auto& defaults = to.mesh.service_settings(service);
  auto how =
      effective_settings(defaults, {header_limit}, to.mesh.global_settings());
  auto safeguards = read_safeguards(to.mesh.mesh_entry(), how);
  forbid_extensions(safeguards, defaults.extensions);
  if (auto ok =
          check_linked_service({.ca_file = link.ca_file, .sni = link.sni});
      !ok)
    safeguards.inbound_fault = ok.failure().text;
  permissions =
      &enforceable(to, service, *permissions, safeguards.inbound_fault);
  auto& resolver = to.mesh.entry<model::service_resolver>(service);
  auto& gateway = to.mesh.entry<model::terminating_gateway>(to.service);
  auto* listed = listed_service(or_empty(gateway.services), service);
  auto action =
      message().wrapper(envoy::route_action::auto_host_rewrite,
                        !listed || !listed->disable_auto_host_rewrite);
  add_hash_policies(action, or_empty(resolver.load_balancer).hash_policies);
  if (auto time = to_milliseconds(resolver.request_timeout))
    action.duration_ms(envoy::route_action::timeout, time);
  message chains;
  auto targets = destinations_of(to, service, resolver);
  for (auto& [name, endpoints] : terminated_clusters(to, service, resolver)) {
    if (!to.mesh.budget.has_room(service) ||
        !claim_server_name(to, name, server_names))
      continue;
    if (to.mesh.site.has_acls && link.ca_file.empty())
      drop_admin_endpoints(to, service, endpoints);
    auto before = to.added_bytes + chains.bytes().size();
    auto made = gateway_cluster(to, name, endpoints, resolver);
    made.protocol = how.protocol();
    made.extra_fields = remote_keepalive(to);
    if (auto timeout =
            how.config.number("local_connect_timeout_ms").value_or(0);
        timeout != 0 && to_milliseconds(resolver.connect_timeout) == 0)
      made.connect_ms = timeout;
    if (!link.ca_file.empty() && is_server_name(link.sni))
      made.tls = outside_tls_client(link);
    add_cluster(to, made);
    guarded_service guarded{
        name,        name,
        certificate, *permissions,
        how,         safeguards.requests,
        action,      upstream_stat_prefix(service, to.mesh.site.datacenter)};
    chains.merge(for_server_name(name, guard_service(to, guarded)));
    for (auto& target : targets)
      if (target.name == name)
        chains.merge(guard_peers(to, service, guarded, target.subset));
    to.mesh.budget.spend(service,
                         to.added_bytes + chains.bytes().size() - before);
  }
  return chains;
}

// The filter chains to other datacenters, and to the servers if they are
// exposed.
message federation_chains(plan& to, const message& by_name) {
  message chains;
  auto forward = [&](const std::string& name, const instances& gateways,
                     const std::string& statistics) {
    auto wanted = gateway_cluster(to, name, gateways);
    wanted.extra_fields = remote_keepalive(to);
    add_cluster(to, wanted);
    chains.merge(for_server_name(
        "*." + name,
        forward_connections(to, name,
                            "mesh_gateway_remote.default." + statistics)));
  };
  auto targets = find_federation_targets(to);
  for (auto& [datacenter, gateways] : targets.gateways)
    forward(to.mesh.sni_of(datacenter), gateways, datacenter);
  for (auto& [name, gateways] : targets.remote_servers)
    forward(name, gateways, name);
  for (auto& [name, servers] : targets.local_servers)
    add_cluster(to, gateway_cluster(to, name, servers));
  if (!targets.local_pattern.empty())
    chains.merge(for_server_name(targets.local_pattern, by_name));
  return chains;
}

// Whether the fault keeps the gateway from listening.
bool closes(plan& to, const std::string& fault) {
  if (!fault.empty())
    to.fail_closed(fault, "the gateway's listener is disabled");
  return !fault.empty();
}

bool lacks_extension(plan& to) {
  auto ok = check_extensions(to.own.extensions);
  return !ok && closes(to, ok.failure().text);
}

} // namespace

bool is_entrance_closed(plan& to) {
  return lacks_extension(to) || closes(to, to.safeguards.outbound_fault);
}

void plan_terminating_gateway(plan& to) {
  if (lacks_extension(to))
    return;
  to.listener_guard = to.service; // a listener without services has one, too
  message chains;
  std::set<std::string> server_names;
  for (auto& one : to.mesh.links_of(to.service))
    chains.merge(terminate(to, one, server_names));
  listen_by_names(to, chains);
}

void plan_mesh_gateway(plan& to) {
  if (lacks_extension(to))
    return;
  auto& here = to.mesh.site.datacenter;
  const model::service_resolver no_resolver;
  auto& resolvers = to.mesh.entries(model::entry_kind::service_resolver);
  for (auto& service : to.mesh.read("/v1/catalog/services", read_names)) {
    auto* entry = listed_service(resolvers, service);
    auto& resolver =
        entry ? std::get<model::service_resolver>(entry->body) : no_resolver;
    for (auto& one : destinations_of(to, service, resolver))
      if (!to.mesh.budget.has_room(service))
        break;
      else if (auto& proxies = to.mesh.proxies_of(one);
               to.mesh.budget.spend(service, cluster_bytes(proxies)) &&
               !proxies.empty())
        add_cluster(
            to, passthrough_gateway_cluster(to, one.name, proxies, resolver));
  }
  // The name chooses the cluster, so a new service changes no listener.
  auto by_name =
      message()
          .embed(envoy::filter_chain::filters,
                 filter("envoy.filters.network.sni_cluster",
                        "filters.network.sni_cluster.v3.SniCluster", message()))
          .merge(forward_connections(to, "", "mesh_gateway_local.default"));
  auto chains = for_server_name("*." + to.mesh.sni_of(here), by_name);
  chains.merge(federation_chains(to, by_name))
      .merge(peering_gateway_chains(to));
  listen_by_names(to, chains);
}

} // namespace praetor::http::xds
