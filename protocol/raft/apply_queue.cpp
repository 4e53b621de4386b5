#include "protocol/raft/apply_queue.hpp"

#include "protocol/base/assert.hpp"
#include "protocol/raft/settings.hpp"

#include <utility>

namespace praetor::raft {

void apply_queue::push(std::vector<entry> entries, instant now) {
  for (auto& committed : entries) {
    if (batches_.empty() || batches_.back().entries.empty() ||
        batches_.back().bytes >= apply_batch_bytes)
      batches_.push_back({{}, 0, now});
    auto size = committed.bytes().size() + entry_overhead;
    bytes_ += size;
    batches_.back().bytes += size;
    batches_.back().entries.push_back(std::move(committed));
  }
}

std::vector<entry> apply_queue::take() {
  if (batches_.empty())
    return {};
  return std::exchange(batches_.front().entries, {});
}

void apply_queue::finish() {
  PRAETOR_ASSERT(!batches_.empty() && batches_.front().entries.empty());
  bytes_ -= batches_.front().bytes;
  batches_.pop_front();
}

void apply_queue::clear() {
  while (!batches_.empty() && !batches_.back().entries.empty()) {
    bytes_ -= batches_.back().bytes;
    batches_.pop_back();
  }
}

} // namespace praetor::raft
