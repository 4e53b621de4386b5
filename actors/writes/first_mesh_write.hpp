#pragma once

// Enables virtual IPs with the first write that needs one.

#include "actors/writes/submit.hpp"

namespace praetor::actors {

/// On a server with the service mesh enabled: wraps the handler of a write, so
/// that its services have their virtual IPs when `done` is called.
outcome_handler after_virtual_ips(caf::scheduled_actor* self,
                                  const cluster_client_actor& cluster,
                                  const shared_state& node,
                                  const model::command& command,
                                  outcome_handler done);

} // namespace praetor::actors
