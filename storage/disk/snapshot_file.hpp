#pragma once

// Snapshot files: chunks of bytes that represent the state at one index of the
// log (FORMATS.md). A snapshot is written under another name and renamed when
// it is complete and durable, so a crash never leaves half of one. Checksums
// cover every byte: a file that can be read to its end is what was written.

#include "protocol/base/ids.hpp"
#include "protocol/base/result.hpp"
#include "storage/disk/disk.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace praetor::storage {

/// The largest chunk. A reader holds only one at a time.
inline constexpr std::size_t snapshot_chunk_bytes_max = std::size_t{256} << 10;

/// The largest list of servers, which is opaque here.
inline constexpr std::size_t snapshot_servers_bytes_max = std::size_t{64} << 10;

/// The older one is for the case that the newest decays.
inline constexpr std::size_t snapshots_kept = 2;

/// The file is synced after this many bytes, so that syncs of the log do not
/// have to wait for all of them at once.
inline constexpr std::uint64_t snapshot_sync_bytes = std::uint64_t{4} << 20;

/// Identifies the state that a snapshot contains.
struct snapshot_meta {
  log_index index; // of the last entry in it
  term in_term;    // of that entry
  /// The cluster's servers as of that entry; opaque here.
  std::string servers;
  friend bool operator==(const snapshot_meta&, const snapshot_meta&) = default;
};

/// The file name contains index and term, so that names sort like snapshots.
struct snapshot_name {
  log_index index;
  term in_term;
  friend auto operator<=>(const snapshot_name&, const snapshot_name&) = default;
};
std::string to_text(const snapshot_name& name);
/// Nothing unless the text is a name that `to_text` makes.
std::optional<snapshot_name> parse_snapshot_name(std::string_view text);

/// The snapshots in the directory, newest first; none if it does not exist.
result<std::vector<snapshot_name>> list_snapshots(disk& on,
                                                  const std::string& directory);

/// Removes all but the newest `snapshots_kept`.
status remove_old_snapshots(disk& on, const std::string& directory);

/// Writes a snapshot. After a failure it removes the unfinished file, which
/// frees the space on a full disk. A file left by a crash is removed by the
/// next writer.
class snapshot_writer {
public:
  /// Creates the directory if necessary.
  static result<snapshot_writer> create(disk& on, std::string directory,
                                        snapshot_meta what);

  /// Adds a chunk of 1 to `snapshot_chunk_bytes_max` bytes.
  status append(std::string_view chunk);
  /// Makes the snapshot durable and visible, and removes all but the newest
  /// `snapshots_kept`. Returns the size of the file in bytes.
  result<std::uint64_t> commit();

private:
  snapshot_writer(disk& on, std::string directory, snapshot_meta what);
  error given_up(error why);
  status write(std::string_view bytes);
  status close();

  disk* disk_;
  std::string directory_;
  snapshot_meta what_;
  std::unique_ptr<file> to_;
  std::uint64_t chunks_ = 0;
  std::uint64_t bytes_ = 0; // in all chunks
  std::uint64_t size_ = 0;  // of the file
  std::uint64_t unsynced_ = 0;
};

class snapshot_reader {
public:
  /// `errc::corrupt` names the file and the damage; `errc::unsupported` means
  /// that another build wrote the file.
  static result<snapshot_reader> open(disk& on, const std::string& directory,
                                      const snapshot_name& name);

  const snapshot_meta& meta() const { return meta_; }
  const std::string& path() const { return path_; }
  /// The next chunk; empty at the end, when the closing record has proved that
  /// nothing is missing.
  result<std::string> next();

private:
  snapshot_reader() = default;
  status read_header(const snapshot_name& name);
  result<std::string> read(std::size_t size);
  status check_end(std::uint32_t expected);
  error corrupt(const std::string& what) const;

  std::unique_ptr<file> from_;
  std::string path_;
  snapshot_meta meta_;
  std::uint64_t offset_ = 0;
  std::uint64_t chunks_ = 0;
  std::uint64_t bytes_ = 0;
  bool ended_ = false;
};

} // namespace praetor::storage
