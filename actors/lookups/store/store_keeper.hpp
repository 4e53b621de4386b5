#pragma once

// Sends the polls and reads that keep a client agent's store current.

#include "actors/runtime/loop.hpp"
#include "actors/serving/serving.hpp"

namespace praetor::actors {

using store_keeper_actor = caf::typed_actor<caf::reacts_to<at::tick>>;

/// `with` belongs to the loop.
store_keeper_actor spawn_store_keeper(caf::actor_system& system, io::loop* loop,
                                      const serving_parts& with);

} // namespace praetor::actors
