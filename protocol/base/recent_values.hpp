#pragma once

// The latest values of a series, from which quantiles are told.

#include "protocol/base/assert.hpp"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <vector>

namespace praetor {

class recent_values {
public:
  static constexpr std::size_t size_max = 256;

  void add(double value) {
    if (values_.size() < size_max)
      values_.push_back(value);
    else
      values_[next_] = value;
    next_ = (next_ + 1) % size_max;
  }
  /// The smallest value that is not below this share of all; none without any.
  std::optional<double> quantile(double share) const {
    PRAETOR_ASSERT(share >= 0 && share <= 1);
    if (values_.empty())
      return std::nullopt;
    auto sorted = values_;
    auto at =
        static_cast<std::size_t>(share * static_cast<double>(sorted.size()));
    auto place = sorted.begin() +
                 static_cast<std::ptrdiff_t>(std::min(at, sorted.size() - 1));
    std::nth_element(sorted.begin(), place, sorted.end());
    return *place;
  }

private:
  std::vector<double> values_;
  std::size_t next_ = 0; // to be replaced, once there are `size_max`
};

} // namespace praetor
