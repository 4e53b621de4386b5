#include "storage/state/quota/ledger.hpp"

#include <algorithm>
#include <utility>

namespace praetor::storage {

// A snapshot retains overwritten records, and a restore holds the old state,
// the new state and the archive. Thread stacks and buffers take a fixed amount.
std::uint64_t default_quota(std::uint64_t memory) {
  constexpr std::uint64_t fixed_bytes = std::uint64_t{256} << 20U;
  return std::max((memory - std::min(memory, fixed_bytes)) / 4, memory / 16);
}

void quota_ledger::set_quota(std::uint64_t bytes) {
  if (std::exchange(quota_, bytes) != bytes)
    excess_ = stored_ - std::min(stored_, quota_);
}

void quota_ledger::settle(log_index applied, std::uint64_t stored) {
  stored_ = stored;
  excess_ = std::min(excess_, stored_ - std::min(stored_, quota_));
  for (; !charges_.empty() && charges_.front().first <= applied;
       charges_.pop_front())
    pending_ -= charges_.front().second;
}

void quota_ledger::charge(log_index entry, std::uint64_t bytes) {
  if (bytes == 0)
    return;
  charges_.emplace_back(entry, bytes);
  pending_ += bytes;
}

void quota_ledger::step_down() {
  charges_.clear();
  pending_ = 0;
}

bool quota_ledger::admits(const growth& write) const {
  auto total = used() + write.bytes;
  if (write.bytes == 0 || total <= quota_)
    return true;
  // The pending writes may all be this owner's.
  const auto held = std::min(write.owner_bytes + pending_, quota_ / 4 * 3);
  // The first term lets each further leak take only a fifth of what is left.
  // The second one orders the large owners. Their sum is at most an eighth.
  auto headroom = std::min(4 * held, quota_ / 32 * 3) + (held / 24);
  // A full owner can still take locks, but a leak of them gains little.
  if (write.kind == growth_kind::upkeep)
    headroom -= write.adds_records ? std::min(headroom / 2, quota_ / 128)
                                   : headroom / 2;
  const auto reserve = quota_ / (write.kind == growth_kind::essential ? 4 : 8);
  return total + headroom <=
         quota_ + reserve + (write.kind == growth_kind::ordinary ? 0 : excess_);
}

std::optional<growth>
quota_ledger::rough_growth(std::size_t command_bytes) const {
  constexpr std::uint64_t expansion = 256; // of an empty tag
  auto bytes = command_bytes * expansion;
  if (used() + bytes > quota_ / 2 || pending_ + bytes > quota_ / 8)
    return std::nullopt;
  return growth{bytes};
}

} // namespace praetor::storage
