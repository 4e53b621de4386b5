#pragma once

#include "actors/messages/interfaces.hpp"
#include "actors/metrics/recorder.hpp"
#include "actors/runtime/disposer.hpp"

#include <deque>

namespace praetor::actors {

/// Joins the shards' tables into one state per batch and publishes it.
struct state_applier_state {
  state_applier_state() = default;
  static inline const char* name = "state_applier";

  struct job {
    std::vector<raft::entry> entries;
    std::size_t next = 0; // the first entry not applied yet
    caf::typed_response_promise<applied> promise;
    /// A snapshot's state that replaces ours; then there are no entries.
    state_ptr anew;
    caf::typed_response_promise<log_index> adopted;
    applied done;
    model::change_set changes;
    std::vector<model::change> remembered; // by shards, for the journal
    std::optional<raft::ttl_reading> reading;
  };

  storage::state state;
  std::vector<kv_shard_actor> shards;
  std::shared_ptr<published_state> readers;
  std::vector<state_subscription> listeners;
  std::shared_ptr<io::disposer> disposer = std::make_shared<io::disposer>();
  metrics_recorder metrics;

  std::deque<job> jobs;
  std::vector<shard_batch> batches; // operations gathered for each shard
  std::size_t shards_busy = 0;
  model::author_ptr last_author; // most writes have that of the one before
};

using state_applier_ptr =
    io::pinned_ptr<state_applier_actor, state_applier_state>;

state_applier_actor::behavior_type
state_applier(state_applier_ptr self, std::vector<kv_shard_actor> shards,
              std::shared_ptr<published_state> readers);

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(std::vector<praetor::actors::kv_shard_actor>)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(std::shared_ptr<praetor::actors::published_state>)
