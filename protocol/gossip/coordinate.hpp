#pragma once

// Network coordinates, which predict round-trip times: Vivaldi (Dabek and
// others, 2004) with heights, the adjustment of Lee and others (2010), and the
// latency filter and gravity of Ledlie and others (2007), as Consul's `rtt`
// expects.

#include "protocol/base/prng.hpp"
#include "protocol/base/result.hpp"
#include "protocol/base/time.hpp"
#include "protocol/model/coordinate.hpp"

#include <array>
#include <cstddef>
#include <map>
#include <string>
#include <vector>

namespace praetor::gossip {

using model::coordinate;
using model::coordinate_dimensions;
using model::distance;
using model::height_min;
using model::is_valid;
using model::vivaldi_error_max;

/// How far one measurement moves the error, and the coordinate.
inline constexpr double vivaldi_error_gain = 0.25;
inline constexpr double vivaldi_force_gain = 0.25;
inline constexpr std::size_t adjustment_window = 20;
/// The median of this many recent round trips to a member is used.
inline constexpr std::size_t latency_filter_size = 3;
/// In seconds. The pull of the origin is (our distance from it / this) squared.
inline constexpr double gravity_rho = 150.0;
/// Longer round trips are rejected.
inline constexpr span round_trip_max = std::chrono::seconds(10);

/// Maintains our own coordinate from round trips to other members.
class coordinate_client {
public:
  const coordinate& own() const { return own_; }

  /// Moves our coordinate after a round trip to that member, whose coordinate
  /// is `where`. Rejects values that would corrupt ours.
  status update(const std::string& name, const coordinate& where,
                span round_trip, prng& chance);
  /// Forgets the round trips to a member that is gone.
  void forget(const std::string& name) { latencies_.erase(name); }

  friend bool operator==(const coordinate_client&,
                         const coordinate_client&) = default;

private:
  struct recent {
    std::array<float, latency_filter_size> seconds{};
    std::size_t count = 0;
    friend bool operator==(const recent&, const recent&) = default;
  };

  double filtered(const std::string& name, double seconds);
  void pull(const coordinate& other, double seconds, prng& chance);
  void adjust(const coordinate& other, double seconds);
  void gravitate(prng& chance);

  coordinate own_;
  std::map<std::string, recent> latencies_;
  std::array<double, adjustment_window> samples_{};
  std::size_t next_sample_ = 0;
};

} // namespace praetor::gossip
