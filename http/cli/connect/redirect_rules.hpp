#pragma once

// The iptables rules that send a network namespace's TCP traffic through its
// sidecar. The chains have the same names as in Consul.

#include "protocol/base/result.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace praetor::http::cli {

struct redirect_options {
  std::string proxy_uid;
  std::uint64_t inbound_port = 0;
  std::uint64_t outbound_port = 0;
  std::uint64_t service_port = 0;
  std::string dns_ip;
  std::uint64_t dns_port = 0;
  std::vector<std::string> excluded_inbound_ports; // PORT or FIRST:LAST
  std::vector<std::string> excluded_outbound_ports;
  std::vector<std::string> excluded_outbound_cidrs;
  std::vector<std::string> excluded_uids;
};

/// The error names the flag.
status check_redirect_options(const redirect_options& options);

/// The arguments of each call of `iptables -t nat`. The built-in chains change
/// last, so no traffic is redirected if iptables rejects one of the options.
std::vector<std::vector<std::string>>
redirect_rules(const redirect_options& options);

/// The arguments of the `ip6tables` call that keeps other hosts from reaching
/// the service past its sidecar. Empty if its port is unknown or excluded.
std::vector<std::string> ipv6_rule(const redirect_options& options);

} // namespace praetor::http::cli
