// The configurations of gateways. An ingress gateway leads clients from outside
// into the mesh. A terminating gateway stands for services outside it. A mesh
// gateway passes connections between datacenters by the name in their TLS,
// which it cannot read any further.

#include "http/uri.hpp"
#include "http/xds/envoy/listener.hpp"
#include "http/xds/envoy/route.hpp"
#include "http/xds/plan.hpp"
#include "http/xds/routes.hpp"

namespace praetor::http::xds {

using protobuf::message;

namespace {

using link_list = std::vector<const boost::json::value*>;

// Addresses and ports, each with its name.
std::map<std::pair<std::string, int>, std::string> bindings_of(const plan& to) {
  std::map<std::pair<std::string, int>, std::string> out;
  auto add = [&](std::string_view name, const settings& one) {
    out.try_emplace({one.text("Address", "0.0.0.0"), one.port("Port")}, name);
  };
  auto add_all = [&](const boost::json::value& all) {
    if (all.is_object())
      for (auto& one : all.get_object())
        add(one.key(), settings{&all}.part(one.key()));
  };
  bool binds_default = true;
  for (std::string prefix : {"envoy_gateway_", "envoy_mesh_gateway_"}) {
    binds_default = binds_default && !to.own.flag(prefix + "no_default_bind");
    add_all(to.own.value(prefix + "bind_addresses"));
    if (to.own.flag(prefix + "bind_tagged_addresses"))
      add_all(member_of(to.registration, "TaggedAddresses"));
  }
  if (binds_default)
    add("default", {&to.registration});
  return out;
}

message for_server_name(const std::string& name, message chain) {
  return message().embed(
      envoy::listener::filter_chains,
      chain.embed(
          envoy::filter_chain::filter_chain_match,
          message().string(envoy::filter_chain_match::server_names, name)));
}

// A connection for any other name meets a chain without filters, and is closed.
void listen_by_names(plan& to, message chains) {
  chains.embed(envoy::listener::filter_chains, message())
      .embed(
          envoy::listener::listener_filters,
          message()
              .string(envoy::listener_filter::name,
                      "envoy.filters.listener.tls_inspector")
              .any(envoy::listener_filter::typed_config,
                   type_name("filters.listener.tls_inspector.v3.TlsInspector"),
                   message()));
  for (auto& [place, name] : bindings_of(to))
    add_listener(to, name, place.first, place.second, direction::inbound,
                 chains);
}

std::span<const boost::json::value> links_of(plan& to) {
  return elements_of(
      to.mesh.json("/v1/catalog/gateway-services/" + encode_path(to.service)));
}

std::string service_of(const boost::json::value& link) {
  return text_of(member_of(link, "Service"), "Name");
}

// What a gateway's entry says of one service, or of all.
settings listed_service(const boost::json::value& list,
                        const std::string& name) {
  settings out;
  for (auto& wanted : {name, std::string("*")})
    for (auto& one : elements_of(list))
      if (text_of(one, "Name") == wanted)
        out.add(one);
  return out;
}

// A service in our datacenter, and each of its subsets.
std::vector<destination> destinations_of(plan& to, const std::string& service,
                                         const settings& resolver) {
  auto& here = to.mesh.agent.datacenter;
  auto name = to.mesh.sni_of(here, service);
  std::vector<destination> out = {{name, name, service, here}};
  if (auto* subsets = resolver.value("Subsets").if_object())
    for (auto& [key, how] : *subsets) {
      auto part = std::string(key) + "." + name;
      out.push_back({part, part, service, here, text_of(how, "Filter"),
                     truth_of(how, "OnlyPassing")});
    }
  return out;
}

std::vector<std::string> domains_of(const boost::json::value& link, int port) {
  std::set<std::string> out;
  for (auto& one : elements_of(member_of(link, "Hosts"))) {
    std::string host(one.is_string() ? one.get_string().subview() : "*");
    out.insert(host);
    if (host != "*" && host.find(':') == host.npos)
      out.insert(host + ":" + std::to_string(port));
  }
  if (out.empty())
    return {service_of(link) + ".ingress.*"};
  return {out.begin(), out.end()};
}

void add_ingress_listener(plan& to, int port, const link_list& links) {
  auto& entry = to.mesh.entry("ingress-gateway", to.service);
  auto listeners = elements_of(member_of(entry, "Listeners"));
  auto found = std::ranges::find_if(listeners, [&](auto& candidate) {
    return settings{&candidate}.port("Port") == port;
  });
  if (found == listeners.end())
    return; // whether it has TLS is not known yet
  settings listener{&*found};
  auto tls = read_ingress_tls(entry, *found);
  if (!tls)
    return to.fail_closed(tls.failure().text,
                          "port " + std::to_string(port) + " is closed");
  auto protocol = text_of(*links.front(), "Protocol");
  auto name = "ingress_upstream_" + std::to_string(port);
  message chain, hosts;
  for (auto* link : links) {
    auto service = service_of(*link);
    upstream one{service, listed_service(listener.value("Services"), service),
                 to.mesh.chain_of(service)};
    one.how.add(member_of(entry, "Defaults"));
    if (!one.chain ||
        has_requests(one.chain->protocol) != has_requests(protocol))
      continue;
    add_clusters(to, one, one.chain->protocol);
    auto* only = std::get_if<resolver>(&one.chain->nodes.at(one.chain->start));
    if (has_requests(protocol))
      hosts.merge(virtual_host(service, domains_of(*link, port),
                               upstream_routes(to.mesh, *one.chain, protocol),
                               one.how));
    else if (only)
      chain = forward_connections(
          to, one.chain->destinations.at(only->target).name, name);
  }
  if (has_requests(protocol))
    chain = forward_requests(to, name, hosts, name);
  to.listener_guard.clear();
  if (listener.part("TLS").flag("Enabled") ||
      truth_of(member_of(entry, "TLS"), "Enabled")) {
    auto socket = public_tls_server(*tls, protocol);
    to.listener_guard = socket.bytes();
    chain.embed(envoy::filter_chain::transport_socket, socket);
  }
  for (auto& [place, unused] : bindings_of(to))
    add_listener(to, protocol, place.first, port, direction::outbound,
                 message().embed(envoy::listener::filter_chains, chain));
}

// The filter chains for one service outside the mesh.
message terminate(plan& to, const boost::json::value& link) {
  auto service = service_of(link);
  auto* own = to.mesh.identity_of(service, mesh::need::optional);
  auto* permissions = to.mesh.permissions_of(service, mesh::need::optional);
  if (!own || !permissions) {
    to.complain("the gateway's ACL token needs service:write on " + service);
    return {};
  }
  auto certificate = "leaf:" + service;
  add_certificate(to, certificate, *own);
  auto how = to.mesh.settings_of(service);
  auto safeguards = to.mesh.safeguards_of(how);
  if (auto ok = check_linked_service({&link}); !ok)
    safeguards.inbound_fault = ok.failure().text;
  permissions =
      &enforceable(to, service, *permissions, safeguards.inbound_fault);
  settings resolver{&to.mesh.entry("service-resolver", service)};
  auto listed = listed_service(
      member_of(to.mesh.entry("terminating-gateway", to.service), "Services"),
      service);
  auto action = message().wrapper(envoy::route_action::auto_host_rewrite,
                                  !listed.flag("DisableAutoHostRewrite"));
  add_hash_policies(action, resolver.part("LoadBalancer"));
  if (auto time = resolver.milliseconds("RequestTimeout"))
    action.duration_ms(envoy::route_action::timeout, time);
  message chains;
  for (auto& one : destinations_of(to, service, resolver)) {
    cluster made{one.name,
                 {&to.mesh.instances_of(one)},
                 how.text("protocol"),
                 resolver.milliseconds("ConnectTimeout"),
                 to.own,
                 resolver.part("LoadBalancer")};
    if (!text_of(link, "CAFile").empty())
      made.tls = outside_tls_client({&link});
    add_cluster(to, made);
    chains.merge(for_server_name(
        one.sni,
        guard_service(to, {one.name, one.name, certificate, *permissions, how,
                           safeguards.requests, action})));
  }
  return chains;
}

// Whether the fault keeps the gateway from listening.
bool closes(plan& to, const std::string& fault) {
  if (!fault.empty())
    to.fail_closed(fault, "the gateway's listener is disabled");
  return !fault.empty();
}

bool lacks_extension(plan& to) {
  auto ok = check_extensions(to.own);
  return !ok && closes(to, ok.failure().text);
}

} // namespace

void plan_ingress_gateway(plan& to) {
  if (lacks_extension(to) || closes(to, to.safeguards.outbound_fault))
    return;
  std::map<int, link_list> by_port;
  for (auto& one : links_of(to))
    by_port[settings{&one}.port("Port")].push_back(&one);
  for (auto& [port, links] : by_port)
    add_ingress_listener(to, port, links);
}

void plan_terminating_gateway(plan& to) {
  if (lacks_extension(to))
    return;
  to.listener_guard = to.service; // a listener without services has one, too
  message chains;
  for (auto& one : links_of(to))
    chains.merge(terminate(to, one));
  listen_by_names(to, chains);
}

void plan_mesh_gateway(plan& to) {
  if (lacks_extension(to))
    return;
  auto& here = to.mesh.agent.datacenter;
  auto& resolvers = to.mesh.json("/v1/config/service-resolver");
  if (auto* all = to.mesh.json("/v1/catalog/services").if_object())
    for (auto& each : *all) {
      std::string service(each.key());
      auto resolver = listed_service(resolvers, service);
      for (auto& one : destinations_of(to, service, resolver))
        if (auto& proxies = to.mesh.proxies_of(one); !proxies.empty())
          add_cluster(to, {one.name,
                           {&proxies},
                           {},
                           resolver.milliseconds("ConnectTimeout"),
                           to.own});
    }
  // The name chooses the cluster, so a new service changes no listener.
  auto by_name =
      message()
          .embed(envoy::filter_chain::filters,
                 filter("envoy.filters.network.sni_cluster",
                        "filters.network.sni_cluster.v3.SniCluster", message()))
          .merge(forward_connections(to, "", "mesh_gateway_local"));
  auto chains = for_server_name("*." + to.mesh.sni_of(here), by_name);
  std::set<std::string> others; // the API sorts them by a distance that changes
  for (auto& one : elements_of(to.mesh.json("/v1/catalog/datacenters")))
    if (one.is_string() && one.get_string() != here)
      others.emplace(one.get_string());
  for (auto& there : others) {
    auto name = to.mesh.sni_of(there);
    add_cluster(to, {name, {&to.mesh.gateways_of(there)}, {}, 0, to.own});
    chains.merge(for_server_name(
        "*." + name,
        forward_connections(to, name, "mesh_gateway_remote." + there)));
  }
  listen_by_names(to, chains);
}

} // namespace praetor::http::xds
