#pragma once

// Admission to a shared resource from which nothing can be evicted, such as
// pending requests. One client may use the whole limit. Beyond the limit lies a
// reserve of a quarter, of which a client must leave as much as it holds in
// total. The client that has exhausted the limit therefore gets none of it.

#include "protocol/base/assert.hpp"
#include "protocol/base/fair/client_id.hpp"

#include <memory>
#include <mutex>
#include <unordered_map>

namespace praetor {

/// Releases its part of a quota when the last copy is destroyed, which may
/// happen on any thread and after the end of the quota.
using quota_lease = std::shared_ptr<const void>;

struct quota_request {
  std::size_t limit = 0;
  std::size_t total = 0; // of all clients
  std::size_t held = 0;  // by this client
  std::size_t cost = 0;
};

inline bool fits_fair_share(const quota_request& request) {
  const auto& [limit, total, held, cost] = request;
  return total == 0 || total + cost <= limit ||
         total + held + (2 * cost) <= limit + (limit / 4);
}

/// The cost of a waiting request in a quota that counts requests. Its text may
/// be a thousand times as long as that of an ordinary one.
inline std::size_t request_units(std::size_t text_bytes) {
  constexpr std::size_t unit_bytes = 512;
  return 1 + (text_bytes / unit_bytes);
}

class fair_quota {
public:
  explicit fair_quota(std::size_t limit) : limit_(limit) {}

  /// Returns null if the client is rejected. An unused quota admits any cost.
  quota_lease acquire(client_id client, std::size_t cost = 1) {
    PRAETOR_ASSERT(cost > 0);
    const std::scoped_lock lock(usage_->mutex);
    auto found = usage_->by_client.find(client);
    auto held = found == usage_->by_client.end() ? 0 : found->second;
    if (!fits_fair_share({limit_, usage_->total, held, cost}))
      return nullptr;
    usage_->by_client[client] += cost;
    usage_->total += cost;
    return {usage_.get(), [shared = usage_, client, cost](const void*) {
              shared->release(client, cost);
            }};
  }

  std::size_t held_by(client_id client) const {
    const std::scoped_lock lock(usage_->mutex);
    auto found = usage_->by_client.find(client);
    return found == usage_->by_client.end() ? 0 : found->second;
  }

  std::size_t used() const {
    const std::scoped_lock lock(usage_->mutex);
    return usage_->total;
  }

private:
  struct usage {
    std::mutex mutex;
    std::unordered_map<client_id, std::size_t> by_client;
    std::size_t total = 0;

    void release(client_id client, std::size_t cost) {
      const std::scoped_lock lock(mutex);
      auto& held = by_client.at(client);
      PRAETOR_ASSERT(held >= cost);
      total -= cost;
      held -= cost;
      if (held == 0)
        by_client.erase(client);
    }
  };

  std::size_t limit_;
  std::shared_ptr<usage> usage_ = std::make_shared<usage>();
};

} // namespace praetor
