#pragma once

// What a node has of access control: the agent's tokens, and on each loop what
// is known of everybody's rights.

#include "actors/acl/access.hpp"
#include "actors/runtime/loop_ref.hpp"
#include "actors/server/server.hpp"

namespace praetor::actors {

struct node_access {
  std::shared_ptr<token_store> tokens;
  /// The `api_caller` of a server.
  caf::strong_actor_ptr caller;
  caf::strong_actor_ptr housekeeper; // of a server with ACLs

  /// What the node has when it starts; leaders keep the records, too.
  void spawn(caf::actor_system& system, const std::vector<io::loop_ref>& loops,
             const agent_config& config, const server& core);

  /// Null: access control is off.
  access_control* on(std::size_t loop) const {
    return each_.empty() ? nullptr : each_[loop].get();
  }

private:
  void spawn_caller(caf::actor_system& system, io::loop& on);
  std::shared_ptr<void> caller_means_; // its HTTP client
  std::vector<std::unique_ptr<access_control>> each_;
};

} // namespace praetor::actors
