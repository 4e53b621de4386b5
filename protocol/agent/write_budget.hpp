#pragma once

// Limits how often a file is rewritten as a whole.

#include "protocol/base/time.hpp"

#include <algorithm>

namespace praetor::agent {

class write_budget {
public:
  static constexpr std::size_t bytes_per_second = 32U << 10;
  /// A smaller write counts as this, because of its syncs.
  static constexpr std::size_t write_bytes_min = 512U << 10;
  /// Writes may be ahead of the average rate by this much.
  static constexpr span burst = std::chrono::minutes(4);

  /// An urgent write may exceed the budget by one file.
  bool allows(instant now, bool is_urgent) const {
    return paid_until_ <= now + burst + (is_urgent ? last_cost_ : span{});
  }
  void charge(std::size_t bytes, instant now) {
    last_cost_ = std::chrono::seconds(std::max(bytes, write_bytes_min) /
                                      bytes_per_second);
    paid_until_ = std::max(paid_until_, now) + last_cost_;
  }

private:
  instant paid_until_{};
  span last_cost_{};
};

} // namespace praetor::agent
