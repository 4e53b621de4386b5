#pragma once

#include "actors/messages/interfaces.hpp"
#include "actors/metrics/recorder.hpp"
#include "actors/runtime/loop.hpp"

namespace praetor::actors {

/// Holds one part of the key space and applies operations to it.
struct kv_shard_state {
  kv_shard_state() = default;
  static inline const char* name = "kv_shard";
  storage::kv_table table; // decides
  metrics_recorder metrics;
};

using kv_shard_ptr = io::pinned_ptr<kv_shard_actor, kv_shard_state>;

kv_shard_actor::behavior_type kv_shard(kv_shard_ptr self);

} // namespace praetor::actors
