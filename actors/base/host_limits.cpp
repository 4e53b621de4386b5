#include "actors/base/host_limits.hpp"

#include <algorithm>
#include <fstream>
#include <sched.h>
#include <string>
#include <sys/resource.h>
#include <thread>
#include <unistd.h>

namespace praetor::actors {
namespace {

// Version 1 reports "no limit" as a number near 2^63.
constexpr std::int64_t cgroup_unlimited_min = std::int64_t{1} << 62;

// From lines like "4:cpu,cpuacct:/docker/1f". Version 2 has no controller name.
std::string own_cgroup(const std::string& controller) {
  std::ifstream in("/proc/self/cgroup");
  for (std::string line; std::getline(in, line);) {
    auto names = line.find(':') + 1;
    auto path = line.find(":/", names);
    if (path == line.npos)
      continue;
    auto list = "," + line.substr(names, path - names) + ",";
    if (list.find("," + controller + ",") != list.npos)
      return line.substr(path + 1);
  }
  return {};
}

// The lowest number in this file of our group and those above it; 0 if none has
// a limit. In a container the path may be the host's, with only the root there.
// With `field`, the number follows that word.
std::int64_t lowest_cgroup_limit(const std::string& controller,
                                 const std::string& file,
                                 const std::string& root = cgroup_root,
                                 const std::string& field = {}) {
  std::int64_t lowest = 0;
  for (auto group = own_cgroup(controller);; group.resize(group.rfind('/'))) {
    auto path = root + controller;
    std::ifstream in(path.append(group).append("/").append(file));
    for (std::string word; word != field && in;)
      in >> word;
    // "max" and -1 mean no limit, too.
    if (std::int64_t limit = 0;
        in >> limit && limit > 0 && limit < cgroup_unlimited_min)
      lowest = lowest == 0 ? limit : std::min(lowest, limit);
    if (group.empty())
      return lowest;
  }
}

} // namespace

unsigned usable_cores() {
  cpu_set_t allowed;
  // Fails on a machine with more cores than the set holds.
  if (::sched_getaffinity(::getpid(), sizeof allowed, &allowed) != 0)
    return std::max(std::thread::hardware_concurrency(), 1u);
  return static_cast<unsigned>(std::max(CPU_COUNT(&allowed), 1));
}

bool has_cpu_quota() {
  return lowest_cgroup_limit("", "cpu.max") > 0 ||
         lowest_cgroup_limit("cpu", "cpu.cfs_quota_us") > 0;
}

// Above memory.high, the kernel stalls the process. Under version 1, a
// container sees the limits of its parents only in memory.stat.
std::uint64_t container_memory_max(const std::string& root) {
  std::int64_t lowest = 0;
  for (auto limit :
       {lowest_cgroup_limit("", "memory.max", root),
        lowest_cgroup_limit("", "memory.high", root),
        lowest_cgroup_limit("memory", "memory.limit_in_bytes", root),
        lowest_cgroup_limit("memory", "memory.stat", root,
                            "hierarchical_memory_limit")})
    if (limit > 0 && (lowest == 0 || limit < lowest))
      lowest = limit;
  return static_cast<std::uint64_t>(lowest);
}

std::uint64_t usable_memory() {
  auto lowest = static_cast<std::uint64_t>(::sysconf(_SC_PHYS_PAGES)) *
                static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE));
  if (auto limit = container_memory_max(); limit > 0)
    lowest = std::min(lowest, limit);
  for (auto resource : {RLIMIT_DATA, RLIMIT_AS})
    if (rlimit limit{}; ::getrlimit(resource, &limit) == 0)
      lowest = std::min<std::uint64_t>(lowest, limit.rlim_cur);
  return lowest;
}

} // namespace praetor::actors
