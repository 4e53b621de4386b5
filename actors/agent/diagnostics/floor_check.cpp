#include "actors/agent/diagnostics/floor_check.hpp"

#include "protocol/doctor/diagnosis.hpp"
#include "storage/state/discovery/floors.hpp"

#include <fmt/format.h>

namespace praetor::actors {
namespace {

constexpr job_kind health_floor_job{
    .name = "health-floor",
    .problem = "MinHealthyPercent is holding failing instances in answers",
    .advice = "Repair what their checks have in common. Deregister instances "
              "that will not return, or put them into maintenance.",
    .grace = {},
    .is_leader_only = true};

} // namespace

void poll_floors(const shared_state& shared) {
  auto state = shared.state.newest();
  if (!state->floors || !shared.raft.is_leader()) {
    shared.jobs.forget(health_floor_job);
    return;
  }
  auto services = state->floors->holding_services();
  std::vector<std::string> parts;
  for (const auto& name : services) {
    auto floor = floor_of(*state, name);
    const bool has_instances = floor.instances.held > 0;
    const auto& counts = has_instances ? floor.instances : floor.proxies;
    parts.push_back(fmt::format(
        "{} ({} of {} {} passing, {} held)", name, counts.passing,
        counts.counted, has_instances ? "instances" : "proxies", counts.held));
  }
  if (parts.empty())
    shared.jobs.succeed(health_floor_job);
  else
    shared.jobs.fail(health_floor_job, health::listed(parts));
}

} // namespace praetor::actors
