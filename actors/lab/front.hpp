#pragma once

// The sockets of one simulated node: HTTP and DNS. Real sessions serve them,
// and get what arrives as events of the simulation, so a node that is paused
// answers nothing and one that is down refuses connections.

#include "actors/lab/pacer.hpp"
#include "actors/net/sockets.hpp"
#include "actors/serving/http/http_session.hpp"
#include "actors/sim/world.hpp"

namespace praetor::actors::lab {

class front {
public:
  front(pacer& pace, sim::world& cluster, std::size_t number,
        agent_config config);

  /// Binds the port for datagrams, which stays open through all lives.
  status bind();
  /// The node begins a life.
  void open();
  void close() { listeners_.clear(); }

  /// Does the work as an event of this node's present life.
  void post(sim::timeline::work what);
  /// Why the node has no listener; empty if it has.
  const std::string& failure() const { return failure_; }

private:
  void listen(int port, io::listener::accepted on_socket);
  void begin_session(int socket, std::string peer);

  pacer& pace_;
  sim::world& cluster_;
  sim::network& net_;
  std::size_t number_;
  agent_config config_;
  std::string failure_;
  std::shared_ptr<io::connection_counts> counts_;
  dns_responder_actor dns_gate_; // leads to the responder of the present life
  std::vector<std::shared_ptr<io::listener>> listeners_;
};

} // namespace praetor::actors::lab
