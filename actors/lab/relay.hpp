#pragma once

// The network between real agents. Each listens at a hidden address and tells
// the others its public one, where the relay listens instead. The relay splits
// what passes into messages, and the simulator's network decides their fate.

#include "actors/lab/layout.hpp"
#include "actors/lab/pacer.hpp"
#include "actors/net/sockets.hpp"
#include "actors/sim/network.hpp"

namespace praetor::actors::lab {

inline constexpr int server_port = 18300;
inline constexpr int gossip_port = 18301;

/// Where an agent really listens for other nodes, and calls them from.
std::string hidden_host_of(const layout& plan, std::size_t node);

class relay {
public:
  relay(pacer& pace, sim::timeline& time, sim::network& net, layout plan);
  ~relay();

  status open();

private:
  class datagrams;
  class connection;

  std::optional<std::size_t> node_at(const std::string& hidden_host) const;
  void on_socket(int socket, const std::string& caller, std::size_t to,
                 int port);
  void on_datagram(std::size_t from, std::size_t to, std::string bytes);

  pacer& pace_;
  sim::timeline& time_;
  sim::network& net_;
  layout plan_;
  std::vector<std::unique_ptr<io::listener>> listeners_;
  std::vector<std::unique_ptr<datagrams>> sockets_; // by node
};

} // namespace praetor::actors::lab
