// The timer of a Raft peer: when it tells the core the time, and what else it
// looks after then.

#include "actors/raft/peer.hpp"

namespace praetor::actors {
namespace {

// There is one timer at a time, even if a cancelled tick was on its way.
void tick_after(raft_peer_ptr self, span wait) {
  auto& state = self->state;
  state.time->cancel(state.tick_timer);
  state.tick_due = state.time->now() + wait;
  state.tick_timer = state.time->remind(self, wait, at::tick::value);
}

span time_to_tick(const raft::core& core, instant now) {
  if (core.is_leader() && core.followers().empty())
    return raft_tick_alone;
  // Early enough to be late if the machine stands still until the election.
  auto idle = core.idle_until().value_or(now) - now;
  return std::max(raft_tick, idle - raft_tick_late - span{1});
}

// After a standstill, what has come meanwhile is read first. A leader on the
// same machine has stood still too, and gets the time to speak again.
span time_after_standstill(const raft::core& core) {
  return 2 * core.chosen().heartbeat;
}

bool is_tick_late(const raft_peer_state& state, instant now, span tolerance) {
  return state.tick_due != instant{} && now > state.tick_due + tolerance;
}

} // namespace

void note_standstill(raft_peer_state& state, instant now) {
  if (is_tick_late(state, now, current_lag_max(*state.core)))
    state.recency.on_standstill(state.tick_due,
                                now + time_after_standstill(*state.core));
}

void tick_soon(raft_peer_ptr self) {
  if (self->state.tick_due > self->state.time->now() + raft_tick)
    tick_after(self, raft_tick);
}

void tick(raft_peer_ptr self) {
  auto& state = self->state;
  auto now = state.time->now();
  note_standstill(state, now);
  state.tick_was_put_off =
      !state.tick_was_put_off && is_tick_late(state, now, raft_tick_late);
  state.tick_due = {};
  if (state.tick_was_put_off)
    return tick_after(self, state.core->is_leader()
                                ? span{}
                                : time_after_standstill(*state.core));
  state.core->set_halted(state.readers->raft.is_superseded());
  state.core->tick(now);
  note_generation(state);
  note_roster(self);
  perform(self);
  expire_undecided(self);
  save_again(self);
  record_commit(self);
  watch_backlog(self);
  watch_progress(self);
  watch_restore(self);
  snapshot_if_due(self);
  observe_health(self);
  watch_disk(self);
  watch_quota(self);
  warn_without_leader(self);
  tick_after(self, time_to_tick(*state.core, state.time->now()));
}

} // namespace praetor::actors
