#pragma once

// Enforces the operator's rate limits on a server. A rejection costs about as
// much as a response, so a client that retries at once would keep the server
// as busy as before. Rejections are therefore delayed.

#include "actors/runtime/loop.hpp"
#include "actors/serving/open_request.hpp"
#include "actors/serving/serving.hpp"
#include "protocol/base/fair/fair_quota.hpp"
#include "protocol/base/token_bucket.hpp"
#include "storage/state/clients/limits.hpp"

#include <mutex>

namespace praetor::http {
struct routed;
}

namespace praetor::actors {

inline constexpr span throttle_delay = std::chrono::seconds(1);
/// A delayed rejection occupies a connection that other programs of its host
/// may need. Beyond this many for one host, the delay is therefore brief.
inline constexpr std::size_t long_rejections_per_host_max = 32;
inline constexpr span brief_throttle_delay = std::chrono::milliseconds(50);
/// Delayed rejections per server. Further ones are sent at once.
inline constexpr std::size_t delayed_rejections_max = 4096;

/// The buckets of the limits. All loops share them, but only the requests of
/// limited clients take the lock.
class limit_buckets {
public:
  bool take(const storage::client_limit_ptr& limit,
            const storage::client_limit_table& current, instant now);
  fair_quota& delayed() { return delayed_; }

private:
  fair_quota delayed_{delayed_rejections_max};
  std::mutex mutex_;
  std::map<storage::client_limit_ptr, token_bucket> buckets_;
  instant latest_; // the loops' clocks differ slightly
};

/// Responds to each request after a fixed delay.
using rejection_timer_actor =
    caf::typed_actor<caf::replies_to<at::watch>::with<bool>,
                     caf::reacts_to<at::expire>>;

/// The state of one loop.
struct client_throttle {
  std::shared_ptr<limit_buckets> buckets;
  io::loop* loop = nullptr;
  rejection_timer_actor timer = {}; // spawned on first use
  rejection_timer_actor brief_timer = {};
};

inline bool has_client_limits(const serving_parts& with) {
  return with.throttle && with.readers->newest().shared()->client_limits;
}

/// A token that can write ACLs can give itself any permission.
bool is_management_token(const serving_parts& with, const std::string& token);

/// Counts a request against the limits of its host and its token. Returns the
/// limit that it exceeds, or null. No `token`: only the host's limits apply.
storage::client_limit_ptr exceeded_limit(const serving_parts& with,
                                         const model::author& sender,
                                         const std::string* token);

/// Calls `reject` in a later turn of `self`. Returns false instead if too many
/// rejections are waiting.
bool delay_rejection(caf::scheduled_actor* self, const serving_parts& with,
                     client_id client, bool is_brief,
                     const std::function<void()>& reject);

/// Returns true if the request exceeds a limit. It then gets status 429.
bool throttle_request(const open_request& call, const serving_parts& with,
                      const http::request& request, const http::routed& routed,
                      const std::string& token);

} // namespace praetor::actors
