#pragma once

// The consistency, blocking and caching options of a read.

#include "protocol/base/ids.hpp"
#include "protocol/base/time.hpp"

#include <cstdint>
#include <string>

namespace praetor::http {

/// How fresh a read must be. Consul's three modes.
enum class consistency : std::uint8_t { leader, stale, consistent };

/// The directives of Cache-Control that limit the age of a cached response.
struct cache_limits {
  span max_age = span::max();
  span stale_if_error = span::min();
  bool must_revalidate = false;

  bool accepts(span age) const { return !must_revalidate && age <= max_age; }
  bool accepts_after_error(span age) const { return age <= stale_if_error; }
};

/// What every read may carry beside its own parameters.
struct read_options {
  consistency level = consistency::leader;
  modify_index index = 0; // wait for a newer answer; 0: do not wait
  span wait{};            // for at most so long
  bool cached = false;
  /// On whose behalf; only where access control is on, as in all actions.
  std::string token = {};
  /// A stale read needs a leader contact this recent; 0: no limit.
  span max_stale{};
  cache_limits limits = {};
  /// A server answers this `?cached` read without contacting the leader.
  bool is_cache_hit = false;
  /// Every client that receives the response has sent exactly `index`.
  bool has_sole_index = true;
  /// A read in the default mode that becomes a stale one during an outage.
  bool is_stale_in_outage = false;
};

/// Programs use a new index of one query as the signal to repeat others, so a
/// blocking query reports it even with an unchanged result. Such responses to a
/// client are about this far apart, which combines the changes of a deploy.
inline constexpr span trigger_interval = std::chrono::seconds(1);

/// Marks an agent's request on behalf of any number of its clients.
inline constexpr const char* view_version_header = "X-Praetor-View-Version";
/// In such a request: all of those clients have sent the same index.
inline constexpr const char* sole_index_header = "X-Praetor-View-Sole-Index";

/// What `?cached` is told: whether the answer was kept from before.
enum class cache_use : std::uint8_t { none, miss, hit };

/// What every answer of a read tells about its source.
struct read_source {
  modify_index index = 0;
  bool leader_known = true;
  std::uint64_t last_contact_ms = 0;
  consistency level = consistency::leader;
  bool tells_consistency = false;
  cache_use cache = cache_use::none;
  // These two describe this agent's cache, and are not sent between nodes.
  span age{};
  bool is_cache_only = false; // the response has no X-Consul-Index and the like

  /// Describes a response that no server could confirm for this long.
  void mark_outdated(span unconfirmed) {
    cache = cache_use::hit;
    age = unconfirmed;
    leader_known = false;
    last_contact_ms = static_cast<std::uint64_t>(
        std::chrono::ceil<std::chrono::milliseconds>(unconfirmed).count());
  }
};

} // namespace praetor::http
