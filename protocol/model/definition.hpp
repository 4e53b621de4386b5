#pragma once

// Definitions: the services and checks that an agent was given by configuration
// files or by the agent API. The records in the catalogue are made from them.

#include "protocol/model/records.hpp"

namespace praetor::model {

/// How an agent runs a check. If several kinds are set, `kind_of` decides which
/// one counts.
struct check_definition {
  std::string id;
  std::string name;
  std::string notes;
  std::string service_id;
  std::string token;
  std::string status; // initial; empty: critical

  // The kinds, and the fields that belong to them.
  std::string alias_node;
  std::string alias_service;
  std::vector<std::string> args; // script
  std::string http;
  std::string method;
  std::map<std::string, std::vector<std::string>> header;
  std::string body;
  bool disable_redirects = false;
  bool tls_skip_verify = false;
  std::string tls_server_name; // for TLS; empty: the target's host
  std::string tcp;
  bool tcp_use_tls = false;
  std::string udp;
  std::string grpc;
  bool grpc_use_tls = false;
  std::string h2ping;
  bool h2ping_use_tls = true;
  std::string docker_container_id;
  std::string shell;
  std::string os_service;
  span ttl{};

  span interval{};
  span timeout{};
  span deregister_after{};
  int success_before_passing = 0;
  int failures_before_warning = 0; // 0: as many as before critical
  int failures_before_critical = 0;
  int output_max_size = 4096; // bytes

  // Consul does not have these fields; see `has_extensions`.
  std::vector<int> expect_status = {};
  std::string expect_body = {}; // a regular expression
  std::vector<std::string> tags_when_passing = {};

  friend bool operator==(const check_definition&,
                         const check_definition&) = default;
};

/// A service of an agent, and the checks that were registered with it.
/// `service.node` is empty; the agent fills it in.
struct service_definition {
  model::service service;
  std::vector<check_definition> checks;
  std::string token;
  /// The sidecar definition as compact JSON text, or empty.
  std::string sidecar_json;

  friend bool operator==(const service_definition&,
                         const service_definition&) = default;
};

/// Whether the check uses a field that Consul lacks.
inline bool has_extensions(const check_definition& definition) {
  return !definition.expect_status.empty() || !definition.expect_body.empty() ||
         !definition.tags_when_passing.empty();
}

/// The kind of the check: "ttl", "http", "tcp", "script", "alias", ... or "" if
/// none is set. If several are set, the first that is tested here counts.
inline const char* kind_of(const check_definition& definition) {
  if (!definition.alias_node.empty() || !definition.alias_service.empty())
    return "alias";
  if (!definition.http.empty())
    return "http";
  if (!definition.tcp.empty())
    return "tcp";
  if (!definition.udp.empty())
    return "udp";
  if (!definition.grpc.empty())
    return "grpc";
  if (!definition.h2ping.empty())
    return "h2ping";
  if (!definition.args.empty()) // in the container, or on this host
    return definition.docker_container_id.empty() ? "script" : "docker";
  if (!definition.os_service.empty())
    return "os_service";
  return definition.ttl > span{} ? "ttl" : "";
}

} // namespace praetor::model
