#pragma once

// A queue of changes in the order of their indexes. Subscribers read the newest
// changes and the journal drops the oldest, so both ends are uncompressed. The
// changes between them are in compressed blocks. Copies share their memory.

#include "protocol/model/change.hpp"
#include "storage/state/append_log.hpp"

#include <functional>

namespace praetor::storage {

class change_block;

struct sized_change {
  model::change change;
  std::uint64_t cost = 0; // see `change_cost`
};

/// Returns false to stop. The change is valid only during the call.
using change_visitor = std::function<bool(const model::change&)>;

class change_log {
public:
  static constexpr std::size_t block_size =
      append_log<sized_change>::chunk_size;
  /// The number of newest changes that are never compressed.
  static constexpr std::size_t uncompressed_min = 4096;

  std::size_t size() const;
  /// The memory that the changes would take without compression.
  std::uint64_t bytes() const { return bytes_; }
  std::uint64_t memory() const { return memory_; }

  void append(model::change change);
  /// Drops the oldest changes, at most `block_size`.
  void drop(std::size_t count);
  /// Releases the dropped changes that still share a chunk with others.
  void free_dropped();

  /// The change at a position up to `block_size`.
  const sized_change& oldest(std::size_t position) const;
  /// The change at any position, and up to a block of those that follow it.
  std::vector<sized_change> read_from(std::size_t position) const;

  /// Visits the matching changes after an index. False if the visitor stopped.
  bool each_after(modify_index index, const model::change_filter& filter,
                  const change_visitor& visit) const;
  /// Like `each_after`, in reverse order.
  bool each_newest_first(modify_index index, const model::change_filter& filter,
                         const change_visitor& visit) const;
  /// Whether more than `uncompressed_min` changes follow the index.
  bool is_far_behind(modify_index index) const;
  /// The index of the last change before a time, or 0.
  modify_index index_before(wall_ns time) const;

private:
  void compress_block();
  void refill_head();

  // While there are blocks, the head has more than `block_size` changes.
  append_log<sized_change> head_;
  append_log<std::shared_ptr<const change_block>> blocks_;
  append_log<sized_change> tail_;
  std::uint64_t bytes_ = 0;
  std::uint64_t memory_ = 0;
};

} // namespace praetor::storage
