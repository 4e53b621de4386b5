#pragma once

// The response of GET /v1/agent/host. Its field names are those of gopsutil,
// the library that Consul uses.

#include "http/rendered.hpp"
#include "protocol/base/wall_time.hpp"

#include <map>

namespace praetor::http {

/// One processor of /proc/cpuinfo.
struct host_processor {
  std::string vendor;
  std::string family;
  std::string model;
  std::string model_name;
  std::string physical_id;
  std::string core_id;
  std::string microcode;
  int stepping = 0;
  int cache_size_kb = 0;
  double mhz = 0;
  std::vector<std::string> flags;
};

struct host_system {
  std::string hostname;
  std::string host_id;
  std::int64_t uptime_seconds = 0;
  std::int64_t boot_time = 0; // Unix time in seconds
  int processes = 0;
  std::string platform;
  std::string platform_family;
  std::string platform_version;
  std::string kernel_version;
  std::string kernel_architecture;
  bool is_virtual_machine = false;
};

/// Usage of the root file system.
struct host_disk {
  std::string file_system;
  std::uint64_t total_bytes = 0;
  std::uint64_t free_bytes = 0; // excluding the blocks reserved for root
  std::uint64_t used_bytes = 0;
  std::uint64_t total_inodes = 0;
  std::uint64_t free_inodes = 0;
};

struct host_info {
  /// The fields of /proc/meminfo by name, with sizes converted to bytes.
  std::map<std::string, std::uint64_t> memory;
  std::vector<host_processor> processors;
  host_system system;
  host_disk disk;
  wall_ns collected_at = 0;
};

/// The memory that is neither free nor a cache, from `host_info::memory`.
std::uint64_t used_memory(std::map<std::string, std::uint64_t> meminfo);

rendered_ptr render_host(const host_info& host, bool pretty);

} // namespace praetor::http
