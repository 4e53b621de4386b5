#pragma once

// Saves the state that a whole restore replaces. No failure here stops the
// restore. Every call blocks.

#include "actors/backup/snapshot_archiver.hpp"

namespace praetor::actors {

class restore_undo {
public:
  /// Saves the newest state, before the first part of the restore is proposed.
  /// The restore itself still needs `restore_bytes` of the disk.
  restore_undo(snapshot_archiver_parts parts, std::string restore_id,
               std::uint64_t restore_bytes);
  ~restore_undo();
  restore_undo(const restore_undo&) = delete;
  restore_undo& operator=(const restore_undo&) = delete;

  /// Call this once the restore is applied on this server, or may still be. If
  /// other writes were applied among its parts, saves the state again.
  void complete(std::uint64_t part_count);
  /// Removes the file, because the restore has changed nothing.
  void discard();

  /// Tells the client where the file is, or why there is none.
  http::header header() const;
  /// Names the file at the end of an error message. Empty if there is none.
  std::string advice() const;

private:
  result<wall_ns> save(const storage::state& contents) const;

  snapshot_archiver_parts parts_;
  std::string restore_id_;
  std::uint64_t restore_bytes_;
  modify_index saved_index_ = 0;
  std::optional<wall_ns> saved_at_;
  std::string failure_; // why there is no file, or why it lacks writes
};

} // namespace praetor::actors
