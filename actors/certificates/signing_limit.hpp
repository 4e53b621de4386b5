#pragma once

#include "http/ca/config_keys.hpp"
#include "protocol/base/fair/fair_rate.hpp"
#include "protocol/base/result.hpp"

#include <algorithm>
#include <fmt/format.h>

namespace praetor::actors {

/// Enforces the `CSRMaxPerSecond` of the current CA configuration.
class signing_limit {
public:
  /// `default_rate` applies if the configuration has none. 0 means no limit.
  explicit signing_limit(double default_rate) : default_rate_(default_rate) {}

  /// Counts one signature, or fails with `errc::unavailable`.
  status take(const std::string& config_json, client_id client, instant now) {
    constexpr double burst_max = 1e6;
    auto rate = http::ca::signing_rate(config_json).value_or(default_rate_);
    const fair_rate full(rate,
                         static_cast<int>(std::clamp(rate, 1.0, burst_max)));
    if (!bucket_.has_limits_of(full))
      bucket_ = full;
    if (rate == 0 || bucket_.take(client, now))
      return {};
    return fail(
        errc::unavailable,
        fmt::format(
            "the rate limit of {} certificate requests per second is exceeded",
            rate));
  }

private:
  double default_rate_;
  fair_rate bucket_{0, 0};
};

} // namespace praetor::actors
