#include "protocol/gossip/coordinate.hpp"

#include <algorithm>
#include <cmath>

namespace praetor::gossip {
namespace {

// Distances and times below this, in seconds, count as zero.
constexpr double nothing = 1.0e-6;

static_assert(latency_filter_size % 2 == 1, "a median is one of them");
static_assert(height_min > 0 && vivaldi_error_max > 0);

double length(const std::array<double, coordinate_dimensions>& v) {
  double sum = 0;
  for (auto x : v)
    sum += x * x;
  return std::sqrt(sum);
}

// A random number in [-0.5, 0.5).
double jitter(prng& chance) {
  constexpr std::uint64_t steps = 1ull << 53;
  return static_cast<double>(chance.below(steps)) / static_cast<double>(steps) -
         0.5;
}

struct direction {
  std::array<double, coordinate_dimensions> unit{};
  double magnitude = 0;
};

// The direction from `b` to `a`; a random one if both are at the same place.
direction direction_between(const coordinate& a, const coordinate& b,
                            prng& chance) {
  direction found;
  for (std::size_t i = 0; i < coordinate_dimensions; ++i)
    found.unit[i] = a.vector[i] - b.vector[i];
  found.magnitude = length(found.unit);
  if (found.magnitude > nothing) {
    for (auto& x : found.unit)
      x /= found.magnitude;
    return found;
  }
  found.magnitude = 0;
  for (auto& x : found.unit)
    x = jitter(chance);
  auto size = length(found.unit);
  if (size > nothing)
    for (auto& x : found.unit)
      x /= size;
  else
    found.unit = {1.0};
  return found;
}

// Moves `own` away from `other` by `force`, in seconds; towards it if negative.
void push(coordinate& own, double force, const coordinate& other,
          prng& chance) {
  auto away = direction_between(own, other, chance);
  for (std::size_t i = 0; i < coordinate_dimensions; ++i)
    own.vector[i] += away.unit[i] * force;
  if (away.magnitude > nothing)
    own.height = std::max(height_min,
                          (own.height + other.height) * force / away.magnitude +
                              own.height);
}

} // namespace

status coordinate_client::update(const std::string& name,
                                 const coordinate& where, span round_trip,
                                 prng& chance) {
  if (!is_valid(where))
    return fail(errc::bad_input,
                "the coordinate of " + name + " contains an infinity or a NaN");
  if (round_trip < span{} || round_trip > round_trip_max)
    return fail(errc::bad_input,
                "a round-trip time of " +
                    std::to_string(in_seconds(round_trip)) + " s to " + name +
                    " is not between 0 and " +
                    std::to_string(in_seconds(round_trip_max)) + " s");
  auto seconds = filtered(name, in_seconds(round_trip));
  pull(where, seconds, chance);
  adjust(where, seconds);
  gravitate(chance);
  // Huge coordinates of other members can make ours overflow: start again.
  if (!is_valid(own_))
    own_ = coordinate{};
  PRAETOR_ASSERT(own_.error <= vivaldi_error_max);
  PRAETOR_ASSERT(own_.height >= height_min);
  return {};
}

double coordinate_client::filtered(const std::string& name, double seconds) {
  auto& last = latencies_[name];
  if (last.count == latency_filter_size) {
    std::rotate(last.seconds.begin(), last.seconds.begin() + 1,
                last.seconds.end());
    --last.count;
  }
  last.seconds[last.count++] = static_cast<float>(seconds);
  PRAETOR_ASSERT(last.count <= latency_filter_size);
  auto sorted = last.seconds;
  std::sort(sorted.begin(),
            sorted.begin() + static_cast<std::ptrdiff_t>(last.count));
  return static_cast<double>(sorted[last.count / 2]);
}

// Vivaldi, figure 3: of two nodes, the less certain one moves further.
void coordinate_client::pull(const coordinate& other, double seconds,
                             prng& chance) {
  auto estimated = seconds_between(own_, other);
  seconds = std::max(seconds, nothing);
  auto wrongness = std::abs(estimated - seconds) / seconds;
  auto weight = own_.error / std::max(own_.error + other.error, nothing);
  auto error = vivaldi_error_gain * weight * wrongness +
               own_.error * (1.0 - vivaldi_error_gain * weight);
  // A NaN fails this comparison and becomes the maximum.
  own_.error = error < vivaldi_error_max ? error : vivaldi_error_max;
  push(own_, vivaldi_force_gain * weight * (seconds - estimated), other,
       chance);
}

void coordinate_client::adjust(const coordinate& other, double seconds) {
  samples_[next_sample_] = seconds - raw_distance(own_, other);
  next_sample_ = (next_sample_ + 1) % adjustment_window;
  double sum = 0;
  for (auto x : samples_)
    sum += x;
  own_.adjustment = sum / (2.0 * static_cast<double>(adjustment_window));
}

// Pulls us towards the origin, so that the whole pool does not drift away from
// it.
void coordinate_client::gravitate(prng& chance) {
  const coordinate origin;
  auto away = seconds_between(origin, own_) / gravity_rho;
  push(own_, -away * away, origin, chance);
}

} // namespace praetor::gossip
