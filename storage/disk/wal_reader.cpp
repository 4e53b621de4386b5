// Opens a log: reads the segments, and decides whether damage is a torn write
// or corruption.

#include "protocol/base/assert.hpp"
#include "protocol/base/bytes.hpp"
#include "storage/disk/wal.hpp"
#include "storage/disk/wal_format.hpp"

#include <algorithm>
#include <utility>

namespace praetor::storage {
namespace {

// The size without the zeros at the end.
std::size_t used_size(std::string_view bytes) {
  auto last = bytes.find_last_not_of('\0');
  return last == std::string_view::npos ? 0 : last + 1;
}

} // namespace

/// Reads one directory of segments, oldest first.
class wal_reader {
public:
  wal_reader(disk& on, std::string directory, wal_settings chosen)
      : disk_(on), found_{wal(on, std::move(directory), chosen), {}, 0, {}} {}

  result<recovered_wal> run();
  /// The entries in the first `size` bytes of a segment, which are durable.
  result<std::vector<raft::entry>> read_durable(log_index first,
                                                std::uint64_t size);

private:
  wal& log() { return found_.log; }
  error corrupt(log_index segment, std::size_t offset,
                const std::string& what) const;
  result<std::vector<log_index>> list_segments();
  status read_segment(log_index first, bool is_last);
  status read_batches(log_index first, bool is_last, std::string_view bytes);
  status take_batch(const batch_place& place, const batch_header& header,
                    std::string_view body);
  status cut(log_index first, std::size_t offset, std::size_t size);
  status finish();

  disk& disk_;
  recovered_wal found_;
  /// A crash interrupted the creation of the last segment: its header is
  /// damaged, and no batch follows.
  bool last_is_stillborn_ = false;
};

result<recovered_wal> wal::open(disk& on, std::string directory,
                                wal_settings chosen) {
  return wal_reader(on, std::move(directory), chosen).run();
}

result<std::vector<raft::entry>> wal::read(log_index first,
                                           std::size_t bytes_max) const {
  auto missing = [&] {
    return fail(errc::not_found, directory_ + ": entry " +
                                     std::to_string(first.value) +
                                     " is missing");
  };
  auto after = std::ranges::upper_bound(segments_, first, {}, &segment::first);
  if (after == segments_.begin())
    return missing();
  const auto& holder = *std::prev(after);
  auto stored =
      wal_reader(*disk_, directory_, {}).read_durable(holder.first, holder.end);
  if (!stored)
    return stored;
  std::vector<raft::entry> entries;
  std::size_t bytes = 0;
  for (auto& entry : *stored)
    if (entry.index == first || (entry.index > first && bytes < bytes_max)) {
      bytes += entry_size(entry);
      entries.push_back(std::move(entry));
    }
  if (entries.empty())
    return missing();
  return entries;
}

result<std::vector<raft::entry>> wal_reader::read_durable(log_index first,
                                                          std::uint64_t size) {
  auto file = disk_.open(log().path_of(first), open_mode::existing);
  if (!file)
    return file.failure();
  auto bytes = (*file)->read_at(0, size);
  if (!bytes)
    return bytes.failure();
  if (bytes->size() < size)
    return corrupt(first, bytes->size(), "the segment is truncated");
  log().segments_.push_back({first, segment_header_size});
  log().next_ = first;
  if (auto read = read_batches(first, false, *bytes); !read)
    return read.failure();
  return std::move(found_.entries);
}

result<recovered_wal> wal_reader::run() {
  if (auto made = disk_.create_directory(log().directory_); !made)
    return made.failure();
  // Once a segment was created or removed, a failed sync would end the log.
  if (auto held = disk_.hold_directory(log().directory_); !held)
    return held.failure();
  auto segments = list_segments();
  if (!segments)
    return segments.failure();
  for (std::size_t i = 0; i < segments->size(); ++i)
    if (auto read = read_segment((*segments)[i], i + 1 == segments->size());
        !read)
      return read.failure();
  if (auto finished = finish(); !finished)
    return finished.failure();
  return std::move(found_);
}

error wal_reader::corrupt(log_index segment, std::size_t offset,
                          const std::string& what) const {
  return fail(errc::corrupt, found_.log.path_of(segment) + " at offset " +
                                 std::to_string(offset) + ": " + what);
}

// Files with other names are left alone.
result<std::vector<log_index>> wal_reader::list_segments() {
  auto names = disk_.list(log().directory_);
  if (!names)
    return names.failure();
  std::vector<log_index> segments;
  for (auto& name : *names)
    if (auto first = parse_segment_name(name); first && first->value > 0)
      segments.push_back(*first);
  for (std::size_t i = 1; i < segments.size(); ++i)
    PRAETOR_ASSERT(segments[i - 1] < segments[i]);
  return segments;
}

status wal_reader::read_segment(log_index first, bool is_last) {
  auto& next = log().next_;
  if (next.value > 0 && first != next)
    return corrupt(first, 0,
                   "the segment begins at index " +
                       std::to_string(first.value) + ", but index " +
                       std::to_string(next.value) + " was expected");
  auto bytes = disk_.read_all(log().path_of(first), segment_file_bytes_max);
  if (!bytes)
    return bytes.failure();
  auto header = read_segment_header(*bytes, first);
  if (!header)
    return fail(header.failure().code,
                log().path_of(first) + ": " + header.failure().text);
  log().segments_.push_back({first, segment_header_size});
  next = first;
  if (*header == header_state::good)
    return read_batches(first, is_last, *bytes);
  // The header is durable before the first batch is written, and each segment
  // before the next one is created. So only the last one can be torn.
  if (!is_last || has_batch_after(*bytes, {first, 0}))
    return corrupt(first, 0, "the segment header is corrupt");
  last_is_stillborn_ = true;
  found_.torn_bytes = used_size(*bytes);
  found_.torn_file = log().path_of(first);
  return {};
}

status wal_reader::read_batches(log_index first, bool is_last,
                                std::string_view bytes) {
  batch_place place{first, segment_header_size};
  while (!is_unused(bytes, place.offset)) {
    auto header = read_batch_header(bytes, place);
    auto left = bytes.size() - place.offset;
    auto whole = header && left - batch_header_size >= header->body_size;
    auto body = whole ? bytes.substr(place.offset + batch_header_size,
                                     header->body_size)
                      : std::string_view();
    if (!whole || crc32c(body) != header->body_crc) {
      // Nothing is written after a batch before that batch is durable. If
      // anything follows, the batch was intact once, and the damage came later.
      auto followed =
          whole &&
          !is_unused(bytes, place.offset + batch_header_size + body.size());
      if (!is_last || followed || has_batch_after(bytes, place))
        return corrupt(first, place.offset,
                       "a batch of log entries is corrupt");
      return cut(first, place.offset, used_size(bytes));
    }
    if (auto taken = take_batch(place, *header, body); !taken)
      return taken;
    place.offset += batch_header_size + body.size();
    log().segments_.back().end = place.offset;
  }
  return {};
}

status wal_reader::take_batch(const batch_place& place,
                              const batch_header& header,
                              std::string_view body) {
  auto& next = log().next_;
  auto& entries = found_.entries;
  if (header.count == 0) {
    if (!body.empty() || header.first <= place.segment || header.first >= next)
      return corrupt(place.segment, place.offset,
                     "a truncation to index " +
                         std::to_string(header.first.value) +
                         " is out of range");
    auto dropped = next.value - header.first.value;
    PRAETOR_ASSERT(dropped <= entries.size());
    entries.resize(entries.size() - static_cast<std::size_t>(dropped));
    next = header.first;
    return {};
  }
  if (header.first != next)
    return corrupt(place.segment, place.offset,
                   "a batch begins at index " +
                       std::to_string(header.first.value) + ", but index " +
                       std::to_string(next.value) + " was expected");
  auto before = entries.size();
  if (!decode_entries(header, body, entries))
    return corrupt(place.segment, place.offset,
                   "failed to decode a batch of log entries");
  PRAETOR_ASSERT(entries.size() == before + header.count);
  PRAETOR_ASSERT(entries[before].index == next);
  next = entries.back().index.next();
  if (!log().settings_.loads_commands)
    for (auto& entry : std::span(entries).subspan(before))
      if (entry.kind == raft::entry_kind::command)
        entry.data = nullptr;
  return {};
}

status wal_reader::cut(log_index first, std::size_t offset, std::size_t size) {
  PRAETOR_ASSERT(offset < size);
  PRAETOR_ASSERT(offset == log().segments_.back().end);
  auto path = log().path_of(first);
  auto opened = disk_.open(path, open_mode::existing);
  if (!opened)
    return opened.failure();
  if (auto done = (*opened)->truncate(offset); !done)
    return done;
  found_.torn_bytes = size - offset;
  found_.torn_file = path;
  return {};
}

// If the last run was killed before its sync, the entries may exist only in the
// page cache. The caller will rely on them, so they are synced now.
status wal_reader::finish() {
  auto& segments = log().segments_;
  if (last_is_stillborn_) {
    PRAETOR_ASSERT(!segments.empty());
    if (auto removed = log().remove_segment(segments.back().first); !removed)
      return removed;
    segments.pop_back();
  }
  if (auto synced = disk_.sync_directory(log().directory_); !synced)
    return synced;
  // A log without entries may start at any index.
  if (segments.empty()) {
    log().next_ = {};
    return {};
  }
  if (auto opened = log().reopen_last_segment(); !opened)
    return opened;
  return log().active_->sync();
}

} // namespace praetor::storage
