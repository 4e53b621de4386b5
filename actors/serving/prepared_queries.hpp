#pragma once

// Executes prepared queries, whoever asks: a client over HTTP or DNS, or a
// server of another datacenter.

#include "actors/messages/remote_interfaces.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "storage/state/store.hpp"

namespace praetor::actors {

/// On behalf of whom a query is executed, and from which state.
struct query_asker {
  const storage::state& now;
  prng& chance; // for instances at the same distance
  /// The rights of a token; empty: access control is off.
  std::function<result<model::rights>(const std::string& token)> rights_of;
  std::string token; // for queries without one of their own
};

/// What the query finds in this datacenter.
result<model::query_found> execute(const query_asker& by,
                                   model::prepared_query query,
                                   const model::query_run& asked);

/// Calls `done` with what the query finds in the datacenters of its failover.
void fail_over(caf::scheduled_actor* self, const datacenters_actor& to,
               model::query_found found, const model::query_run& asked,
               std::function<void(const model::query_found&)> done,
               on_failure failed);

} // namespace praetor::actors
