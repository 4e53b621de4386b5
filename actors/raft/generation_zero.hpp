#pragma once

// All that the upgrade from 0.6.0 needs to tell clusters apart. Its nodes know
// no cluster IDs, and an upgraded cluster has none until its feature gate
// opens.

#include "actors/messages/cluster_view.hpp"
#include "actors/messages/raft_status.hpp"
#include "protocol/base/bytes.hpp"
#include "protocol/raft/generation.hpp"
#include "storage/state/store.hpp"

namespace praetor::actors::generation_zero {

/// Decides from the members that a server names, if `raft::relation_of` cannot.
raft::log_relation relation_by_members(const cluster_view& theirs,
                                       const leadership& own);

/// The part of a status reply from which an agent of 0.6.0 infers its cluster.
/// Such an agent also saves it with its answers.
struct history {
  modify_index applied = 0;
  bool is_restored = false;
  bool is_confirmed = false;

  model::cluster_identity identity() const;
};

void write_history(byte_writer& output, const storage::state& state,
                   bool is_confirmed);
std::optional<history> read_history(byte_reader& input);

} // namespace praetor::actors::generation_zero
