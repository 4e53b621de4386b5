#pragma once

// Append-only files of extents (FORMATS.md). An extent is a range of bytes; its
// reference has its position and checksum. A file stays open while any of its
// extents is in use, and is removed afterwards. Any thread may read extents,
// but only one may use these classes.

#include "storage/disk/disk.hpp"
#include "storage/state/history/change_block.hpp"

#include <functional>
#include <map>

namespace praetor::storage {

/// Is called once for each file that is missing, corrupt or unreadable, on the
/// thread that found out.
using damage_reporter = std::function<void(const error&)>;

struct extent_file;

class extent_files {
public:
  extent_files(disk& on, std::string directory, damage_reporter report)
      : disk_(&on), directory_(std::move(directory)),
        report_(std::move(report)) {}

  /// The extent of a reference. If its file is missing, reading it fails with
  /// `errc::corrupt`.
  result<stored_ptr> find(std::string_view reference);
  /// Creates an empty file with a durable name.
  result<std::shared_ptr<extent_file>> create();
  bool exists(const extent_file& target);
  status remove_unused();

private:
  std::string path_of(std::uint64_t number) const;
  result<std::vector<std::uint64_t>> list_numbers();
  std::shared_ptr<extent_file> add(std::uint64_t number,
                                   std::unique_ptr<file> handle);

  disk* disk_;
  std::string directory_;
  damage_reporter report_;
  std::map<std::uint64_t, std::shared_ptr<extent_file>> open_;
  std::uint64_t last_number_ = 0;
};

/// Appends to one file at a time. After an error, it continues in a new file.
class extent_writer {
public:
  explicit extent_writer(extent_files& files) : files_(&files) {}

  /// Leaves the current file if it exceeds a size, was damaged or was deleted.
  /// True if the next extent begins a new file. All extents must be synced.
  bool rotate(std::uint64_t size_max);
  result<stored_ptr> append(std::string_view bytes);
  /// Makes the appended extents durable.
  status sync();

private:
  error abandon(extent_file& target, error failure);

  extent_files* files_;
  std::weak_ptr<extent_file> current_;
};

} // namespace praetor::storage
