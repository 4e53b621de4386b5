#include "actors/raft/log_writer.hpp"

#include "actors/base/log_line.hpp"
#include "actors/messages/common_jobs.hpp"
#include "storage/disk/commit_file.hpp"

namespace praetor::actors {
namespace {

saved end_of(const save_request& what) {
  if (what.entries.empty())
    return {};
  return {what.entries.back().index, what.entries.back().in_term};
}

status append(storage::wal& log, const std::vector<raft::entry>& entries) {
  auto first = entries.front().index;
  if (first <= log.last_index())
    if (auto ok = log.truncate_suffix(first); !ok)
      return ok;
  if (auto ok = log.append(entries); !ok)
    return ok;
  return log.sync();
}

// After a reset behind a snapshot the log may end before `upto`.
status drop(storage::wal& log, log_index upto) {
  upto = std::min(upto, log.last_index());
  return upto.value > 0 ? log.truncate_prefix(upto) : status();
}

// Idempotent, so that the Raft peer may repeat a request after a full disk.
status save(log_files& files, const save_request& what) {
  auto& log = *files.log;
  if (what.state)
    if (auto ok = files.state->save(*what.state); !ok)
      return ok;
  if (what.begin_after)
    return log.reset(what.begin_after->next());
  if (!what.entries.empty()) {
    auto ok = append(log, what.entries);
    // Dropping old entries, which is due anyway, may free enough room.
    if (!ok && ok.failure().code == errc::disk_full) {
      if (auto dropped = drop(log, what.drop_upto); !dropped)
        return dropped;
      ok = append(log, what.entries);
    }
    if (!ok)
      return ok;
  }
  return drop(log, what.drop_upto);
}

// An empty reply would declare the log damaged, so a read that only lacks a
// file descriptor is repeated with the next check of the free space.
void read_entries(log_writer_state& state, log_index first,
                  caf::typed_response_promise<stored_entries> reply) {
  // Half of what may be queued for the connection to a follower.
  constexpr std::size_t read_bytes_max = 4u << 20;
  constexpr std::size_t postponed_reads_max = 1024; // far above all followers
  auto entries = state.files->log->read(first, read_bytes_max);
  if (entries) {
    reply.deliver(stored_entries{*std::move(entries)});
  } else if (entries.failure().code == errc::disk_full &&
             state.postponed_reads.size() < postponed_reads_max) {
    state.postponed_reads.emplace_back(first, std::move(reply));
  } else {
    log::error("agent.log: failed to read the Raft log for a follower; a "
               "snapshot will replace these entries: {}",
               entries.failure().text);
    reply.deliver(stored_entries{});
  }
}

caf::error to_caf(const error& why) {
  return caf::make_error(caf::sec::runtime_error, why.text,
                         static_cast<std::uint8_t>(why.code));
}

} // namespace

bool is_disk_full(const caf::error& why) {
  auto& context = why.context();
  return context.match_elements<std::string, std::uint8_t>() &&
         context.get_as<std::uint8_t>(1) ==
             static_cast<std::uint8_t>(errc::disk_full);
}

log_writer_actor::behavior_type log_writer(log_writer_ptr self,
                                           std::shared_ptr<log_files> files) {
  self->state.files = std::move(files);
  return {
      [=](at::save, const save_request& what) -> caf::result<saved> {
        auto ok = save(*self->state.files, what);
        const bool was_full = std::exchange(self->state.is_full, !ok);
        if (ok)
          return end_of(what);
        // Everything saved before is intact, so the writer goes on. The Raft
        // peer decides when to retry.
        if (ok.failure().code == errc::disk_full) {
          if (!was_full)
            log::warn("agent.log: failed to save to the Raft log, retrying: {}",
                      ok.failure().text);
          return to_caf(ok.failure());
        }
        log::critical("agent.log: failed to write the Raft log: {}",
                      ok.failure().text);
        self->quit();
        return to_caf(ok.failure());
      },
      [=](at::update, log_index committed, term in_term) {
        auto& stored = *self->state.files;
        process_jobs().report(data_dir_job,
                              storage::save_commit_index(*stored.disk,
                                                         stored.directory,
                                                         {committed, in_term}),
                              "commit-index");
      },
      [=](at::read, log_index first) {
        auto reply = self->make_response_promise<stored_entries>();
        read_entries(self->state, first, reply);
        return reply;
      },
      [=](at::read) {
        for (auto& [first, reply] :
             std::exchange(self->state.postponed_reads, {}))
          read_entries(self->state, first, reply);
        auto& files = *self->state.files;
        auto room = files.disk->space(files.directory);
        process_jobs().report(data_dir_job, room, "raft");
        return room ? *room : storage::disk_space{};
      },
  };
}

log_writer_actor::behavior_type no_log_writer(log_writer_ptr) {
  return {
      [](at::save, const save_request& what) { return end_of(what); },
      [](at::update, log_index, term) {},
      [](at::read, log_index) { return stored_entries{}; },
      [](at::read) { return storage::disk_space{}; },
  };
}

} // namespace praetor::actors
