// The listener to which iptables redirects a service's outgoing connections.

#include "http/record_path.hpp"
#include "http/uri.hpp"
#include "http/xds/envoy/cluster.hpp"
#include "http/xds/envoy/core.hpp"
#include "http/xds/envoy/listener.hpp"
#include "http/xds/envoy/route.hpp"
#include "http/xds/envoy/transparent.hpp"
#include "http/xds/routes.hpp"
#include "http/xds/stats.hpp"
#include "http/xds/transparent/transparent.hpp"
#include "protocol/base/ip_address.hpp"
#include "protocol/model/mesh/virtual_ip.hpp"

namespace praetor::http::xds {

using protobuf::message;

namespace {

constexpr const char* passthrough_cluster = "original-destination";

// Envoy rejects a listener in which two filter chains match one address, so
// the first of these reasons wins.
enum class address_claim : std::uint8_t {
  reserved,
  virtual_ip,
  tagged_address,
  external,
  healthy_instance,
  unhealthy_instance,
};

message match_network(const std::string& address, int bits) {
  return message().embed(envoy::filter_chain_match::prefix_ranges,
                         message()
                             .string(envoy::cidr_range::address_prefix, address)
                             .wrapper(envoy::cidr_range::prefix_len, bits));
}

// A cluster that connects to the address that the application has dialed.
message original_destination_cluster(const std::string& name,
                                     std::uint64_t connect_ms) {
  return message()
      .string(envoy::cluster::name, name)
      .varint(envoy::cluster::type, envoy::discovery_type::original_dst)
      .duration_ms(envoy::cluster::connect_timeout,
                   connect_ms > 0 ? connect_ms : usual_connect_ms)
      .varint(envoy::cluster::lb_policy, envoy::lb_policy::cluster_provided);
}

message route_all_to(const std::string& cluster, std::string_view protocol,
                     std::optional<std::uint64_t> timeout_ms = {}) {
  auto action = message().string(envoy::route_action::cluster, cluster);
  add_timeout(action, protocol, timeout_ms);
  return one_route({}, action);
}

class outbound_listener_builder {
public:
  explicit outbound_listener_builder(plan& to)
      : plan_(to),
        has_passthrough_(
            !to.mesh.mesh_entry().transparent_proxy.mesh_destinations_only) {
    // Passing on a connection to the listener itself would loop forever.
    claim(local_host, any_port, address_claim::reserved, {});
  }

  void add_service(const model::intention_upstream& service);
  void finish();

private:
  static constexpr int any_port = 0;

  struct address_chain {
    address_claim reason;
    message match;
    message filters;
  };
  struct port_chains {
    std::map<std::string, address_chain> by_address;
    std::map<std::string, message> by_server_name; // filters
    std::map<std::string, message> by_host_header; // routes
  };

  void claim(const std::string& address, int port, address_claim reason,
             const message& filters);
  message client_tls(const std::string& sni, const std::string& service);
  void add_instances(const upstream& source,
                     const model::chain_resolver& target,
                     bool are_dialed_directly, const message& filters);
  void add_external(const upstream& source, const external_address& target,
                    const model::intention_upstream& listed);
  message host_header_filters(int port, const port_chains& chains);
  message fields_of_port(int port, port_chains chains);

  plan& plan_;
  bool has_passthrough_;
  std::map<int, port_chains> ports_;
};

void outbound_listener_builder::claim(const std::string& address, int port,
                                      address_claim reason,
                                      const message& filters) {
  auto parsed = parse_ip_address(address);
  if (!parsed)
    return;
  auto ip = parsed->unmapped();
  // A registration must not attract the traffic for another service.
  if (reason != address_claim::virtual_ip && ip.is_v4() &&
      ip.bytes[0] >= model::virtual_ip_first_octet)
    return;
  auto text = format_address(ip);
  address_chain chain{reason, match_network(text, ip.bit_count()), filters};
  auto& claimed = ports_[port].by_address;
  if (reason != address_claim::reserved && !claimed.contains(text) &&
      !plan_.mesh.budget.spend(filters.bytes().size()))
    return;
  auto& current = claimed.try_emplace(text, chain).first->second;
  if (reason < current.reason)
    current = std::move(chain);
}

message outbound_listener_builder::client_tls(const std::string& sni,
                                              const std::string& service) {
  return mutual_tls_client(
      plan_.safeguards.outgoing, sni,
      {plan_.mesh.uri_of(plan_.mesh.site.datacenter, service)});
}

void outbound_listener_builder::add_service(
    const model::intention_upstream& service) {
  if (!plan_.mesh.budget.has_room())
    return;
  model::upstream definition{.destination_peer = service.peer,
                             .destination_name = service.name};
  // A declared upstream has the same settings at its port and its virtual IP.
  for (const auto& declared : plan_.registration.upstreams)
    if (declared.destination_name == service.name &&
        declared.datacenter.empty() &&
        declared.destination_peer == service.peer &&
        declared.destination_type != "prepared_query")
      definition = declared;
  auto source = plan_.mesh.upstream_of(definition, plan_.own);
  auto external =
      external_addresses(plan_.mesh, service.name, service.destination);
  for (const auto& target : external)
    add_external(source, target, service);
  if (!external.empty() || !source.chain)
    return;
  auto filters = add_upstream(plan_, source);
  for (const auto& address : service.virtual_ips)
    claim(address, any_port, address_claim::virtual_ip, filters);
  for (const auto* target : source.chain->resolvers())
    add_instances(source, *target, service.is_dialed_directly, filters);
}

void outbound_listener_builder::add_instances(
    const upstream& source, const model::chain_resolver& target,
    bool are_dialed_directly, const message& filters) {
  const auto& where = source.chain->targets.at(target.target);
  if (where.service != source.chain->service ||
      where.datacenter != plan_.mesh.site.datacenter)
    return;
  const auto& proxies = plan_.mesh.proxies_of(where);
  if (!are_dialed_directly && are_plain_endpoints(proxies)) {
    plan_.mesh.mark_endpoints_only(where);
    return;
  }
  auto sni = plan_.mesh.sni_of(where.datacenter, where.service);
  auto name = "passthrough~" + sni;
  auto direct = forward_connections(
      plan_, name, upstream_stat_prefix(where.service, where.datacenter));
  bool needs_cluster = false;
  for (const auto& proxy : proxies) {
    if (proxy.is_gateway)
      continue;
    claim(proxy.virtual_address, any_port, address_claim::tagged_address,
          filters);
    if (!are_dialed_directly && !proxy.is_dialed_directly)
      continue;
    claim(proxy.address, any_port,
          proxy.is_healthy ? address_claim::healthy_instance
                           : address_claim::unhealthy_instance,
          direct);
    needs_cluster = true;
  }
  if (needs_cluster)
    plan_.add(kind::cluster, name,
              original_destination_cluster(
                  name, to_milliseconds(target.connect_timeout))
                  .embed(envoy::cluster::transport_socket,
                         client_tls(sni, where.service)));
}

void outbound_listener_builder::add_external(
    const upstream& source, const external_address& target,
    const model::intention_upstream& listed) {
  const auto& [name, address, port] = target;
  const auto& service = listed.name;
  const auto& protocol = listed.protocol;
  auto gateways = plan_.mesh.proxies_of(
      {.service = service, .datacenter = plan_.mesh.site.datacenter});
  std::erase_if(gateways, [](auto& proxy) { return !proxy.is_gateway; });
  if (!plan_.mesh.budget.spend(service, name.size() + cluster_bytes(gateways)))
    return;
  add_cluster(plan_, {.name = name,
                      .places = {&gateways},
                      .protocol = protocol,
                      .how = source.options.config,
                      .tls = client_tls(name, service)});
  auto statistics = "upstream." + name;
  auto routes = route_all_to(name, protocol);
  if (parse_ip_address(address))
    claim(address, port, address_claim::external,
          has_requests(protocol)
              ? forward_requests(plan_, name, virtual_host(name, {"*"}, routes),
                                 statistics)
              : forward_connections(plan_, name, statistics));
  else if (has_requests(protocol))
    ports_[port].by_host_header.try_emplace(address, routes);
  else
    ports_[port].by_server_name.try_emplace(
        address, forward_connections(plan_, name, statistics));
}

message
outbound_listener_builder::host_header_filters(int port,
                                               const port_chains& chains) {
  auto suffix = ":" + std::to_string(port);
  message hosts;
  for (const auto& [host, routes] : chains.by_host_header)
    hosts.merge(virtual_host(host, {host, host + suffix}, routes));
  if (has_passthrough_)
    hosts.merge(virtual_host(passthrough_cluster, {"*"},
                             route_all_to(passthrough_cluster, "http", 0)));
  auto name = "destination." + std::to_string(port) + "." +
              plan_.mesh.sni_of(plan_.mesh.site.datacenter, "~http");
  return forward_requests(plan_, name, hosts, "upstream." + name);
}

message outbound_listener_builder::fields_of_port(int port,
                                                  port_chains chains) {
  message fields;
  auto add_chain = [&](message match, message filters) {
    if (port != any_port)
      match.wrapper(envoy::filter_chain_match::destination_port, port);
    fields.embed(envoy::listener::filter_chains,
                 filters.embed(envoy::filter_chain::filter_chain_match, match));
  };
  // Envoy matches the port first and does not backtrack, so each port that an
  // external destination uses needs a copy of the mesh's chains.
  for (const auto& [address, chain] : ports_.at(any_port).by_address)
    if (auto& current =
            chains.by_address.try_emplace(address, chain).first->second;
        chain.reason < current.reason)
      current = chain;
  for (const auto& [address, chain] : chains.by_address)
    add_chain(chain.match, chain.filters);
  // Without filters, connections to all other virtual IPs are closed at once.
  add_chain(match_network("240.0.0.0", 4), {});
  for (const auto& [host, filters] : chains.by_server_name)
    add_chain(message().string(envoy::filter_chain_match::server_names, host),
              filters);
  if (!chains.by_server_name.empty())
    fields
        .embed(envoy::listener::listener_filters, tls_inspector_for_port(port))
        .boolean(envoy::listener::continue_on_listener_filters_timeout, true);
  if (!chains.by_host_header.empty())
    add_chain({}, host_header_filters(port, chains));
  return fields;
}

void outbound_listener_builder::finish() {
  auto fields = original_destination_filter();
  for (const auto& [port, chains] : ports_) {
    auto port_fields = fields_of_port(port, chains);
    if (port != any_port &&
        !plan_.mesh.budget.spend(port_fields.bytes().size()))
      break;
    fields.merge(port_fields);
  }
  if (has_passthrough_) {
    plan_.add(
        kind::cluster, passthrough_cluster,
        original_destination_cluster(passthrough_cluster, usual_connect_ms));
    fields.embed(
        envoy::listener::default_filter_chain,
        forward_connections(plan_, passthrough_cluster,
                            std::string("upstream.") + passthrough_cluster));
  }
  // If Envoy rejects the restriction, the listener is removed.
  plan_.listener_guard = has_passthrough_ ? "" : "MeshDestinationsOnly";
  add_listener(plan_, "outbound_listener", local_host,
               outbound_listener_port(plan_.own), direction::outbound, fields);
  plan_.listener_guard.clear();
}

} // namespace

// The inspector waits for the client's first bytes. On other ports, that would
// stall protocols in which the server speaks first.
message tls_inspector_for_port(int port) {
  auto is_port =
      message().embed(envoy::listener_predicate::destination_port_range,
                      message()
                          .varint(envoy::int32_range::start, port)
                          .varint(envoy::int32_range::end, port + 1));
  return message()
      .string(envoy::listener_filter::name,
              "envoy.filters.listener.tls_inspector")
      .any(envoy::listener_filter::typed_config,
           type_name("filters.listener.tls_inspector.v3.TlsInspector"),
           message())
      .embed(envoy::listener_filter::filter_disabled,
             message().embed(envoy::listener_predicate::not_match, is_port));
}

void add_outbound_listener(plan& to) {
  outbound_listener_builder builder(to);
  for (const auto& service : to.mesh.read("/v1/internal/intention-upstreams/" +
                                              encode_name(to.service),
                                          read_upstreams))
    builder.add_service(service);
  // Only a peer knows which of its services its intentions allow.
  if (!to.mesh.peers_of(to.service).peers.empty())
    for (const auto& service : to.mesh.imported_upstreams())
      builder.add_service(service);
  builder.finish();
}

} // namespace praetor::http::xds
