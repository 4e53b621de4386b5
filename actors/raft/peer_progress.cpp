// Publishes whether this server keeps up with the log, and ends the waits that
// depend on it when it does not.

#include "actors/raft/peer.hpp"

#include "actors/base/log_line.hpp"

namespace praetor::actors {
namespace {

// Blocking queries on a server that stays behind return this often.
constexpr span lag_notice_interval = std::chrono::seconds(10);

// All servers apply the same commands, so a backlog is no reason to leave one.
void notify_of_lag(raft_peer_state& state, instant now) {
  auto& shared = *state.readers;
  const bool is_stuck = !shared.raft.is_current(now) &&
                        !shared.raft.is_backlogged() &&
                        (shared.is_lagging_follower() ||
                         shared.raft.complete_at() < now - replica_grace);
  if (!is_stuck) {
    state.lag_notice_due = {};
  } else if (now >= state.lag_notice_due) {
    state.lag_notice_due = now + lag_notice_interval;
    shared.raft.notify_of_lag();
  }
}

} // namespace

// An election after a crash is over a little sooner.
span current_lag_max(const raft::core& core) {
  return core.chosen().election_timeout * 5 / 2;
}

void note_append(raft_peer_state& state, const raft::append_entries& append,
                 instant now) {
  if (append.in_term < state.core->current_term())
    return;
  state.readers->raft.set_last_contact(now);
  note_standstill(state, now);
  state.recency.on_append(append, now);
  publish_freshness(state);
}

void publish_freshness(raft_peer_state& state) {
  const auto& core = *state.core;
  if (core.is_leader() && core.has_committed_in_term())
    state.recency.on_commit(core.commit_index(), core.quorum_contact());
  const auto applied = state.readers->state.newest().shared()->applied;
  auto& published = state.readers->raft;
  auto complete_at = state.recency.complete_at({applied});
  // Contact with a leader does not make the state of a previous run any newer.
  if (!complete_at && published.recovered_index() > 0 &&
      published.had_leader() && !published.has_caught_up())
    complete_at = before_restart;
  published.set_complete_at(complete_at, current_lag_max(core));
}

void watch_progress(raft_peer_ptr self) {
  auto& state = self->state;
  const auto& core = *state.core;
  const auto now = state.time->now();
  publish_freshness(state);
  check_disk_stall(self);
  auto& shared = *state.readers;
  constexpr span slow_save_time = std::chrono::milliseconds(75);
  const auto commit_delay =
      state.saving && core.commit_index() > core.saved_index()
          ? now - state.save_began
          : span{};
  const bool waits_for_disk = commit_delay >= current_lag_max(core) / 2;
  shared.disk.set_delays_commits(commit_delay >= slow_save_time);
  shared.disk.set_slow(!shared.raft.is_current(now) && state.saving &&
                       (waits_for_disk || shared.disk.is_slow()));
  notify_of_lag(state, now);
  expire_stuck_writes(self);
}

void check_disk_stall(raft_peer_ptr self) {
  auto& state = self->state;
  if (!state.saving || state.refused_save ||
      state.time->now() - state.save_began < raft::disk_stall_max)
    return;
  if (!std::exchange(state.is_disk_stalled, true)) {
    log::warn("agent.raft: a write to the Raft log is stalled; check the disk "
              "of the data directory");
    state.readers->disk.set_stalled(true);
    state.lag_notice_due = {};
  }
  if (!state.core->is_leader())
    fail_proposers(self, "leadership lost while committing log");
}

} // namespace praetor::actors
