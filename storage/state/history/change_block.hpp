#pragma once

// Consecutive changes, compressed. The encoding never leaves the process.

#include "storage/state/history/change_log.hpp"
#include "storage/state/history/change_summary.hpp"

namespace praetor::storage {

class change_block {
public:
  /// Compresses the first `change_log::block_size` changes.
  explicit change_block(const append_log<sized_change>& changes);

  std::vector<sized_change> decompress() const;

  const change_summary& summary() const { return summary_; }
  modify_index first_index() const { return first_index_; }
  modify_index last_index() const { return last_index_; }
  wall_ns first_time() const { return first_time_; }
  std::uint64_t memory() const;

private:
  class encoder;
  class decoder;

  change_summary summary_;
  modify_index first_index_;
  modify_index last_index_;
  wall_ns first_time_;
  std::string compressed_;
  std::size_t uncompressed_size_ = 0;
  std::string binary_values_;
  std::vector<std::shared_ptr<const void>> large_records_;
  std::uint64_t large_bytes_ = 0;
};

} // namespace praetor::storage
