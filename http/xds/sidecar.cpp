// The configuration of a sidecar: a listener for clients of its service, which
// have to show a certificate of the mesh and be permitted, and a listener for
// each upstream, whose connections are encrypted and go to its instances.

#include "http/xds/envoy/cluster.hpp"
#include "http/xds/envoy/core.hpp"
#include "http/xds/envoy/listener.hpp"
#include "http/xds/envoy/route.hpp"
#include "http/xds/gateway/public_listener.hpp"
#include "http/xds/peering/peering.hpp"
#include "http/xds/plan.hpp"
#include "http/xds/rate_limits.hpp"
#include "http/xds/routes.hpp"
#include "http/xds/sidecar/custom_listener.hpp"
#include "http/xds/stats.hpp"
#include "http/xds/transparent/transparent.hpp"

namespace praetor::http::xds {

using protobuf::message;

namespace {

constexpr const char* local_cluster = "local_app";
constexpr const char* public_name = "public_listener";

void add_inbound_listener(plan& to, const std::string& name, int port,
                          const message& fields) {
  if (!to.own.config.value("bind_address").is_string())
    to.out.own_listeners.emplace_back(name, port);
  auto address = to.own.config.text(
      "bind_address", or_else(to.registration.instance.address, any_address));
  add_listener(to, name, address, port, direction::inbound, fields);
}

message with_balance(message listener, const settings& how, const char* key) {
  if (how.text(key) == "exact_balance")
    listener.embed(
        envoy::listener::connection_balance_config,
        message().embed(envoy::connection_balance_config::exact_balance,
                        message()));
  return listener;
}

void add_inbound(plan& to, const std::vector<permission>& intentions) {
  auto& own = to.own.config;
  auto& proxy = *to.registration.instance.proxy;
  auto usable = check_public_listener(own);
  auto& permissions =
      enforceable(to, to.service, intentions,
                  usable ? to.safeguards.inbound_fault : usable.failure().text);
  auto address = socket_path(to.registration.local_socket_path);
  if (address.empty())
    address = or_else(proxy.local_address, local_host);
  if (auto given = to.hatch(own, "envoy_local_cluster_json", "Cluster"))
    to.add(kind::cluster, local_cluster,
           given->made.string(envoy::cluster::name, local_cluster));
  else
    add_local_cluster(to, local_cluster, address, to_port(proxy.local_port),
                      to.own.protocol());
  guarded_service service{public_name, local_cluster, own_certificate,
                          permissions, to.own,        to.safeguards.requests};
  service.clients = local_clients(to, to.service);
  auto peer_chains = guard_peers(to, to.service, service);
  if (auto given = to.hatch(own, "envoy_public_listener_json", "Listener")) {
    if (!peer_chains.bytes().empty())
      to.fail_closed("envoy_public_listener_json: cannot be combined with "
                     "exported-services",
                     "peers cannot call " + to.service);
    if (has_instance_limits(to.own.rate_limits))
      to.complain(
          "RateLimits: cannot be combined with envoy_public_listener_json");
    return add_custom_listener(to, *given, service);
  }
  auto chain = guard_service(to, service);
  auto port = own.port("bind_port");
  if (port == 0)
    port = to_port(to.registration.instance.port);
  auto fields = message().embed(envoy::listener::filter_chains, chain);
  message permissive;
  if (&permissions != &deny_everybody)
    permissive = permissive_listener_fields(to, local_cluster, port);
  fields.merge(permissive);
  if (!peer_chains.bytes().empty())
    fields.merge(peer_chains)
        .merge(permissive.bytes().empty()
                   ? sni_inspection()
                   : message().embed(envoy::listener::listener_filters,
                                     tls_inspector_for_port(port)));
  add_inbound_listener(
      to, public_name, port,
      with_balance(fields, own, "balance_inbound_connections"));
}

message range_of(const std::string& address, unsigned bits) {
  return message()
      .string(envoy::cidr_range::address_prefix, address)
      .wrapper(envoy::cidr_range::prefix_len, bits);
}

// Single paths of the service, without TLS. Those of checks are for the agent
// alone.
void add_exposed_paths(plan& to) {
  std::map<int, std::pair<message, bool>> by_port;
  auto& address = to.registration.instance.proxy->local_address;
  for (auto& exposed : to.own.expose.paths) {
    if (to_port(exposed.listener_port) == 0) {
      to.complain("Expose.Paths: " + exposed.path + " has no ListenerPort");
      continue;
    }
    if (!to.mesh.budget.spend(address.size()))
      break;
    auto port = to_port(exposed.local_path_port);
    auto protocol = or_else(exposed.protocol, "http");
    auto cluster = "exposed_" + protocol + "_" + std::to_string(port);
    add_local_cluster(to, cluster, or_else(address, local_host), port,
                      protocol);
    auto& [routes, is_check] = by_port[to_port(exposed.listener_port)];
    routes.merge(
        one_route({{text_pattern::form::exact, exposed.path}},
                  message().string(envoy::route_action::cluster, cluster)));
    is_check = is_check || exposed.parsed_from_check;
  }
  for (auto& [port, one] : by_port) {
    if (!to.mesh.budget.has_room())
      return;
    auto name = "exposed_path_" + std::to_string(port);
    auto chain =
        forward_requests(to, name, virtual_host(name, {"*"}, one.first), name);
    auto near = message()
                    .embed(envoy::filter_chain_match::source_prefix_ranges,
                           range_of("127.0.0.0", 8))
                    .embed(envoy::filter_chain_match::source_prefix_ranges,
                           range_of("::1", 128));
    if (auto& agent = to.mesh.site.address; !agent.empty() && agent != "::1")
      near.embed(envoy::filter_chain_match::source_prefix_ranges,
                 range_of(agent, agent.find(':') == agent.npos ? 32 : 128));
    if (one.second) {
      chain.embed(envoy::filter_chain::filter_chain_match, near);
      to.out.is_instance_specific = true;
    }
    add_inbound_listener(
        to, name, port, message().embed(envoy::listener::filter_chains, chain));
  }
}

void add_outbound(plan& to, const model::upstream& definition) {
  auto one = to.mesh.upstream_of(definition, to.own);
  if (!one.chain)
    return;
  if (one.name == "*") // xDS would take the name of its routes as a wildcard
    return to.complain("Upstreams: DestinationName cannot be a wildcard");
  if (!to.mesh.budget.has_room())
    return;
  auto filters = add_upstream(to, one);
  if (auto given =
          to.hatch(one.options.config, "envoy_listener_json", "Listener")) {
    auto name = settings{&given->given}.text("name", one.name);
    return to.add(kind::listener, name,
                  given->made.string(envoy::listener::name, name));
  }
  auto socket = socket_path(definition.local_bind_socket_path);
  auto port = to_port(definition.local_bind_port);
  auto mode = read_socket_mode(definition.local_bind_socket_mode);
  if (!mode && port == 0)
    return to.fail_closed(mode.failure().text, one.name + " is disabled");
  if (port != 0 || !socket.empty())
    add_listener(
        to, one.name,
        port == 0 ? socket : or_else(definition.local_bind_address, local_host),
        port, direction::outbound,
        with_balance(message().embed(envoy::listener::filter_chains, filters),
                     one.options.config, "balance_outbound_connections"),
        mode ? *mode : 0);
}

void add_telemetry_listeners(plan& to) {
  const auto& id = to.registration.instance.id;
  const auto socket = telemetry_socket(to.own.config, id);
  if (socket.empty())
    return;
  to.out.is_instance_specific = true;
  add_outbound(to, {.destination_name = "consul-telemetry-collector",
                    .local_bind_socket_path = socket,
                    .config = {R"({"protocol":"grpc"})"}});
}

} // namespace

message add_upstream(plan& to, const upstream& target) {
  auto& chain = *target.chain;
  auto* only = chain.resolver_at(chain.start);
  // Routers and splitters need requests, whatever the upstream says.
  auto protocol = target.options.config.text("protocol", chain.protocol);
  if (!only && !has_requests(protocol))
    protocol = chain.protocol;
  add_clusters(to, target, protocol);
  auto statistics = target.found
                        ? "upstream." + target.name
                        : upstream_stat_prefix(chain.service, chain.datacenter);
  if (!target.peer.empty())
    statistics = "upstream_peered." + chain.service + ".default." + target.peer;
  return only && !has_requests(protocol)
             ? forward_connections(to, chain.targets.at(only->target).name,
                                   statistics)
             : forward_requests(
                   to, target.name,
                   virtual_host(target.name, {"*"},
                                upstream_routes(to.mesh, chain, protocol)),
                   statistics, protocol);
}

void plan_sidecar(plan& to) {
  if (auto* rules = to.mesh.permissions_of(to.service, mesh::need::vital))
    add_inbound(to, *rules);
  to.listener_guard.clear();
  add_exposed_paths(to);
  if (auto& fault = to.safeguards.outbound_fault; !fault.empty())
    return to.fail_closed(fault, "all upstreams are disabled");
  add_telemetry_listeners(to);
  // Declared upstreams come last, so that their settings of a cluster prevail.
  if (is_transparent(to))
    add_outbound_listener(to);
  for (auto& definition : to.registration.upstreams)
    add_outbound(to, definition);
}

} // namespace praetor::http::xds
