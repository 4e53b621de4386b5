// Writes snapshots in the background: the state is an immutable copy, so no
// other actor waits. Chunks are written one per message, so that a node can
// stop without waiting for the whole snapshot. It also writes the history files
// that snapshots refer to.

#include "actors/raft/snapshot_writer.hpp"

#include "actors/base/log_line.hpp"
#include "actors/messages/job_board.hpp"

namespace praetor::actors {
namespace {

constexpr job_kind history_files_job{
    .name = "history",
    .problem = "Failed to write the change history",
    .advice = "Check the free space and the permissions of data_dir.",
    .grace = {}};

caf::error snapshot_failure(const error& why) {
  return caf::make_error(caf::sec::runtime_error, why.text);
}

void give_up(snapshot_writer_ptr self, const error& why) {
  log::error("agent.snapshot: failed to write a snapshot: {}", why.text);
  auto promise = self->state.current->promise;
  self->state.current.reset();
  promise.deliver(snapshot_failure(why));
}

// Index of the older of the two snapshots that are kept, or 0.
result<log_index> older_one(snapshot_files& files) {
  auto names = storage::list_snapshots(*files.disk, files.directory);
  if (!names)
    return names.failure();
  return names->size() > 1 ? (*names)[1].index : log_index{};
}

void remove_unused_history(snapshot_writer_state& state) {
  auto& files = *state.files;
  if (!files.history)
    return;
  auto names = storage::list_snapshots(*files.disk, files.directory);
  if (names && state.current)
    names->push_back({state.current->index, {}});
  auto ok = names ? files.history->remove_unused(*names) : names.failure();
  if (!ok)
    log::warn("agent.history: failed to remove unused files: {}",
              ok.failure().text);
}

void note_history_failure(snapshot_writer_state& state, const error& failure) {
  process_jobs().fail(history_files_job, failure.text);
  if (!std::exchange(state.is_history_failing, true))
    log::warn("agent.history: failed to write a history file; the changes "
              "stay in memory: {}",
              failure.text);
  remove_unused_history(state);
}

bool store_history(snapshot_writer_state& state, const storage::state& newest) {
  if (!state.files->history)
    return false;
  auto is_complete = state.files->history->store_blocks(newest.journal);
  process_jobs().report(history_files_job, is_complete);
  if (!is_complete)
    note_history_failure(state, is_complete.failure());
  else if (std::exchange(state.is_history_failing, false))
    log::info("agent.history: writing history files again");
  return is_complete && !*is_complete;
}

// If history files cannot be written, the snapshot contains the history, so
// that the log can still be compacted.
storage::version_references prepare_history(snapshot_writer_state& state,
                                            const storage::state& contents) {
  if (!state.files->history)
    return {};
  auto references = state.files->history->prepare_snapshot({contents.applied},
                                                           contents.journal);
  if (references)
    return *std::move(references);
  note_history_failure(state, references.failure());
  return {};
}

void finish(snapshot_writer_ptr self) {
  auto& current = *self->state.current;
  if (auto ok = current.from.check(); !ok)
    return give_up(self, ok.failure());
  auto bytes = current.to.commit();
  if (!bytes)
    return give_up(self, bytes.failure());
  if (current.is_self_contained && self->state.files->history)
    self->state.files->history->release(current.index);
  auto older = older_one(*self->state.files);
  if (!older)
    return give_up(self, older.failure());
  log::info("agent.snapshot: wrote a snapshot: index={} bytes={}",
            current.index.value, *bytes);
  auto promise = current.promise;
  snapshot_done done{current.index, *older, *bytes};
  self->state.current.reset();
  promise.deliver(done);
  remove_unused_history(self->state);
}

void write_chunk(snapshot_writer_ptr self) {
  if (!self->state.current)
    return;
  auto& current = *self->state.current;
  auto chunk = current.from.next();
  if (chunk.empty())
    return finish(self);
  if (auto ok = current.to.append(chunk); !ok)
    give_up(self, ok.failure());
}

void continue_snapshot(snapshot_writer_ptr self) {
  write_chunk(self);
  if (self->state.current)
    self->send(self, at::flush::value);
}

// A step of the history is many chunks long. If the two took turns, heavy
// writes would starve the snapshot, and the log would outgrow the memory into
// which a restart loads it.
void catch_up_with_history(snapshot_writer_ptr self) {
  constexpr auto chunks =
      8 * storage::snapshot_sync_bytes / storage::state_chunk_bytes_max;
  for (std::size_t i = 0; i < chunks; ++i)
    write_chunk(self);
}

caf::typed_response_promise<snapshot_done> begin(snapshot_writer_ptr self,
                                                 const snapshot_request& what) {
  auto promise = self->make_response_promise<snapshot_done>();
  if (self->state.current) {
    promise.deliver(snapshot_failure(
        fail(errc::unavailable, "another snapshot is in progress")));
    return promise;
  }
  auto& files = *self->state.files;
  log_index index{what.state->applied};
  auto to = storage::snapshot_writer::create(
      *files.disk, files.directory, {index, what.in_term, what.servers});
  if (!to) {
    log::error("agent.snapshot: failed to write a snapshot: {}",
               to.failure().text);
    promise.deliver(snapshot_failure(to.failure()));
    return promise;
  }
  auto contents = *what.state;
  contents.journal.drop_unreadable();
  auto references = what.is_self_contained
                        ? std::nullopt
                        : prepare_history(self->state, contents);
  bool is_self_contained = !references;
  self->state.current.emplace(snapshot_writer_state::job{
      storage::state_encoder(std::move(contents), std::move(references)),
      *std::move(to), index, is_self_contained, promise});
  self->send(self, at::flush::value);
  return promise;
}

caf::result<snapshot_piece> read(snapshot_writer_ptr self,
                                 const snapshot_place& place) {
  auto& files = *self->state.files;
  if (files.history && files.history->is_needed_by(place.last.index))
    return snapshot_piece{};
  auto found =
      storage::read_piece(*files.disk, files.directory,
                          {place.last.index, place.last.in_term}, place.offset);
  if (!found)
    return snapshot_failure(found.failure());
  return snapshot_piece{std::move(found->bytes), found->last};
}

// A refused piece makes `install` fail later, and then the leader sends the
// whole snapshot again.
void take(snapshot_writer_ptr self, const raft::snapshot_chunk& chunk) {
  auto ok = self->state.incoming->take(chunk.last, chunk.offset, chunk.bytes);
  if (!ok)
    log::warn("agent.snapshot: failed to receive a snapshot chunk: {}",
              ok.failure().text);
}

caf::result<state_ptr> install(snapshot_writer_ptr self,
                               const raft::snapshot_mark& mark) {
  auto found = self->state.incoming->install(
      {mark.last.index, mark.last.in_term}, raft::encode(mark.members));
  remove_unused_history(self->state);
  if (!found)
    return snapshot_failure(found.failure());
  return std::make_shared<const storage::state>(*std::move(found));
}

} // namespace

static_assert(storage::state_chunk_bytes_max <=
              storage::snapshot_chunk_bytes_max);

snapshot_writer_actor::behavior_type
snapshot_writer(snapshot_writer_ptr self,
                std::shared_ptr<snapshot_files> files) {
  PRAETOR_ASSERT(files && files->disk);
  self->state.files = std::move(files);
  auto& kept = *self->state.files;
  self->state.incoming.emplace(*kept.disk, kept.directory, kept.history.get());
  return {
      [=](at::snapshot, const snapshot_request& what) {
        return begin(self, what);
      },
      [=](at::read, const snapshot_place& place) { return read(self, place); },
      [=](at::save, const raft::snapshot_chunk& chunk) { take(self, chunk); },
      [=](at::install, const raft::snapshot_mark& mark) {
        return install(self, mark);
      },
      [=](at::save, const state_ptr& newest) {
        catch_up_with_history(self);
        return store_history(self->state, *newest);
      },
      [=](at::flush) { continue_snapshot(self); },
  };
}

} // namespace praetor::actors
