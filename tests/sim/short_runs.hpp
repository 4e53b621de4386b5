#pragma once

#include "actors/sim/hunt.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <thread>

namespace praetor::tests {

/// A hunt with storms of five seconds, on all processors and without logs.
inline actors::sim::hunt_options short_runs() {
  spdlog::set_level(spdlog::level::off);
  actors::sim::hunt_options chosen;
  chosen.each.storm_time = std::chrono::seconds(5);
  chosen.jobs = std::max(1u, std::thread::hardware_concurrency());
  return chosen;
}

/// The same for a minute of the profile `applications` with three servers.
inline actors::sim::hunt_options application_runs() {
  auto options = short_runs();
  options.each.faults = actors::sim::find_profile("applications");
  options.each.storm_time = std::chrono::minutes(1);
  options.each.world.nodes = 3;
  return options;
}

} // namespace praetor::tests
