#pragma once

// The disk interface: everything that praetor needs from a disk. One
// implementation uses the operating system, one is in memory, and one simulates
// faults for tests.
//
// Callers may rely on these promises, and on no others:
//   - Appended bytes survive a crash once `file::sync` has succeeded. Before
//     that, any part of them may be lost, and the rest may be damaged.
//   - A created, renamed or removed name survives once `sync_directory` of its
//     directory has succeeded. Syncing a file does not make its name durable.
//   - After a failed sync, nothing is known about the bytes written since the
//     last good one, and another sync would not tell: stop using the file, or
//     after `errc::disk_full` cut those bytes off or write them all again.
//     (Linux may mark pages as clean that it failed to write.)
//   - Reserved space is there: a write into it does not meet a full disk, and a
//     sync after it has no new file size to record. (A copy-on-write file
//     system cannot keep this promise. There such a write, or the sync after
//     it, may fail with `errc::disk_full`.)
//   - `errc::disk_full` means that there is no space or file descriptor now, or
//     that a quota is used up. Opening and reserving then change nothing and
//     may be tried again; a write may have written some bytes, as after any
//     error.

#include "protocol/base/result.hpp"

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace praetor::storage {

/// An open file. It grows at its end or is cut; reserved space may be
/// overwritten.
class file {
public:
  virtual ~file() = default;

  /// Writes all bytes, or returns an error; then some may have been written.
  virtual status append(std::string_view bytes) = 0;
  /// The same at an offset up to the end of the file. Overwrites the bytes that
  /// are there, and the rest makes the file grow.
  virtual status write_at(std::uint64_t offset, std::string_view bytes) = 0;
  /// Makes the file at least `size` bytes long, with space for all of them. New
  /// bytes read as zeros. `errc::disk_full` leaves the file as it was.
  virtual status reserve(std::uint64_t size) = 0;
  /// Makes the file's bytes and size durable (fdatasync).
  virtual status sync() = 0;
  virtual result<std::uint64_t> size() const = 0;
  /// Returns fewer bytes than asked for only at the end of the file.
  virtual result<std::string> read_at(std::uint64_t offset,
                                      std::size_t size) const = 0;
  /// Cuts the file to `size` bytes; later appends continue there.
  virtual status truncate(std::uint64_t size) = 0;
};

/// The room on the disk of a directory, in bytes.
struct disk_space {
  std::uint64_t free = 0;  // for this process
  std::uint64_t total = 0; // 0: a disk without an end
  friend bool operator==(const disk_space&, const disk_space&) = default;
};

/// Whether somebody had better make room. It takes a little more room to end
/// this than to prevent it, so that the answer does not waver.
bool is_nearly_full(const disk_space& room, bool was_nearly_full);

enum class open_mode : unsigned char {
  existing,      // errc::not_found if there is none
  create_new,    // errc::conflict if there is one
  create_or_open // either
};

class disk {
public:
  virtual ~disk() = default;

  virtual result<std::unique_ptr<file>> open(const std::string& path,
                                             open_mode mode) = 0;
  /// Reads the whole file. errc::too_large if it has more than `size_max`
  /// bytes, errc::not_found if there is none.
  virtual result<std::string> read_all(const std::string& path,
                                       std::size_t size_max) = 0;
  /// Replaces `to` if it exists.
  virtual status rename(const std::string& from, const std::string& to) = 0;
  /// errc::not_found if there is no such file.
  virtual status remove(const std::string& path) = 0;
  /// The sorted names of the files directly in the directory, without its path.
  virtual result<std::vector<std::string>>
  list(const std::string& directory) = 0;
  /// Creates the directory and its parents; no error if they exist.
  virtual status create_directory(const std::string& directory) = 0;
  virtual status sync_directory(const std::string& directory) = 0;
  /// Lets `sync_directory` of this directory succeed without a free file
  /// descriptor. Call it before other threads use the disk.
  virtual status hold_directory(const std::string&) { return {}; }
  virtual result<disk_space> space(const std::string&) { return disk_space{}; }
};

/// Makes a file with this content, and returns when it is durable; its name is
/// so after `sync_directory`.
status write_and_sync(disk& on, const std::string& path,
                      std::string_view bytes);

/// Writes or replaces a file durably: after a crash it has its old or its new
/// content. The new content is first written to "NAME.new", which is removed if
/// this fails.
status replace_file(disk& on, const std::string& directory,
                    const std::string& name, std::string_view bytes);

/// Passes a whole file to `visit` in chunks, and stops at the first failure.
status read_in_chunks(const file& from,
                      const std::function<status(std::string_view)>& visit);

/// The directory of a path; "." for a plain name.
std::string directory_of(const std::string& path);

} // namespace praetor::storage
