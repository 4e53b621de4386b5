#pragma once

// Consecutive changes, compressed. A block's changes never vary, but its
// contents can move from memory to a file while other threads read them.

#include "protocol/base/result.hpp"
#include "storage/state/history/block_contents.hpp"
#include "storage/state/history/change_summary.hpp"

#include <mutex>

namespace praetor::storage {

/// Bytes in a file. Any thread may read them.
class stored_bytes {
public:
  virtual ~stored_bytes() = default;

  virtual result<std::string> read() const = 0;
  /// Reports that the bytes cannot be decoded, and returns that error.
  virtual error report_invalid() const = 0;
  /// Identifies the bytes in a snapshot.
  virtual std::string reference() const = 0;
};
using stored_ptr = std::shared_ptr<const stored_bytes>;

/// The part of a block that always stays in memory.
struct block_header {
  std::uint64_t count = 0;
  modify_index first_index = 0;
  modify_index last_index = 0;
  wall_ns first_time = 0;
  std::uint64_t cost = 0;
  std::uint64_t weight = 0;
  change_summary summary;
};

class change_block {
public:
  /// Compresses the first `count` changes.
  change_block(const append_log<sized_change>& changes, std::size_t count);
  change_block(const block_header& header, stored_ptr stored)
      : header_(header), stored_(std::move(stored)) {}
  /// Opens a block from the stored output of `encode`.
  static result<std::shared_ptr<const change_block>> open(stored_ptr stored);

  const block_header& header() const { return header_; }
  /// The memory of the contents when the block was compressed, or 0.
  std::uint64_t initial_memory() const { return initial_memory_; }
  /// The memory that the block takes now.
  std::uint64_t memory() const;

  /// Empty if the block's file is unreadable.
  std::vector<sized_change> decompress() const;

  /// Null until `move_to` is called.
  stored_ptr stored() const;
  std::string encode() const;
  /// Releases the memory of a block whose encoding was stored.
  void move_to(stored_ptr stored) const;
  /// Reads the contents back into memory.
  void prefetch() const;

private:
  using contents_ptr = std::shared_ptr<const block_contents>;

  contents_ptr load() const;

  block_header header_;
  std::uint64_t initial_memory_ = 0;
  mutable std::mutex mutex_; // never held during I/O
  mutable contents_ptr contents_;
  mutable stored_ptr stored_;
};

} // namespace praetor::storage
