#pragma once

// Decides on the leader whether a write fits into the storage quota. A write
// counts from its proposal, so concurrent writers cannot share the same space.
//
// Every write within the quota is admitted. Above it, the more an owner holds,
// the more space it must leave below the hard limit. So the largest owner is
// rejected first, and the smaller ones still have room.

#include "protocol/base/ids.hpp"

#include <cstdint>
#include <deque>
#include <optional>
#include <string>

namespace praetor::storage {

/// The hard limit is an eighth above the quota, or a quarter for `essential`.
enum class growth_kind : std::uint8_t {
  ordinary,
  upkeep,    // sessions, tokens, and updates of existing records
  essential, // membership, maintenance, denials, and a lock's new holder
};

struct growth {
  std::uint64_t bytes = 0;
  growth_kind kind = growth_kind::ordinary;
  /// The highest `attributed_bytes` of the owners that grow, and that owner.
  std::uint64_t owner_bytes = 0;
  std::string owner = {};
  bool adds_records = true;
};

/// The quota of a server that can use `memory` bytes.
std::uint64_t default_quota(std::uint64_t memory);

class quota_ledger {
public:
  /// If the data already exceeds a new quota, the reserves begin at its size.
  void set_quota(std::uint64_t bytes);
  /// The state has this size once the log is applied up to `applied`.
  void settle(log_index applied, std::uint64_t stored);
  void charge(log_index entry, std::uint64_t bytes);
  /// Forgets the charges, because the next leader may replace their entries.
  void step_down();

  /// Includes the writes that are not applied yet.
  std::uint64_t used() const { return stored_ + pending_; }
  bool admits(const growth& write) const;
  /// A generous estimate from the encoded size, which saves decoding. It is
  /// only available while it cannot displace other writes.
  std::optional<growth> rough_growth(std::size_t command_bytes) const;

private:
  std::uint64_t quota_ = UINT64_MAX;
  std::uint64_t excess_ = 0; // of the data that is older than the quota
  std::uint64_t stored_ = 0;
  std::uint64_t pending_ = 0; // the sum of `charges_`
  std::deque<std::pair<log_index, std::uint64_t>> charges_;
};

} // namespace praetor::storage
