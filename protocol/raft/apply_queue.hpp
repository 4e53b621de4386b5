#pragma once

// Committed entries that the state machine has not finished. It gets one batch
// at a time, so entries that arrive meanwhile share the next one.

#include "protocol/base/time.hpp"
#include "protocol/raft/entry.hpp"

#include <deque>
#include <vector>

namespace praetor::raft {

/// A batch ends with the entry that exceeds this size. The outcomes of a whole
/// log would take several times the memory of the state.
inline constexpr std::size_t apply_batch_bytes = std::size_t{1} << 20;

class apply_queue {
public:
  void push(std::vector<entry> entries, instant now);
  /// The next batch; empty if there is none, or the last one is not finished.
  std::vector<entry> take();
  void finish();
  /// Drops the batches that have not been taken.
  void clear();

  std::size_t batch_count() const { return batches_.size(); }
  std::size_t bytes() const { return bytes_; }
  /// How long the oldest entry has waited.
  span lag(instant now) const {
    return batches_.empty() ? span{} : now - batches_.front().since;
  }

private:
  struct batch {
    std::vector<entry> entries; // empty once taken
    std::size_t bytes = 0;
    instant since;
  };

  std::deque<batch> batches_;
  std::size_t bytes_ = 0;
};

} // namespace praetor::raft
