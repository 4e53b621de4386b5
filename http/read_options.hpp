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
};

} // namespace praetor::http
