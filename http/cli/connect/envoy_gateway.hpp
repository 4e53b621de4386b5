#pragma once

// The flags of `connect envoy` that concern gateways, and their registration.

#include "http/cli/call.hpp"

namespace praetor::http::cli {

struct gateway_options {
  std::string kind; // "mesh", "terminating" or "ingress"; empty: a sidecar
  std::string service;
  std::string address;
  std::string wan_address;
  std::vector<std::string> bindings; // NAME=HOST:PORT
  std::string deregister_after;
  bool registers = false;
  bool exposes_servers = false;

  void declare(flag_set& flags);
};

/// Registers the gateway, or finds it at the agent. Returns its id, which `id`
/// chooses unless it is empty.
result<std::string> settle_gateway(call& c, const client::client& api,
                                   const gateway_options& how,
                                   const std::string& id);

/// Returns the HOST:PORT at which an ingress gateway serves /ready, or "" if it
/// has no port. `service` is its registration and `config` its proxy config.
result<std::string> ingress_ready_address(call& c, const gateway_options& how,
                                          const boost::json::value& service,
                                          const boost::json::value& config);

} // namespace praetor::http::cli
