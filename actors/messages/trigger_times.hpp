#pragma once

// When each client was last woken for an unchanged list of services. Its next
// request may arrive on another loop, so the `blocking_queries` of all loops
// share this.

#include "protocol/base/time.hpp"

#include <array>
#include <atomic>
#include <cstddef>

namespace praetor::actors {

/// Its size is fixed. Clients that share a slot only delay each other's
/// triggers, by no more than `http::trigger_interval` from their requests.
class trigger_times {
public:
  void record(std::size_t client_hash, instant now) {
    slots_[client_hash % slots_.size()].store(now, std::memory_order_relaxed);
  }
  instant last(std::size_t client_hash) const {
    return slots_[client_hash % slots_.size()].load(std::memory_order_relaxed);
  }

private:
  std::array<std::atomic<instant>, 4096> slots_{};
};

} // namespace praetor::actors
