// Snapshots around the Raft peer: when to write one, what leaves
// the log afterwards, and how one travels from the leader's disk to a
// follower's.

#include "actors/base/log_line.hpp"
#include "actors/messages/job_board.hpp"
#include "actors/raft/peer.hpp"
#include "actors/runtime/caf/ask.hpp"

namespace praetor::actors {
namespace {

constexpr job_kind snapshot_install_job{
    .name = "snapshot-install",
    .problem = "Failed to install the leader's Raft snapshot",
    .advice = "Check the free space and the permissions of data_dir.",
    .grace = std::chrono::seconds(5),
    .expiry = std::chrono::minutes(2),
    .must_recur = true};

// A server that keeps nothing, so that no snapshot is ever due, and that leads
// nobody.
bool is_alone(const raft_peer_state& state) {
  bool keeps = state.snapshots ? state.rules.entries < UINT64_MAX
                               : state.carrier != nullptr;
  auto& members = state.core->members();
  return !keeps && state.core->is_leader() && members.nonvoters.empty() &&
         members.voters.size() == 1;
}

void time_since(const raft_peer_state& state, const char* metric,
                instant began) {
  auto now = state.time->now();
  state.measured->time(metric, now - began, now);
}

// Its memory needs no entry that has been applied.
void forget_applied(raft_peer_ptr self, const applied& done) {
  auto& state = self->state;
  if (done.outcomes.empty() || !is_alone(state))
    return;
  auto upto = done.outcomes.back().first;
  if (upto.value < state.forgotten.value + forget_step &&
      state.bytes_since < forget_bytes)
    return;
  state.bytes_since = 0;
  state.forgotten = upto;
  state.core->compact(upto);
}

std::uint64_t trailing_bytes_of(const raft_peer_state& state) {
  return std::max(state.rules.trailing_bytes, state.snapshot_bytes);
}

bool snapshot_is_due(const raft_peer_state& state) {
  if (!state.snapshots || state.snapshot_under_way || state.refused_save)
    return false;
  if (state.snapshot_unreadable)
    return state.time->now() >= state.snapshot_due;
  // A restore is about to replace the state, or to be aborted.
  if (state.restore.part_count > 0 &&
      state.time->now() < state.restore.stalled_at + restore_stall_max)
    return false;
  // Who is being sent the newest snapshot but one would lose it to the next.
  // But a transfer that is slower than the writes must not fill the disk.
  if (state.core->oldest_snapshot_in_use() < state.snapshot_index &&
      state.bytes_since <
          raft::catch_up_bytes_factor * trailing_bytes_of(state))
    return false;
  auto applied = state.core->applied_index();
  // A restart holds the snapshot and the log after it in memory.
  auto log_bytes_max = state.snapshot_bytes;
  if (auto quota = state.readers->quota.own; quota > 0)
    log_bytes_max = std::clamp(quota / 2, log_bytes_max / 2, log_bytes_max);
  if (state.snapshots_owed > 0 ||
      state.bytes_since >= std::max(state.rules.log_bytes_max, log_bytes_max))
    return true;
  auto entries = applied.value - state.snapshot_index.value;
  // A failed attempt has reset `bytes_since`.
  bool is_worthwhile = state.bytes_since >= log_bytes_max ||
                       entries >= state.rules.postponed_entries_max ||
                       state.readers->disk.is_snapshot_failing();
  return entries >= state.rules.entries && is_worthwhile &&
         state.time->now() >= state.snapshot_due;
}

// The snapshot is durable: what it stands for may leave the log. Some of it
// stays for followers, and all that the older snapshot would need if this one
// decayed.
void on_snapshot(raft_peer_ptr self, const snapshot_done& done) {
  auto& state = self->state;
  state.snapshot_under_way = false;
  state.readers->disk.set_snapshot_failing(false);
  bool again = std::exchange(state.snapshot_unreadable, false);
  if (done.index < state.snapshot_index ||
      (done.index == state.snapshot_index && !again))
    return; // one from the leader was faster
  state.snapshot_index = done.index;
  state.snapshot_bytes = done.bytes;
  if (done.index > state.core->entries().base_index())
    state.core->compact(done.index, trailing_bytes_of(state));
  auto upto = state.core->entries().base_index();
  // A damaged log is of no use to the older snapshot, and would prevent a
  // start.
  auto needed_after = std::max(done.older, state.core->unreadable_index());
  state.drop_upto = done.older.value > 0 ? std::min(upto, needed_after) : upto;
  state.snapshot_unreadable = state.core->unreadable_index() > upto;
  perform(self);
}

// Another snapshot is due at once, unless a newer one exists already.
void replace_snapshot(raft_peer_ptr self, log_index unusable) {
  auto& state = self->state;
  if (unusable == state.snapshot_index &&
      !std::exchange(state.snapshot_unreadable, true))
    state.snapshot_due = state.time->now();
  snapshot_if_due(self);
}

// A follower cannot use a snapshot that refers to this server's history files.
// The core repeats its request until a self-contained snapshot exists.
void on_local_snapshot(raft_peer_ptr self,
                       const raft::install_snapshot& message) {
  auto& state = self->state;
  if (message.mark.last.index == state.snapshot_index)
    return replace_snapshot(self, state.snapshot_index);
  state.core->snapshot_lost(message.to);
  perform(self);
}

// Only one request is outstanding, because each holds a journal in memory.
void store_history_if_due(raft_peer_ptr self, bool has_more = false) {
  auto& state = self->state;
  if (!state.snapshots || state.is_storing_history)
    return;
  auto newest = state.readers->state.newest();
  auto& bounds = newest->journal.bounds();
  auto weight = newest->journal.recent().compressed_weight();
  auto batch = weight / (storage::history_batch_blocks * bounds.block_weight);
  if (!bounds.has_disk ||
      (std::exchange(state.history_batch, batch) == batch && !has_more))
    return;
  state.is_storing_history = true;
  // The whole state would retain all records that are overwritten meanwhile.
  auto history = std::make_shared<storage::state>();
  history->journal = newest->journal;
  request(self, state.snapshots, at::save::value, state_ptr(std::move(history)))
      .then(
          [self](bool is_more_waiting) {
            self->state.is_storing_history = false;
            store_history_if_due(self, is_more_waiting);
          },
          [self](caf::error&) { self->state.is_storing_history = false; });
}

void load(raft_peer_ptr self, const raft::snapshot_mark& mark,
          const state_ptr& found) {
  auto& state = self->state;
  state.snapshot_index = mark.last.index;
  state.bytes_since = 0;
  state.to_apply.clear(); // the snapshot has it all
  fail_proposers(self, "leadership lost while committing log");
  // The log on disk goes first: what the core says next belongs behind the
  // snapshot.
  save_request anew;
  anew.begin_after = mark.last.index;
  save_soon(self, std::move(anew));
  request(self, state.keeper, at::adopt::value, found)
      .then(
          [=](log_index) {
            self->state.core->snapshot_installed();
            perform(self);
          },
          [=](caf::error& why) { stop_on(self, "the state store", why); });
}

} // namespace

void after_apply(raft_peer_ptr self, const applied& done) {
  forget_applied(self, done);
  store_history_if_due(self);
  snapshot_if_due(self);
}

void watch_restore(raft_peer_ptr self) {
  auto& state = self->state;
  auto newest = state.readers->state.newest();
  const auto& restore = newest->restoring;
  auto& seen = state.restore;
  auto now = state.time->now();
  if (restore.part_count() == 0) {
    // The older snapshot retains the log after it, so it takes two snapshots to
    // free the disk for another attempt.
    if (seen.bytes >= state.rules.log_bytes_max)
      state.snapshots_owed = newest->restored == seen.previous_restore ? 2 : 1;
    seen = {};
    return;
  }
  // The next part may be waiting in this server's own backlog.
  if (state.readers->raft.is_backlogged() || seen.id != restore.id ||
      seen.part_count != restore.part_count())
    seen = {restore.id, restore.part_count(), now + restore_stall_max,
            restore.bytes, newest->restored};
  if (!state.leads || now < seen.stalled_at ||
      seen.aborted_in == state.core->current_term())
    return;
  if (!append_own(state, model::restore_abort{restore.id}))
    return;
  log::warn("agent.snapshot: aborting an incomplete restore; the state is "
            "unchanged: received_bytes={}",
            restore.bytes);
  seen.aborted_in = state.core->current_term();
  flush_soon(self);
}

void snapshot_if_due(raft_peer_ptr self) {
  auto& state = self->state;
  if (!snapshot_is_due(state))
    return;
  auto newest = state.readers->state.newest().shared();
  if ((newest->restoring.part_count() > 0) != (state.restore.part_count > 0))
    return; // until `watch_restore` has seen the restore begin or end
  if (newest->restoring.checkpoint)
    newest = state_ptr(newest->restoring.checkpoint);
  log_index at{newest->applied};
  auto in_term = state.core->entries().term_at(at);
  bool is_news = at > state.snapshot_index ||
                 (at == state.snapshot_index && state.snapshot_unreadable);
  if (!in_term || !is_news || at > state.core->applied_index())
    return;
  state.snapshot_under_way = true;
  state.snapshots_owed = std::max(state.snapshots_owed - 1, 0);
  state.snapshot_due = state.time->now() + state.rules.interval;
  state.bytes_since = 0;
  auto members = raft::encode(state.core->mark_at(at).members);
  const bool is_self_contained = state.snapshot_unreadable; // for a follower
  request(self, state.snapshots, at::snapshot::value,
          snapshot_request{std::move(newest), *in_term, std::move(members),
                           is_self_contained})
      .then(
          [self, began = state.time->now()](const snapshot_done& done) {
            time_since(self->state, "raft.snapshot.takeSnapshot", began);
            metrics_of(self->state).time_since("raft.snapshot.persist", began);
            on_snapshot(self, done);
          },
          // The log has everything still; the next try comes in its time.
          [self](caf::error& why) {
            self->state.snapshot_under_way = false;
            self->state.readers->disk.set_snapshot_failing(true);
            log::warn("agent.raft: failed to write a snapshot: {}",
                      self->system().render(why));
          });
}

void load_entries(raft_peer_ptr self, const raft::entry_load& load) {
  request(self, self->state.writer, at::read::value, load.first)
      .then(
          [=](const stored_entries& stored) {
            self->state.core->loaded(load, stored.entries);
            // A compaction may have removed the entries in the meantime.
            if (stored.entries.empty() &&
                load.first > self->state.core->entries().base_index()) {
              self->state.readers->disk.count_read_failure();
              replace_snapshot(self, self->state.snapshot_index);
            }
            perform(self);
          },
          [=](caf::error& why) { stop_on(self, "the log writer", why); });
}

void send_piece(raft_peer_ptr self, const raft::install_snapshot& message) {
  auto& state = self->state;
  if (!state.snapshots) {
    state.core->snapshot_lost(message.to);
    return;
  }
  // We were alone until now and have forgotten entries without a snapshot.
  if (message.mark.last.index > state.snapshot_index) {
    state.core->snapshot_lost(message.to);
    state.snapshot_unreadable = true;
    snapshot_if_due(self);
    return;
  }
  // The core's retries would pile up behind a slow disk.
  const std::pair<node_id, std::uint64_t> part{message.to, message.offset};
  if (!state.snapshot_reads.insert(part).second)
    return;
  request(self, state.snapshots, at::read::value,
          snapshot_place{message.mark.last, message.offset})
      .then(
          [=](const snapshot_piece& piece) {
            self->state.snapshot_reads.erase(part);
            if (piece.bytes.empty())
              return on_local_snapshot(self, message);
            auto whole = message;
            whole.bytes = piece.bytes;
            whole.last_chunk = piece.last;
            deliver(self, std::move(whole));
          },
          [=](caf::error& why) {
            self->state.snapshot_reads.erase(part);
            log::error(
                "agent.raft: failed to read the snapshot to send to {}: {}",
                message.to, self->system().render(why));
            self->state.core->snapshot_lost(message.to);
            replace_snapshot(self, message.mark.last.index);
            perform(self);
          });
}

void take_snapshot(raft_peer_ptr self, raft::output& out) {
  auto& state = self->state;
  if (out.chunks.empty() && !out.install)
    return;
  if (!state.snapshots) { // the leader asks again for ever, and says so
    if (out.install)
      state.core->snapshot_refused();
    return;
  }
  for (auto& chunk : out.chunks)
    self->send(state.snapshots, at::save::value, std::move(chunk));
  if (!out.install)
    return;
  auto mark = out.install->mark;
  request(self, state.snapshots, at::install::value, mark)
      .then(
          [=, began = state.time->now()](const state_ptr& found) {
            time_since(self->state, "raft.rpc.installSnapshot", began);
            if (self->state.telemetry)
              self->state.telemetry->on_restore(self->state.time->now() -
                                                began);
            log::info("agent.raft: installed the leader's snapshot: index={}",
                      mark.last.index.value);
            self->state.readers->jobs.succeed(snapshot_install_job);
            load(self, mark, found);
          },
          [=](caf::error& why) {
            log::error(
                "agent.raft: failed to install the leader's snapshot: {}",
                self->system().render(why));
            self->state.readers->jobs.fail(snapshot_install_job,
                                           self->system().render(why));
            self->state.core->snapshot_refused();
            perform(self);
          });
}

} // namespace praetor::actors
