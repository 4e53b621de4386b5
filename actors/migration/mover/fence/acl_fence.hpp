#pragma once

// Denies keys and sessions in Consul to every token that could write them,
// except for the migration's own. One policy has all the rules, so deleting it
// lifts the fence at once, and Consul rejects a late request that links to it.

#include "actors/migration/mover/round.hpp"

namespace praetor::actors {

class acl_fence {
public:
  /// Sets or repairs the fence. `index` is that of Consul's ACL tables, or 0 if
  /// ACLs are disabled.
  status update(mover_round& round, modify_index index);

private:
  result<std::string> store_policy(mover_round& round,
                                   const std::string& rules);

  storage::acl_table consul_;
  modify_index fenced_index_ = 0;
};

} // namespace praetor::actors
