#pragma once

// The actors that apply the log to the state, and those that hear of it.

#include "actors/messages/atoms.hpp"
#include "actors/messages/published_state.hpp"
#include "protocol/model/inspect.hpp"
#include "protocol/raft/entry.hpp"
#include "protocol/raft/ttl_clock.hpp"

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/replies_to.hpp>
#include <caf/typed_actor.hpp>

namespace praetor::actors {

/// Committed entries in log order. Local.
struct committed {
  std::vector<raft::entry> entries;
  bool trims_heap = false; // before the entries are applied
};

/// The outcomes of their commands, in log order. Local.
struct applied {
  std::vector<std::pair<log_index, model::outcome>> outcomes;
};

/// Single-key operations for one shard, in log order. Local.
struct shard_batch {
  struct item {
    log_index at;
    modify_index change = 0; // modify index for the changed keys
    model::kv_operation operation;
    bool session_lives = false;
    model::stamp when; // without one, the journal takes no notice
  };
  std::vector<item> items;
};

/// A shard's table after a batch, and the outcomes. Local.
struct shard_done {
  storage::kv_table table;
  std::vector<std::pair<log_index, model::outcome>> outcomes;
  model::change_set changes;
  std::vector<model::change> remembered; // for the journal
};

/// A newly published state and what changed since the last one. Local.
struct state_update {
  state_ptr state;
  std::shared_ptr<const model::change_set> changes;
  std::vector<model::released_lock> released;
  std::optional<raft::ttl_reading> reading = {}; // of the newest such entry
};

using kv_shard_actor =
    caf::typed_actor<caf::replies_to<at::apply, shard_batch>::with<shard_done>,
                     /// The state applier has applied a command that spans
                     /// shards: this is the shard's new table.
                     caf::reacts_to<at::adopt, storage::kv_table>>;

using state_listener_actor =
    caf::typed_actor<caf::reacts_to<at::publish, state_update>>;

/// A listener that needs only a part of the updates. `select` runs on the
/// applier's thread, so the listener's is not woken in vain. Local.
struct state_subscription {
  state_listener_actor listener;
  std::optional<state_update> (*select)(const state_update&) = nullptr;
};

using state_applier_actor = caf::typed_actor<
    /// Applies committed entries; answers after they are published.
    caf::replies_to<at::apply, committed>::with<applied>,
    /// Replaces the whole state by that of another server's snapshot; answers
    /// its index once it is published. Local.
    caf::replies_to<at::adopt, state_ptr>::with<log_index>,
    /// Adds a listener for every state_update.
    caf::reacts_to<at::subscribe, state_listener_actor>,
    /// The same for one that may have missed some: its first update says that
    /// everything has changed.
    caf::reacts_to<at::watch, state_listener_actor>,
    caf::reacts_to<at::unwatch, state_listener_actor>,
    caf::reacts_to<at::subscribe, state_subscription>>;

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::committed)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::applied)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::shard_batch)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::shard_done)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::state_update)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::state_subscription)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::storage::kv_table)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::state_ptr)
