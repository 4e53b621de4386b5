#include "http/xds/gateway/public_listener.hpp"

#include "http/xds/envoy/core.hpp"
#include "http/xds/envoy/gateway.hpp"
#include "http/xds/envoy/listener.hpp"
#include "http/xds/envoy/route.hpp"
#include "http/xds/envoy/tls.hpp"
#include "http/xds/stats.hpp"

namespace praetor::http::xds {

using protobuf::message;

namespace {

// The ConfigSource for an SDS server behind a cluster of the bootstrap.
message sds_server(const std::string& cluster) {
  auto service = message().embed(
      envoy::grpc_service::envoy_grpc,
      message().string(envoy::envoy_grpc::cluster_name, cluster));
  auto api =
      message()
          .varint(envoy::api_config_source::api_type, envoy::api_type::grpc)
          .embed(envoy::api_config_source::grpc_services, service)
          .varint(envoy::api_config_source::transport_api_version,
                  envoy::api_version::v3);
  return message()
      .embed(envoy::config_source::api_config_source, api)
      .varint(envoy::config_source::resource_api_version,
              envoy::api_version::v3);
}

message certificate_fields(const std::vector<secret_source>& certificates) {
  message fields;
  for (const auto& [name, cluster] : certificates)
    fields.embed(
        envoy::common_tls_context::tls_certificate_sds_secret_configs,
        message()
            .string(envoy::sds_secret_config::name, name)
            .embed(envoy::sds_secret_config::sds_config,
                   cluster.empty() ? same_stream() : sds_server(cluster)));
  return fields;
}

} // namespace

std::map<std::pair<std::string, int>, std::string>
gateway_bindings(const plan& to) {
  std::map<std::pair<std::string, int>, std::string> bindings;
  auto add = [&](std::string_view name, const std::string& address, int port) {
    bindings.try_emplace({or_else(address, "0.0.0.0"), to_port(port)}, name);
  };
  const auto& gateway = to.registration.instance;
  bool binds_default = true;
  for (const std::string prefix : {"envoy_gateway_", "envoy_mesh_gateway_"}) {
    binds_default =
        binds_default && !to.own.config.flag(prefix + "no_default_bind");
    const auto& listed = to.own.config.value(prefix + "bind_addresses");
    if (listed.is_object())
      for (const auto& member : listed.get_object()) {
        auto fields = settings{&listed}.part(member.key());
        add(member.key(), fields.text("address"), fields.port("port"));
      }
    if (to.own.config.flag(prefix + "bind_tagged_addresses"))
      for (const auto& [tag, tagged] : or_empty(gateway.tagged_addresses))
        add(tag, tagged.address, tagged.port);
  }
  if (binds_default)
    add("default", gateway.address, gateway.port);
  return bindings;
}

std::vector<secret_source> default_certificates(const listener_tls& tls) {
  if (!tls.is_enabled)
    return {};
  return {tls.sds.name.empty() ? secret_source{own_certificate} : tls.sds};
}

message forward_to_chain(plan& to, const chain& target) {
  const auto* only = target.resolver_at(target.start);
  if (only == nullptr)
    return {}; // Envoy closes the connections of a chain without filters
  return forward_connections(
      to, target.targets.at(only->target).name,
      upstream_stat_prefix(target.service, target.datacenter));
}

message sni_inspection() {
  return message().embed(
      envoy::listener::listener_filters,
      message()
          .string(envoy::listener_filter::name,
                  "envoy.filters.listener.tls_inspector")
          .any(envoy::listener_filter::typed_config,
               type_name("filters.listener.tls_inspector.v3.TlsInspector"),
               message()));
}

std::string port_routes_name(int port, bool has_tls) {
  return "ingress_upstream_" + std::to_string(port) + (has_tls ? "-tls" : "");
}

void clear_port_routes(plan& to, int port) {
  for (const bool has_tls : {false, true}) {
    auto name = port_routes_name(port, has_tls);
    to.add(kind::route, name,
           message().string(envoy::route_configuration::name, name));
  }
}

std::string public_listener::name() const {
  return port_routes_name(port_, false);
}

void public_listener::serve(const std::set<std::string>& hosts, message filters,
                            const std::vector<secret_source>& certificates) {
  message socket;
  if (!certificates.empty()) {
    socket =
        public_tls_server(rules_, protocol_, certificate_fields(certificates));
    filters.embed(envoy::filter_chain::transport_socket, socket);
  }
  message match;
  for (const auto& host : hosts) {
    auto name = host.substr(0, host.find(':')); // SNI has no port
    if (name.empty() || !server_names_.insert(name).second)
      continue;
    if (name == "*")
      chains_.embed(envoy::listener::filter_chains, filters);
    else if (name.find('*', name.starts_with("*.") ? 1 : 0) == name.npos)
      match.string(envoy::filter_chain_match::server_names, name);
  }
  if (!match.bytes().empty())
    chains_.embed(
        envoy::listener::filter_chains,
        filters.embed(envoy::filter_chain::filter_chain_match, match));
  guard_ += match.bytes() + socket.bytes();
}

void public_listener::add_to(plan& to) const {
  if (chains_.bytes().empty())
    return;
  auto fields = chains_;
  // The inspector waits for the client, which stalls protocols in which the
  // server speaks first.
  if (server_names_ != std::set<std::string>{"*"})
    fields.merge(sni_inspection());
  to.listener_guard = guard_;
  for (const auto& [place, unused] : gateway_bindings(to))
    add_listener(to, protocol_, place.first, port_, direction::outbound,
                 fields);
}

void close_gateway_port(plan& to, int port, const error& cause) {
  to.fail_closed(cause.text, "port " + std::to_string(port) + " is closed");
}

} // namespace praetor::http::xds
