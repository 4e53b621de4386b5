#pragma once

// DNS on one loop: the responder, and the recursors that it asks.

#include "actors/config/config.hpp"
#include "actors/dns/dns_responder.hpp"
#include "actors/net/dns_upstream.hpp"
#include "actors/runtime/loop_ref.hpp"

namespace praetor::actors {

dns_responder_actor spawn_dns_responder(caf::actor_system& system,
                                        io::loop_ref where,
                                        const agent_config& config,
                                        std::shared_ptr<shared_state> readers,
                                        dns_helpers help);

struct dns_service {
  dns_responder_actor responder;
  /// These answer what client agents ask, whose questions bring the rules.
  std::vector<dns_responder_actor> of_other_nodes;
  std::shared_ptr<io::dns_upstream> recursors;
  io::loop* on = nullptr; // null on a simulated node, which has no recursors

  void spawn(caf::actor_system& system, io::loop_ref where,
             const agent_config& config, std::shared_ptr<shared_state> readers,
             dns_helpers help);
  /// New rules; the next question is answered by them.
  void configure(const agent_config& config);
};

} // namespace praetor::actors
