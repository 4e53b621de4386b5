#pragma once

// Virtual IPs: the addresses by which an application behind a transparent proxy
// selects a service. They are unique within a datacenter.

#include "protocol/base/ids.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace praetor::model {

/// The tagged address that shows a service's virtual IP, as in Consul.
inline constexpr const char* virtual_ip_tag = "consul-virtual";
/// Automatic addresses come from 240.0.0.0/4, which is never routed.
inline constexpr std::uint8_t virtual_ip_first_octet = 240;
/// Consul's limit for one service.
inline constexpr std::size_t manual_virtual_ips_max = 8;

struct service_virtual_ips {
  std::string service;
  std::string automatic;
  std::vector<std::string> manual; // sorted
  modify_index modified = 0;
};

/// From this command on, servers assign virtual IPs while they apply the log.
/// The entries before it must replay without any.
struct virtual_ips_enable {
  bool operator==(const virtual_ips_enable&) const = default;
};

/// Replaces a service's manual addresses, and removes them from other services.
struct manual_virtual_ips_set {
  std::string service;
  std::vector<std::string> addresses; // in canonical form
  bool operator==(const manual_virtual_ips_set&) const = default;
};

} // namespace praetor::model
