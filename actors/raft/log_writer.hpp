#pragma once

#include "actors/messages/interfaces.hpp"
#include "actors/runtime/loop.hpp"
#include "storage/disk/hard_state.hpp"
#include "storage/disk/wal.hpp"

namespace praetor::actors {

/// Files of one server's Raft log, and of its term and vote.
struct log_files {
  std::unique_ptr<storage::disk> disk;
  std::string directory;
  std::optional<storage::wal> log;
  std::optional<storage::hard_state_files> state;
};

struct log_writer_state {
  log_writer_state() = default;
  static inline const char* name = "log_writer";
  std::shared_ptr<log_files> files;
  bool is_full = false;
  /// Reads that wait for a file descriptor.
  std::vector<std::pair<log_index, caf::typed_response_promise<stored_entries>>>
      postponed_reads;
};

using log_writer_ptr = io::pinned_ptr<log_writer_actor, log_writer_state>;

/// Whether a save failed because the disk is full. Then none of its entries
/// were written, everything saved before is intact, and the same request may be
/// sent again. After any other error the writer has stopped.
bool is_disk_full(const caf::error& why);

/// Saves to disk with one sync per request. Blocks, so it is spawned detached.
log_writer_actor::behavior_type log_writer(log_writer_ptr self,
                                           std::shared_ptr<log_files> files);

/// Saves nothing: -dev keeps no data beyond its process.
log_writer_actor::behavior_type no_log_writer(log_writer_ptr self);

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(std::shared_ptr<praetor::actors::log_files>)
