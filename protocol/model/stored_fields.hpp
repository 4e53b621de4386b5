#pragma once

// The fields of stored_types.hpp, with Consul's names and order.

#include "protocol/model/mesh/config_fields.hpp"
#include "protocol/model/stored_types.hpp"

namespace praetor::model {

template <class V, is_a<locality> T>
void describe(V& v, T& x) {
  auto& [region, zone] = x;
  v.field("Region", region, blank::shown);
  v.field("Zone", zone, blank::left_out);
}

template <class V, is_a<node_extras> T>
void describe(V& v, T& x) {
  auto& [location] = x;
  v.field("Locality", location, blank::left_out);
}

template <class V, is_a<named_port> T>
void describe(V& v, T& x) {
  auto& [name, number, is_default] = x;
  v.field("Name", name, blank::shown);
  v.field("Port", number, blank::shown);
  v.field("Default", is_default, blank::shown);
}

template <class V, is_a<service_extras> T>
void describe(V& v, T& x) {
  auto& [location, ports] = x;
  v.field("Locality", location, blank::left_out);
  v.field("Ports", ports, blank::left_out);
}

template <class V, is_a<proxy_extras> T>
void describe(V& v, T& x) {
  auto& [extensions, socket_path, mode, transparent_proxy, access_logs] = x;
  v.field("EnvoyExtensions", extensions, blank::left_out);
  v.field("LocalServiceSocketPath", socket_path, blank::left_out);
  v.field("Mode", mode, blank::left_out);
  v.field("TransparentProxy", transparent_proxy, blank::left_out);
  v.field("AccessLogs", access_logs, blank::left_out);
}

template <class V, is_a<check_extras> T>
void describe(V& v, T& x) {
  auto& [tcp_use_tls, udp, os_service, tls_server_name, disable_redirects, grpc,
         grpc_use_tls, h2ping, h2ping_use_tls] = x;
  v.field("TCPUseTLS", tcp_use_tls, blank::left_out);
  v.field("UDP", udp, blank::left_out);
  v.field("OSService", os_service, blank::left_out);
  v.field("TLSServerName", tls_server_name, blank::left_out);
  v.field("DisableRedirects", disable_redirects, blank::left_out);
  v.field("GRPC", grpc, blank::left_out);
  v.field("GRPCUseTLS", grpc_use_tls, blank::left_out);
  v.field("H2PING", h2ping, blank::left_out);
  v.field("H2PingUseTLS", h2ping_use_tls, blank::left_out);
}

template <class V, is_a<upstream> T>
void describe(V& v, T& x) {
  auto& [type, name_space, partition, peer, name, datacenter, address, port,
         socket_path, socket_mode, config, mesh_gateway] = x;
  v.field("DestinationType", type, blank::shown);
  v.field("DestinationNamespace", name_space, blank::left_out);
  v.field("DestinationPartition", partition, blank::left_out);
  v.field("DestinationPeer", peer, blank::left_out);
  v.field("DestinationName", name, blank::shown);
  v.field("Datacenter", datacenter, blank::shown);
  v.field("LocalBindAddress", address, blank::left_out);
  v.field("LocalBindPort", port, blank::shown);
  v.field("LocalBindSocketPath", socket_path, blank::left_out);
  v.field("LocalBindSocketMode", socket_mode, blank::left_out);
  v.field("Config", config, blank::shown);
  v.field("MeshGateway", mesh_gateway, blank::shown);
}

template <class V, is_a<header_permission> T>
void describe(V& v, T& x) {
  auto& [name, present, exact, prefix, suffix, contains, regex, invert,
         ignore_case] = x;
  v.field("Name", name, blank::shown);
  v.field("Present", present, blank::left_out);
  v.field("Exact", exact, blank::left_out);
  v.field("Prefix", prefix, blank::left_out);
  v.field("Suffix", suffix, blank::left_out);
  v.field("Contains", contains, blank::left_out);
  v.field("Regex", regex, blank::left_out);
  v.field("Invert", invert, blank::left_out);
  v.field("IgnoreCase", ignore_case, blank::left_out);
}

template <class V, is_a<http_permission> T>
void describe(V& v, T& x) {
  auto& [exact, prefix, regex, headers, methods] = x;
  v.field("PathExact", exact, blank::left_out);
  v.field("PathPrefix", prefix, blank::left_out);
  v.field("PathRegex", regex, blank::left_out);
  v.field("Header", headers, blank::left_out);
  v.field("Methods", methods, blank::left_out);
}

template <class V, is_a<intention_permission> T>
void describe(V& v, T& x) {
  auto& [action, http, jwt] = x;
  v.field("Action", action, blank::shown);
  v.field("HTTP", http, blank::left_out);
  v.field("JWT", jwt, blank::left_out);
}

} // namespace praetor::model
