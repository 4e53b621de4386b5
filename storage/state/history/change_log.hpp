#pragma once

// A queue of changes in the order of their indexes. Subscribers read the newest
// changes and the journal drops the oldest, so both ends are uncompressed. The
// changes between them are in compressed blocks, which may be on disk. Copies
// share their memory.

#include "storage/state/append_log.hpp"
#include "storage/state/history/sized_change.hpp"

#include <functional>

namespace praetor::storage {

class change_block;
using block_ptr = std::shared_ptr<const change_block>;

/// Returns false to stop. The change is valid only during the call.
using change_visitor = std::function<bool(const model::change&)>;

/// The largest weight of a block that has more than one change.
inline constexpr std::uint64_t block_weight_default = std::uint64_t{512} << 10;

class change_log {
public:
  /// The newest changes stay uncompressed, up to this number and up to the
  /// memory of `uncompressed_blocks` blocks.
  static constexpr std::size_t uncompressed_min = 4096;
  static constexpr std::size_t uncompressed_blocks = 8;

  void set_block_weight(std::uint64_t weight);

  std::size_t size() const;
  /// The memory that the changes would take without compression.
  std::uint64_t bytes() const { return bytes_; }
  /// The memory that they take if no block moves to disk.
  std::uint64_t memory() const { return memory_; }
  /// The weight of all blocks that were ever compressed.
  std::uint64_t compressed_weight() const { return compressed_weight_; }

  void append(model::change change);
  /// Appends a block that a snapshot refers to.
  void append(block_ptr block);
  /// Drops the oldest changes, at most those of `oldest_batch`.
  void drop(std::size_t count);
  /// Drops all changes up to an index.
  void drop_through(modify_index index);
  /// Lets `edit` modify the matching changes; it returns whether it did. Only
  /// the blocks of those changes are compressed again.
  void rewrite(const model::change_filter& filter,
               const std::function<bool(model::change&)>& edit);
  /// Releases the dropped changes that still share a chunk with others.
  void free_dropped();

  /// How many of the oldest changes fit into these limits and into a block: at
  /// least one, and never the newest.
  std::size_t oldest_batch(std::size_t count_max,
                           std::uint64_t weight_max) const;
  /// The change at a position up to `oldest_batch`.
  const sized_change& oldest(std::size_t position) const;
  /// The change at any position, and the rest of its block. Empty if that block
  /// is unreadable.
  std::vector<sized_change> read_from(std::size_t position) const;

  std::size_t block_count() const { return blocks_.size(); }
  const change_block& block(std::size_t number) const {
    return *blocks_.at(number).block;
  }
  /// The block with the change at a position; null if it is uncompressed.
  const change_block* block_at(std::size_t position) const;
  /// The last index of the newest block that any copy has failed to read, or 0.
  modify_index unreadable_through() const {
    return unreadable_through_ ? unreadable_through_->load() : 0;
  }

  /// Visits the matching changes after an index, except for those in unreadable
  /// blocks. False if the visitor stopped.
  bool each_after(modify_index index, const model::change_filter& filter,
                  const change_visitor& visit) const;
  /// Like `each_after`, in reverse order.
  bool each_newest_first(modify_index index, const model::change_filter& filter,
                         const change_visitor& visit) const;
  /// Whether a block or more than `uncompressed_min` changes follow the index.
  bool is_far_behind(modify_index index) const;
  /// The index of the last change before a time, or 0.
  modify_index index_before(wall_ns time) const;

  void check_invariants() const;

private:
  struct placed_block {
    block_ptr block;
    std::size_t end = 0; // `block_changes_added_` after this block
  };

  void compress_block();
  void push_block(block_ptr block);
  void pop_block();
  bool is_head_full() const;
  void refill_head();
  const placed_block* find_block(std::size_t position) const;
  std::vector<sized_change> decompress(const change_block& block) const;

  // While there are blocks, the head has more changes than fit into one.
  append_log<sized_change> head_;
  append_log<placed_block> blocks_;
  append_log<sized_change> tail_;
  std::uint64_t block_weight_ = block_weight_default;
  std::uint64_t head_weight_ = 0;
  std::uint64_t tail_cost_ = 0;
  std::size_t block_changes_added_ = 0;
  std::size_t block_changes_removed_ = 0;
  std::uint64_t compressed_weight_ = 0;
  std::uint64_t bytes_ = 0;
  std::uint64_t memory_ = 0;
  std::shared_ptr<std::atomic<modify_index>> unreadable_through_;
};

} // namespace praetor::storage
