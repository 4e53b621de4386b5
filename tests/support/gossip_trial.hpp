#pragma once

// What the papers measure, on simulated pools: how soon a crash is detected,
// how often the living are accused, how fast news reaches everybody.

#include "tests/support/gossip_world.hpp"

namespace praetor::tests {

/// Disables Lifeguard's extensions, so that trials can compare with plain SWIM.
inline gossip::settings without_lifeguard(gossip::settings settings) {
  settings.awareness_max = 1;
  settings.suspicion_max_mult = 1;
  settings.buddy = false;
  settings.stall = span{};
  return settings;
}

/// Some members are slow: for a while they run, for a while they do not
/// (Lifeguard, section 5: anomalies of a duration at an interval).
struct slowness {
  std::size_t members = 0;
  span stalled_for{};
  span runs_for{};
};

struct accusations {
  std::size_t false_all = 0;     // living members that were declared failed
  std::size_t false_healthy = 0; // by members that were well, of such
};

/// A pool of that many runs for so long in that weather.
accusations count_accusations(gossip::settings chosen, std::size_t members,
                              gossip_weather weather, slowness slow, span time,
                              std::uint64_t seed);

struct detection {
  std::optional<span> first; // somebody knows
  std::optional<span> all;   // everybody knows
};

/// One member of a quiet pool crashes, or its host does.
detection detect_crash(gossip::settings chosen, std::size_t members,
                       bool host_answers, std::uint64_t seed);

/// The same with that many crashes, one after the other: who crashed is back
/// and known to all before the next does. Ends with one that nobody found.
std::vector<detection> detect_crashes(gossip::settings chosen,
                                      std::size_t members, bool host_answers,
                                      std::size_t crashes, std::uint64_t seed);

/// All join by way of one at once: until all know all.
std::optional<span> converge(gossip::settings chosen, std::size_t members,
                             gossip_weather weather, std::uint64_t seed);

/// One fires an event: until all have it.
std::optional<span> spread_event(gossip::settings chosen, std::size_t members,
                                 gossip_weather weather, std::uint64_t seed);

/// Half and half are cut off for that long: from the healing until all know
/// all again.
std::optional<span> heal_partition(gossip::settings chosen, std::size_t members,
                                   span cut_for, std::uint64_t seed);

/// What one pool takes in its life, with a quiet minute between each: all
/// join at once, one more joins, an event is fired, halves were cut off.
struct course {
  std::optional<span> joins;
  std::optional<span> newcomer;
  std::optional<span> event;
  std::optional<span> healing;
};
course observe_course(gossip::settings chosen, std::size_t members,
                      gossip_weather weather, span cut_for, std::uint64_t seed);

} // namespace praetor::tests
