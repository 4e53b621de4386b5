#pragma once

// The states that whole restores have replaced, in a directory of their own.
// The files have the names and the format of backups. Any thread can use this.

#include "storage/disk/backups.hpp"

#include <mutex>

namespace praetor::storage {

/// Each file is as large as a backup, and shares its disk with the Raft log.
inline constexpr std::size_t newest_undo_files = 3;
/// The first file of this period stays too, because further attempts to restore
/// must not displace the state from before the mistake.
inline constexpr span undo_series_time = std::chrono::hours(24);

class undo_files {
public:
  undo_files(std::shared_ptr<disk> on, std::string data_dir);

  const std::string& path() const { return path_; }

  /// Returns the time in the name of the new file, which is the latest even if
  /// the clock went back. `key` is the fingerprint of its encryption key. Fails
  /// before less than `spare_bytes` of the disk would be free.
  result<wall_ns> write(wall_ns now, const std::string& key,
                        std::uint64_t spare_bytes, const chunk_source& next,
                        const std::function<status(const file&)>& verify);
  status remove(wall_ns created_at);
  /// Removes the files that the two limits above do not retain.
  status expire();

  result<std::vector<stored_file>> list();
  result<std::string> read(const std::string& name, std::uint64_t offset,
                           std::size_t size);

private:
  result<std::vector<backup_entry>> find_entries();
  status remove_entry(const backup_entry& entry);

  std::mutex mutex_; // a disk in memory has no lock of its own
  std::shared_ptr<disk> disk_;
  std::string data_dir_;
  std::string path_;
};

} // namespace praetor::storage
