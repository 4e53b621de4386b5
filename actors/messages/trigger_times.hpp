#pragma once

// When each recent index first ended a query for an unchanged list of services.
// A client's next request names that index, so pacing needs no client identity.
// The request may arrive on another loop, so all loops share this.

#include "protocol/base/time.hpp"

#include <cstdint>
#include <map>
#include <mutex>

namespace praetor::actors {

class trigger_times {
public:
  /// Clients with `index` get no trigger before `next`, unless an earlier time
  /// is recorded.
  void record(std::uint64_t index, instant next, instant now) {
    const std::scoped_lock guard(mutex_);
    while (!next_.empty() && next_.begin()->second <= now &&
           next_.begin()->first != index)
      next_.erase(next_.begin());
    next_.emplace(index, next);
  }
  /// The earliest time of a trigger for a client with `index`.
  instant next(std::uint64_t index, instant now) const {
    const std::scoped_lock guard(mutex_);
    const auto found = next_.find(index);
    return found == next_.end() ? now : found->second;
  }

private:
  mutable std::mutex mutex_;
  std::map<std::uint64_t, instant> next_;
};

} // namespace praetor::actors
