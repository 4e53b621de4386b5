#pragma once

// The share of the machine that this process may use: its CPU affinity, and the
// limits of its control groups (cgroups(7)), version 1 or 2.

#include <cstdint>
#include <string>

namespace praetor::actors {

inline constexpr const char* cgroup_root = "/sys/fs/cgroup/";

/// The cores that this process may run on; at least 1.
unsigned usable_cores();

/// Whether its control group, or one above it, limits CPU time.
bool has_cpu_quota();

/// The lowest memory limit of those groups, in bytes; 0: there is none.
std::uint64_t container_memory_max(const std::string& root = cgroup_root);

/// The bytes that this process can allocate: the lowest of that limit, its
/// resource limits and the host's memory.
std::uint64_t usable_memory();

} // namespace praetor::actors
