#pragma once

// From the texts of a configuration to addresses: templates such as
// "{{ GetPrivateIP }}", lists separated by blanks, paths of socket files, and
// the addresses that follow from others. The machine's interfaces are handed
// in, so that all of it can be tested.

#include "actors/config/draft.hpp"
#include "protocol/base/result.hpp"

#include <net/if.h>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace praetor::actors {

/// The order in which `GetPrivateIP` considers interfaces.
enum class interface_rank : std::uint8_t {
  advertised, // by the agent's last run
  ordinary,
  loopback, // WSL 2 and load balancers put addresses there that are not ours
  container_bridge,
  excluded, // a container bridge on a host that has another network
};

struct interface_address {
  std::string interface;   // "eth0"
  std::string address;     // in textual form, without the zone
  int mask_bits = -1;      // of its network; -1: there is nobody else in it
  unsigned flags = IFF_UP; // the kernel's
  bool has_default_route = false; // packets to strangers leave here
  interface_rank rank = interface_rank::ordinary;
};

/// All addresses of the machine, interface by interface.
std::vector<interface_address> read_interfaces();

/// The interface that the kernel's table of routes, /proc/net/route, sends
/// packets to strangers by; empty without one.
std::string default_interface(std::string_view routes);

/// An address in its shortest textual form; nothing when it is none.
std::optional<std::string> parse_ip(std::string_view text);

bool is_ipv4(std::string_view address);

/// 0.0.0.0 or ::, in any spelling.
bool is_any_address(std::string_view address);

/// RFC 1918 for IPv4, RFC 4193 for IPv6.
bool is_private_address(std::string_view address);

/// Fills `config.addresses` from `addresses`. A plain error ends everything;
/// lesser ones join the draft's `bad_values`.
status resolve_addresses(config_draft& draft,
                         const std::vector<interface_address>& interfaces);

} // namespace praetor::actors
