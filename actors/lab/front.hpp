#pragma once

// The sockets of one simulated node: HTTP and DNS. Real sessions serve them,
// and get what arrives as events of the simulation, so a node that is paused
// answers nothing and one that is down refuses connections.

#include "actors/lab/pacer.hpp"
#include "actors/net/sockets.hpp"
#include "actors/serving/http/http_session.hpp"
#include "actors/sim/network.hpp"

namespace praetor::actors::lab {

class front {
public:
  front(pacer& pace, sim::network& net, std::size_t number, agent_config config,
        std::function<wall_ns()> wall);

  /// Binds the port for datagrams, which stays open through all lives.
  status bind();
  /// The node begins a life. Completes what it serves with.
  void open(serving_parts& with, std::shared_ptr<shared_state> readers);
  void close();

  /// Does the work as an event of this node's present life.
  void post(sim::timeline::work what);
  /// Why the node has no listener; empty if it has.
  const std::string& failure() const { return failure_; }
  const http_services& services() const { return services_; }

private:
  void complete(serving_parts& with, std::shared_ptr<shared_state> readers);
  void listen(int port, io::listener::accepted on_socket);
  void begin_session(int socket, std::string peer);

  pacer& pace_;
  sim::network& net_;
  std::size_t number_;
  agent_config config_;
  std::function<wall_ns()> wall_;
  std::string failure_;
  std::shared_ptr<io::connection_counts> counts_;
  dns_responder_actor dns_gate_; // leads to the responder of the present life

  // -- of one life
  std::unique_ptr<response_cache> cache_; // servers have their own
  http_services services_;
  dns_responder_actor dns_;
  std::vector<std::shared_ptr<io::listener>> listeners_;
  std::vector<caf::weak_actor_ptr> actors_; // some have ended
};

} // namespace praetor::actors::lab
