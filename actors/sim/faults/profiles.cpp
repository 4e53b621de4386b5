// The kinds of faults in each profile.

#include "actors/sim/faults/faults.hpp"

namespace praetor::actors::sim {
namespace {

std::vector<fault_kind>
joined(std::initializer_list<std::vector<fault_kind>> x) {
  std::vector<fault_kind> all;
  for (auto& some : x)
    all.insert(all.end(), some.begin(), some.end());
  return all;
}

const std::vector<fault_kind>& paths() {
  using enum fault_kind;
  static const std::vector<fault_kind> all{cut,     split, isolate, bridge,
                                           one_way, flap,  clog};
  return all;
}
const std::vector<fault_kind>& ends() {
  using enum fault_kind;
  static const std::vector<fault_kind> all{
      crash, crash_leader, crash_in_save, crash_all, pause, pause_leader};
  return all;
}
const std::vector<fault_kind>& disk_faults() {
  using enum fault_kind;
  static const std::vector<fault_kind> all{
      sync_error, call_error,    read_error, full_disk,
      slow_disk,  crash_in_save, bit_rot,    stray_write};
  return all;
}
const std::vector<fault_kind>& clock_faults() {
  using enum fault_kind;
  static const std::vector<fault_kind> all{leap, drift, pause, pause_leader};
  return all;
}

} // namespace

const std::vector<profile>& profiles() {
  using enum fault_kind;
  static const std::vector<profile> all{
      {"everything", "all network, crash, disk and clock faults", true,
       joined({paths(), ends(), disk_faults(), clock_faults(), {transfer}})},
      {"calm", "no faults", false, {}},
      {"lossy", "lost, duplicated, delayed and reordered messages", true, {}},
      {"partitions", "network partitions and one-way link failures", true,
       joined({paths(), {transfer}})},
      {"crashes", "server crashes and pauses", false, ends()},
      {"disks", "I/O errors, torn writes, full disks and slow disks", false,
       joined({disk_faults(), {crash, crash_leader}})},
      {"clocks", "clock jumps, clock drift and pauses", false, clock_faults()},
      {"members", "partitions and crashes, with gossip and client agents", true,
       joined({paths(),
               {crash, crash_leader, crash_all, pause, pause_leader, transfer,
                crash_agent, pause_agent}}),
       true},
      {"sessions",
       "agents hold sessions; restarts, partitions, wall clock steps",
       false,
       {isolate, split, crash_all, pause_leader, transfer, crash_agent,
        wall_step},
       true,
       true},
      {"backlog",
       "appliers that lag by seconds, with partitions and crashes",
       false,
       {slow_apply, slow_apply, isolate, crash, crash_leader, transfer}},
      {.name = "applications",
       .about = "programs use HTTP and DNS through deploys and all faults",
       .has_bad_weather = true,
       .kinds = joined({paths(),
                        ends(),
                        disk_faults(),
                        {leap, drift, transfer, crash_agent, pause_agent,
                         wall_step, slow_apply}}),
       .has_members = true,
       .has_applications = true},
  };
  return all;
}

const profile* find_profile(std::string_view name) {
  for (auto& one : profiles())
    if (name == one.name)
      return &one;
  return nullptr;
}

} // namespace praetor::actors::sim
