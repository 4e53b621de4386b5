#pragma once

// A server's change history on disk. Blocks of changes move here from memory,
// and local snapshots refer to them instead of containing them. A file is
// removed when no state in memory and no snapshot needs it.

#include "storage/disk/history/version_packs.hpp"
#include "storage/disk/snapshot_file.hpp"
#include "storage/state/history/journal_codec.hpp"

namespace praetor::storage {

/// The number of full blocks that are worth a sync.
inline constexpr std::uint64_t history_batch_blocks = 2;

class history_store : public history_source {
public:
  history_store(disk& on, std::string directory, damage_reporter report)
      : files_(on, std::move(directory), std::move(report)) {}
  history_store(const history_store&) = delete;
  history_store& operator=(const history_store&) = delete;

  /// Moves a few MiB of blocks to disk. True if none remains. After an error,
  /// the blocks stay in memory.
  result<bool> store_blocks(const journal& history);
  /// Stores everything that the snapshot at an index can refer to. Nothing if
  /// the history is so small that the snapshot should contain it.
  result<version_references> prepare_snapshot(log_index index,
                                              const journal& history);

  result<block_ptr> load_block(std::string_view reference) override;
  result<std::vector<model::change>>
  load_versions(std::string_view reference) override;
  /// Assigns the extents that were loaded since the last call to a snapshot.
  void finish_loading(log_index index);

  /// Whether a snapshot that was prepared or loaded needs these files.
  bool is_needed_by(log_index index) const { return pinned_.contains(index); }
  /// Notes that the snapshot at an index now contains its history.
  void release(log_index index);
  /// Removes the files that neither a state nor these snapshots need.
  status remove_unused(const std::vector<snapshot_name>& snapshots);

private:
  status append_blocks(const journal& history,
                       const std::vector<const change_block*>& blocks);

  extent_files files_;
  extent_writer blocks_{files_};
  version_packs versions_{files_};
  std::vector<stored_ptr> loaded_;
  std::map<log_index, std::vector<stored_ptr>> pinned_; // by snapshots
};

} // namespace praetor::storage
