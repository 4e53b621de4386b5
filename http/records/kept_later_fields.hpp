#pragma once

// The fields that Consul added to catalog records after 1.8.

#include "protocol/model/mesh/entries/proxy_fields.hpp"

namespace praetor::http::kept {

using model::blank;
using model::archive::is_a;

template <class T>
using maybe = std::optional<T>;

struct place {
  std::string region;
  std::string zone;
};
template <class V, is_a<place> T>
void describe(V& v, T& x) {
  auto& [region, zone] = x;
  v.field("Region", region, blank::shown);
  v.field("Zone", zone, blank::left_out);
}

struct later_node {
  maybe<place> where;
};
template <class V, is_a<later_node> T>
void describe(V& v, T& x) {
  auto& [where] = x;
  v.field("Locality", where, blank::left_out);
}

struct named_port {
  std::string name;
  int number = 0;
  bool is_default = false;
};
template <class V, is_a<named_port> T>
void describe(V& v, T& x) {
  auto& [name, number, is_default] = x;
  v.field("Name", name, blank::shown);
  v.field("Port", number, blank::shown);
  v.field("Default", is_default, blank::shown);
}

struct later_service {
  maybe<place> where;
  std::vector<named_port> ports;
};
template <class V, is_a<later_service> T>
void describe(V& v, T& x) {
  auto& [where, ports] = x;
  v.field("Locality", where, blank::left_out);
  v.field("Ports", ports, blank::left_out);
}

struct later_proxy {
  std::vector<model::envoy_extension> extensions;
  std::string socket_path;
  std::string mode;
  maybe<model::transparent_proxy_config> transparent;
  maybe<model::access_logs_config> logs;
};
template <class V, is_a<later_proxy> T>
void describe(V& v, T& x) {
  auto& [extensions, socket_path, mode, transparent, logs] = x;
  v.field("EnvoyExtensions", extensions, blank::left_out);
  v.field("LocalServiceSocketPath", socket_path, blank::left_out);
  v.field("Mode", mode, blank::left_out);
  v.field("TransparentProxy", transparent, blank::left_out);
  v.field("AccessLogs", logs, blank::left_out);
}

/// How a check is run.
struct later_probe {
  bool tcp_uses_tls = false;
  std::string udp;
  std::string system_service;
  std::string tls_server_name;
  bool disables_redirects = false;
  std::string grpc;
  bool grpc_uses_tls = false;
  std::string h2ping;
  bool h2ping_uses_tls = false;
};
template <class V, is_a<later_probe> T>
void describe(V& v, T& x) {
  auto& [tcp_uses_tls, udp, system_service, tls_server_name, disables_redirects,
         grpc, grpc_uses_tls, h2ping, h2ping_uses_tls] = x;
  v.field("TCPUseTLS", tcp_uses_tls, blank::left_out);
  v.field("UDP", udp, blank::left_out);
  v.field("OSService", system_service, blank::left_out);
  v.field("TLSServerName", tls_server_name, blank::left_out);
  v.field("DisableRedirects", disables_redirects, blank::left_out);
  v.field("GRPC", grpc, blank::left_out);
  v.field("GRPCUseTLS", grpc_uses_tls, blank::left_out);
  v.field("H2PING", h2ping, blank::left_out);
  v.field("H2PingUseTLS", h2ping_uses_tls, blank::left_out);
}

} // namespace praetor::http::kept
