#pragma once

// The Raft log on disk: segments of batches (FORMATS.md). A batch is written
// only when the previous one is durable, so a crash can damage only the last
// batch. That lets `open` distinguish a torn write from corruption. A torn
// write was never acknowledged and is cut off; corruption is always reported.
//
// Segments are reserved at their full size. So a sync has no new file size to
// record, and a full disk is noticed before anything is written: after
// `errc::disk_full` the log is intact, nothing was appended, and the same call
// succeeds once there is space.
//
// A copy-on-write file system can run out of space within a reservation, in a
// write or in a sync. That is `errc::disk_full` too, but the entries that were
// not durable yet are dropped: the caller continues from `last_index`. The
// failed batch is cut off durably before the next one is written.
//
// After any other failure the state of the file is unknown. The log is then
// poisoned: it refuses every further call and has to be opened again.

#include "protocol/base/result.hpp"
#include "protocol/raft/entry.hpp"
#include "storage/disk/disk.hpp"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace praetor::storage {

/// The largest entry: several times the largest request, and still within one
/// segment together with a full batch before it.
inline constexpr std::size_t entry_bytes_max = std::size_t{32} << 20;

/// The most bytes that one call may append, framing included: several times
/// what a server has uncommitted at once. They go into one segment.
inline constexpr std::size_t append_bytes_max = std::size_t{128} << 20;

/// The largest segment file that is read. Large appends and truncation marks
/// can make a file larger than a segment should be, but never this large.
inline constexpr std::size_t segment_file_bytes_max = std::size_t{256} << 20;

struct wal_settings {
  /// The size that a new segment reserves. Entries that do not fit start the
  /// next one. Old segments are only removed as a whole, so the log may keep
  /// this many bytes longer than necessary.
  std::size_t segment_bytes_max = std::size_t{8} << 20;
  /// A batch of this size is written without waiting for `sync`. This limits
  /// the buffer, and larger batches would not make the disk faster.
  std::size_t batch_bytes_max = std::size_t{4} << 20;
  /// If false, `open` returns commands without their data, for a caller that
  /// uses `read` for those that it needs.
  bool loads_commands = true;
};

struct recovered_wal;

class wal {
public:
  /// Creates the directory if necessary, cuts off a torn tail, and makes
  /// everything that it returns durable. `errc::corrupt` names file and offset.
  static result<recovered_wal> open(disk& on, std::string directory,
                                    wal_settings chosen = {});

  /// Adds entries, which must follow the last index without a gap, to the
  /// current batch. The next `sync` makes them durable. `errc::too_large` and a
  /// reservation that fails with `errc::disk_full` add none of them and do no
  /// harm: earlier entries are still there and can be synced.
  status append(std::span<const raft::entry> entries);
  /// Makes all appended entries durable, with one write and one fdatasync; does
  /// nothing if there are none.
  status sync();
  /// Removes `from` and all later entries durably. After `errc::disk_full` some
  /// or all of them are still there, and the call can be repeated.
  status truncate_suffix(log_index from);
  /// Removes the segments without entries after `upto`, except the newest one.
  status truncate_prefix(log_index upto);
  /// Removes everything; the next entry will be `first`. Used when a snapshot
  /// reaches beyond the log.
  status reset(log_index first);

  /// Reads durable entries from `first` on: at least one, and no more once they
  /// have `bytes_max` bytes or their segment ends.
  result<std::vector<raft::entry>> read(log_index first,
                                        std::size_t bytes_max) const;

  /// The first index in the log; one past the last if it is empty.
  log_index first_index() const;
  /// The last index appended; 0 if the log never had an entry.
  log_index last_index() const;
  /// The error that poisoned the log; nothing while it works.
  const std::optional<error>& poison() const { return poison_; }

private:
  friend class wal_reader;
  wal(disk& on, std::string directory, wal_settings chosen);

  status check_usable() const;
  status poisoned(error why);
  std::string path_of(log_index segment) const;
  status make_room(log_index first, std::uint64_t bytes);
  status reserve(std::uint64_t end);
  status start_segment(log_index first, std::uint64_t bytes);
  result<std::unique_ptr<file>> create_segment(log_index first,
                                               std::uint64_t size);
  status reopen_last_segment();
  status remove_segment(log_index first);
  status write_batch(log_index first, std::uint32_t count,
                     std::string_view body);
  status flush();
  status abandon_batch(log_index first, error why);
  status cut_abandoned_batch();
  status drop_suffix(log_index from);
  status shorten(std::size_t kept, bool with_mark);

  disk* disk_;
  std::string directory_;
  wal_settings settings_;
  std::optional<error> poison_;

  struct segment {
    log_index first;
    /// Where the next batch goes. Anything after it is reserved space.
    std::uint64_t end = 0;
  };
  /// In order. Only the last one is written to.
  std::vector<segment> segments_;
  std::unique_ptr<file> active_;
  /// The active file has space reserved up to this offset.
  std::uint64_t reserved_ = 0;
  /// The active file may have parts of a failed batch after its end.
  bool has_abandoned_batch_ = false;

  /// The index of the next entry; 0 if it may be any.
  log_index next_;

  std::string pending_;
  log_index pending_first_;
  std::uint32_t pending_count_ = 0;
};

struct recovered_wal {
  wal log;
  std::vector<raft::entry> entries;
  /// How many bytes were cut off a torn segment, without the zeros at its end,
  /// and from which file; 0 after a clean stop.
  std::uint64_t torn_bytes = 0;
  std::string torn_file;
};

} // namespace praetor::storage
