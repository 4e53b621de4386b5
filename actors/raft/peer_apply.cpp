// Passes committed entries to the state applier. It runs on another thread, and
// falls behind by seconds when a command is large.

#include "actors/base/log_line.hpp"
#include "actors/raft/peer.hpp"
#include "actors/runtime/caf/ask.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

// After a restart, the state cannot reuse the memory of the commands, which
// another thread has loaded.
constexpr std::size_t batches_per_trim = 128;

void apply_next(raft_peer_ptr self) {
  auto& state = self->state;
  committed batch{state.to_apply.take()};
  if (batch.entries.empty())
    return;
  batch.trims_heap = state.to_apply.batch_count() % batches_per_trim == 0;
  for (const auto& entry : batch.entries)
    state.bytes_since += entry.bytes().size() + raft::entry_overhead;
  auto reached = batch.entries.back().in_term;
  bool changes_members = std::ranges::any_of(batch.entries, [](auto& entry) {
    return entry.kind == raft::entry_kind::configuration;
  });
  request(self, state.keeper, at::apply::value, std::move(batch))
      .then(
          [=, began = state.time->now()](const applied& done) {
            auto now = self->state.time->now();
            self->state.measured->time("raft.fsm.apply", now - began, now);
            self->state.to_apply.finish();
            watch_backlog(self);
            on_applied(self, done, reached, changes_members);
            apply_next(self);
          },
          [=](caf::error& why) { stop_on(self, "the state store", why); });
}

} // namespace

void apply(raft_peer_ptr self, std::vector<raft::entry> entries) {
  self->state.to_apply.push(std::move(entries), self->state.time->now());
  watch_backlog(self);
  apply_next(self);
  record_commit(self);
}

void record_commit(raft_peer_ptr self) {
  auto& state = self->state;
  // Unlike the commit index, this one never exceeds the log on disk.
  auto committed = state.core->applied_index();
  auto now = state.time->now();
  if (committed <= state.recorded_commit || now < state.commit_record_due)
    return;
  state.recorded_commit = committed;
  state.commit_record_due = now + commit_record_interval;
  self->send(state.writer, at::update::value, committed,
             state.core->entries().term_at(committed).value_or(term{}));
}

void watch_backlog(raft_peer_ptr self) {
  auto& state = self->state;
  auto& status = state.readers->raft;
  state.core->set_throttled(state.to_apply.bytes() >=
                            2 * apply_backlog_bytes_max);
  bool was_backlogged = status.is_backlogged();
  status.set_apply_lag(state.to_apply.lag(state.time->now()));
  if (status.is_backlogged() == was_backlogged)
    return;
  if (was_backlogged)
    log::info("agent.raft: the state has caught up with the Raft log");
  else
    log::info(
        "agent.raft: the state is behind the Raft log: unapplied_bytes={}",
        state.to_apply.bytes());
}

} // namespace praetor::actors
