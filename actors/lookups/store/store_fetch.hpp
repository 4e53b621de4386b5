#pragma once

// Sends a read that `answer_store::begin` has prepared, from the caller's own
// actor, so that the store adds no hop.

#include "actors/base/clock.hpp"
#include "actors/lookups/store/answer_store.hpp"
#include "actors/messages/interfaces.hpp"

namespace praetor::actors {

struct store_fetch {
  answer_store* store = nullptr;
  const clock* time = nullptr;
  cluster_client_actor servers;
  stored_read read;
  /// Gets the whole result, or a copy in an outage. Null: the reply's failure.
  std::function<void(const remote_reply&, const view_snapshot*)> done;
};

void fetch_through_store(caf::scheduled_actor* self,
                         const std::shared_ptr<store_fetch>& fetch,
                         remote_request&& rpc);

} // namespace praetor::actors
