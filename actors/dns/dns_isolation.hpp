#pragma once

// A resolver tries its next nameserver only after a failure. An agent that is
// cut off therefore gives its old answers only to programs on its own host.

#include "actors/config/addresses.hpp"
#include "protocol/base/ip_network.hpp"

#include <functional>
#include <istream>

namespace praetor::actors {

struct dns_question;
struct dns_responder_state;

struct kernel_route {
  std::string interface;
  ip_network destination;
  std::optional<ip_address> gateway = {};
};

/// Parses /proc/net/route and /proc/net/ipv6_route.
std::vector<kernel_route> parse_routes(std::istream& ipv4, std::istream& ipv6);

/// Loopback, the host's addresses, the networks of its container bridges, and
/// the containers to which it routes.
class local_sources {
public:
  local_sources() = default;
  local_sources(
      const std::vector<interface_address>& interfaces,
      const std::vector<kernel_route>& routes,
      const std::function<std::string(const std::string&)>& driver_of);

  bool contains(const ip_address& source) const;

private:
  std::vector<ip_network> networks_;
};

/// For a query that has no current answer here: whether it must get SERVFAIL
/// instead of an old one.
bool defers_to_other_nameserver(const dns_responder_state& state,
                                const dns_question& question);

} // namespace praetor::actors
