#pragma once

// The entries after the last one that was dropped, in memory. Of that one, the
// base, the log keeps the index and term. A log that never dropped any has the
// base (0, 0). The data of the oldest commands may be evicted, and is then only
// on disk.

#include "protocol/base/result.hpp"
#include "protocol/raft/entry.hpp"

#include <deque>
#include <optional>
#include <vector>

namespace praetor::raft {

class log {
public:
  log() = default;
  log(log_index base, term base_term);

  /// Builds the log from the disk's entries, without those up to the base. A
  /// gap or a decreasing term is `errc::corrupt`.
  static result<log> recover(log_index base, term base_term,
                             const std::vector<entry>& entries);

  log_index base_index() const { return base_; }
  term base_term() const { return base_term_; }
  log_index last_index() const { return last_; }
  term last_term() const { return last_term_; }
  bool empty() const { return entries_.empty(); }

  /// The term of the entry at `index`, or of the base; nothing before the base
  /// and after the end.
  std::optional<term> term_at(log_index index) const {
    if (index < base_ || index > last_)
      return std::nullopt;
    return index >= last_term_since_ ? last_term_ : earlier_term_at(index);
  }
  const entry& at(log_index index) const;
  /// All entries, oldest first.
  auto begin() const { return entries_.begin(); }
  auto end() const { return entries_.end(); }
  /// The entries in (after, upto].
  std::vector<entry> slice(log_index after, log_index upto) const;

  /// Adds the entry after the last one.
  void append(entry one);
  /// Removes `from` and all after it (paper, section 5.3).
  void truncate_suffix(log_index from);
  /// Removes all up to `upto`, which becomes the base (paper, section 7).
  void truncate_prefix(log_index upto);

  /// Commands up to this index have no data in memory. At least the base.
  log_index evicted_index() const {
    return {base_.value + evicted_sizes_.size()};
  }
  /// The size of the data of the entries after `evicted_index`.
  std::uint64_t resident_bytes() const { return resident_bytes_; }
  /// Evicts the oldest entries, but none after `upto`, until at most
  /// `bytes_max` are resident.
  void evict(log_index upto, std::uint64_t bytes_max);
  /// The lowest index, not below `floor`, after which the entries up to `upto`
  /// have at most `bytes_max` bytes, evicted or not.
  log_index start_of_tail(log_index floor, log_index upto,
                          std::uint64_t bytes_max) const;

  friend bool operator==(const log&, const log&) = default;

private:
  term earlier_term_at(log_index index) const;
  void note_end();

  log_index base_;
  term base_term_;
  // Nearly all questions are for the end of the log.
  log_index last_;
  term last_term_;
  log_index last_term_since_; // the base at the earliest
  /// The entry at position i has the index base + 1 + i. Terms never decrease.
  std::deque<entry> entries_;
  /// The data sizes of the first entries, which are evicted.
  std::deque<std::uint32_t> evicted_sizes_;
  std::uint64_t resident_bytes_ = 0;
};

} // namespace praetor::raft
