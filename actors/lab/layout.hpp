#pragma once

// The nodes of a lab and their addresses. A lab has 256 addresses of the
// loopback network to itself, so all labs use the same ports.

#include "protocol/base/time.hpp"

#include <cstdint>
#include <string>

namespace praetor::actors::lab {

/// Not those of agents: one that listens at 0.0.0.0 has them at all addresses.
inline constexpr int http_port = 18500;
inline constexpr int dns_port = 18600;

/// Labs on one machine; the n-th has the addresses 127.77.n.0/24.
inline constexpr int labs_max = 256;
/// Nodes are named by letters.
inline constexpr std::size_t lab_nodes_max = 26;

struct layout {
  std::size_t servers = 3;
  std::size_t clients = 0;
  std::uint64_t seed = 1;
  double speed = 1; // of the cluster's time, beside real time
  int number = 0;   // of the lab on this machine

  std::size_t size() const { return servers + clients; }
  std::string subnet() const {
    return "127.77." + std::to_string(number) + ".";
  }
  /// Where the lab itself takes commands.
  std::string own_host() const { return subnet() + "254"; }
  /// Servers come first.
  std::string host_of(std::size_t node) const {
    return subnet() + std::to_string(node + 1);
  }
  static std::string name_of(std::size_t node) {
    return {static_cast<char>('a' + node)};
  }
  static std::string id_of(std::size_t node) {
    return "00000000-0000-0000-0000-000000000" + std::to_string(101 + node);
  }
};

} // namespace praetor::actors::lab
