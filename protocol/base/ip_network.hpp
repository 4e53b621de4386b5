#pragma once

// IP networks in CIDR notation (RFC 4632), and the lists of them with which
// settings restrict peers.

#include "protocol/base/ip_address.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace praetor {

struct ip_network {
  /// Keeps its host bits, because "10.1.2.3/8" also describes the address of an
  /// interface. They do not affect which addresses the network contains.
  ip_address address;
  /// From 0 to `address.bit_count()`.
  int prefix_length = 0;

  ip_address netmask() const;
  ip_address first_address() const;
  ip_address last_address() const;

  /// False for an address of the other family. Here, an IPv4-mapped address is
  /// an IPv6 address.
  bool contains(const ip_address& candidate) const;
  bool contains(const ip_network& subnet) const;

  friend bool operator==(const ip_network&, const ip_network&) = default;
};

/// Parses "ADDRESS/PREFIX_LENGTH".
std::optional<ip_network> parse_cidr(std::string_view text);

/// Also accepts a plain address, as the network of that single address.
std::optional<ip_network> parse_cidr_or_address(std::string_view text);

/// Omits the prefix length if the network has a single address.
std::string format_network(const ip_network& network);

/// False if the text is not an IP address.
bool is_loopback_address(std::string_view address);

/// Matches peer addresses against networks. IPv4-mapped addresses and networks
/// count as IPv4, because a dual-stack socket reports IPv4 peers in that form.
class network_list {
public:
  network_list() = default;
  /// Ignores entries that `parse_cidr` rejects. Settings must be validated
  /// first, because their users treat an empty list as "allow all".
  explicit network_list(const std::vector<std::string>& cidrs);

  bool empty() const { return networks_.empty(); }
  /// False if the text is not an IP address.
  bool contains(std::string_view address) const;

private:
  std::vector<ip_network> networks_;
};

} // namespace praetor
