// How a Raft peer begins a generation, and makes it known.

#include "actors/raft/peer.hpp"

namespace praetor::actors {
namespace {

bool may_store_identity(const raft_peer_state& state) {
  return state.time_of_day &&
         state.readers->gossip.allows(model::feature_id::release_0_7);
}

} // namespace

// No server that cannot read the command takes part in a later generation than
// zero, so only that one waits for the feature gate.
bool note_generation(raft_peer_state& state) {
  auto& core = *state.core;
  if (!core.is_leader() || state.generation_noted == core.current_term() ||
      !state.time_of_day ||
      (core.generation() == 0 && !may_store_identity(state)))
    return false;
  core.end_rollback();
  const auto identity = state.readers->state.newest().shared()->identity;
  const bool is_missing =
      !identity || identity->id.generation != core.generation();
  if (is_missing &&
      !append_own(state,
                  model::generation_begin{
                      state.chance.next() | 1U, core.generation(),
                      core.parent_generation(), state.time_of_day()},
                  state.wall ? state.wall() : 0))
    return false;
  state.generation_noted = core.current_term();
  return is_missing;
}

std::uint64_t draw_generation(raft_peer_state& state) {
  return may_store_identity(state) ? state.chance.next() | 1U : 0;
}

void publish_generation(raft_peer_state& state) {
  if (state.core->last_index().value > 0 && !state.readers->raft.generation())
    state.readers->raft.set_generation(state.core->generation());
}

} // namespace praetor::actors
