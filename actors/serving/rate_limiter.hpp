#pragma once

// Implements `limits.request_limits` on a server. All loops share one limiter.

#include "actors/serving/serving.hpp"
#include "protocol/base/fair/fair_rate.hpp"

#include <atomic>
#include <mutex>

namespace praetor::http {
struct routed;
}

namespace praetor::actors {

enum class rate_class : std::uint8_t { read, write };

class server_rate_limiter {
public:
  enum class verdict : std::uint8_t { within_limit, tolerated, rejected };

  /// Unchanged settings do not refill the buckets.
  void configure(const server_rate_settings& settings);
  bool is_enabled() const { return is_enabled_; }
  verdict count(rate_class kind, client_id client, instant now);

private:
  std::atomic<bool> is_enabled_ = false;
  std::mutex mutex_; // guards what follows
  server_rate_settings settings_;
  std::optional<fair_rate> reads_; // empty: no limit
  std::optional<fair_rate> writes_;
  instant latest_; // the loops' clocks differ slightly
};

/// Counts a request. Returns the response that rejects it, or null.
http::rendered_ptr apply_rate_limit(const serving_parts& with, rate_class kind,
                                    client_id client);

/// Whether neither a rate limit nor an overload may reject the request.
bool is_exempt_from_limits(const http::request& request,
                           const http::routed& routed);

/// Classifies and counts an API request, unless its endpoint is exempt.
http::rendered_ptr apply_rate_limit(const serving_parts& with,
                                    const http::request& request,
                                    const http::routed& routed,
                                    client_id client);

} // namespace praetor::actors
