#pragma once

// Reads all keys and sessions through Consul's HTTP API. Consul needs less than
// half as long for that as for a snapshot, which shortens the cut-over's pause.

#include "actors/migration/mover/round.hpp"

namespace praetor::actors {

struct consul_keys {
  storage::state state; // `applied` is an index up to which it is complete
  model::session_list sessions;
};

/// Fails if the result could differ from a snapshot in more than tombstones.
result<consul_keys> read_consul_keys(const mover_round& round);

} // namespace praetor::actors
