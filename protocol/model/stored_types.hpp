#pragma once

// What `stored_json` decodes to. The extras of a catalog record are the fields
// that Consul added after 1.8.

#include "protocol/model/mesh/config_entry.hpp"

namespace praetor::model {

struct node_extras {
  std::optional<model::locality> locality;
};

struct named_port {
  std::string name;
  int number = 0;
  bool is_default = false;
};

struct service_extras {
  std::optional<model::locality> locality;
  std::vector<named_port> ports;
};

struct proxy_extras {
  std::vector<envoy_extension> extensions;
  std::string local_socket_path;
  std::string mode;
  std::optional<transparent_proxy_config> transparent_proxy;
  std::optional<access_logs_config> access_logs;
};

struct check_extras {
  bool tcp_use_tls = false;
  std::string udp;
  std::string os_service;
  std::string tls_server_name;
  bool disable_redirects = false;
  std::string grpc;
  bool grpc_use_tls = false;
  std::string h2ping;
  bool h2ping_use_tls = false;
};

/// An upstream in the registration of a proxy.
struct upstream {
  std::string destination_type; // "prepared_query"; "service" or empty
  std::string destination_namespace;
  std::string destination_partition;
  std::string destination_peer;
  std::string destination_name;
  std::string datacenter;
  std::string local_bind_address;
  int local_bind_port = 0;
  std::string local_bind_socket_path;
  std::string local_bind_socket_mode;
  free_object config;
  mesh_gateway_choice mesh_gateway;
  bool operator==(const upstream&) const = default;
};

struct header_permission {
  std::string name;
  bool present = false;
  std::string exact;
  std::string prefix;
  std::string suffix;
  std::string contains;
  std::string regex;
  bool invert = false;
  bool ignore_case = false;
  bool operator==(const header_permission&) const = default;
};

struct http_permission {
  std::string exact;
  std::string prefix;
  std::string regex;
  std::vector<header_permission> headers;
  std::vector<std::string> methods;
  bool operator==(const http_permission&) const = default;
};

struct intention_permission {
  std::string action;
  std::optional<http_permission> http;
  std::optional<jwt_requirement> jwt;
  bool operator==(const intention_permission&) const = default;
};

} // namespace praetor::model
