#include "actors/agent/diagnostics/host.hpp"

#include "actors/config/host_node_id.hpp"
#include "actors/metrics/process.hpp"
#include "protocol/base/ascii.hpp"

#include <algorithm>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <sstream>
#include <sys/utsname.h>
#include <sys/vfs.h>

namespace praetor::actors {
namespace {

std::vector<std::string> split_on_whitespace(const std::string& text) {
  std::istringstream words(text);
  return {std::istream_iterator<std::string>(words), {}};
}

// The fields of one processor in /proc/cpuinfo, by name.
using cpuinfo_fields = std::map<std::string, std::string>;

std::vector<cpuinfo_fields> read_cpuinfo() {
  std::vector<cpuinfo_fields> processors;
  std::ifstream file("/proc/cpuinfo");
  for (std::string line; std::getline(file, line);) {
    auto colon = line.find(':');
    if (line.starts_with("processor"))
      processors.emplace_back();
    if (processors.empty() || colon == std::string::npos)
      continue;
    auto name = line.substr(0, line.find_last_not_of(" \t", colon - 1) + 1);
    processors.back()[name] = line.substr(std::min(colon + 2, line.size()));
  }
  return processors;
}

http::host_processor describe_processor(cpuinfo_fields fields) {
  auto integer = [&](const char* name) {
    return static_cast<int>(std::strtol(fields[name].c_str(), nullptr, 10));
  };
  http::host_processor processor;
  processor.vendor = fields["vendor_id"];
  processor.family = fields["cpu family"];
  processor.model = fields["model"];
  processor.model_name = fields["model name"];
  processor.physical_id = fields["physical id"];
  processor.core_id = fields["core id"];
  processor.microcode = fields["microcode"];
  processor.stepping = integer("stepping");
  processor.cache_size_kb = integer("cache size");
  processor.mhz = std::strtod(fields["cpu MHz"].c_str(), nullptr);
  processor.flags = split_on_whitespace(fields["flags"]);
  return processor;
}

std::string read_first_line(const char* path) {
  std::ifstream file(path);
  std::string line;
  std::getline(file, line);
  return line;
}

std::string os_release_field(const std::string& name) {
  std::ifstream file("/etc/os-release");
  for (std::string line; std::getline(file, line);)
    if (line.starts_with(name + "=")) {
      auto value = line.substr(name.size() + 1);
      std::erase(value, '"');
      return value;
    }
  return "";
}

int count_processes() {
  std::error_code failure;
  int count = 0;
  for (auto& entry : std::filesystem::directory_iterator("/proc", failure)) {
    auto name = entry.path().filename().string();
    count += std::all_of(name.begin(), name.end(), is_digit) ? 1 : 0;
  }
  return count;
}

http::host_system read_host_system() {
  utsname kernel{};
  uname(&kernel);
  timespec uptime{};
  clock_gettime(CLOCK_BOOTTIME, &uptime);
  http::host_system system;
  system.hostname = kernel.nodename;
  system.host_id = host_id("/");
  system.uptime_seconds = uptime.tv_sec;
  system.boot_time = boot_time();
  system.processes = count_processes();
  system.platform = os_release_field("ID");
  auto families = split_on_whitespace(os_release_field("ID_LIKE"));
  system.platform_family =
      families.empty() ? system.platform : families.front();
  // Debian's VERSION_ID lacks the point release.
  system.platform_version = system.platform == "debian"
                                ? read_first_line("/etc/debian_version")
                                : os_release_field("VERSION_ID");
  system.kernel_version = kernel.release;
  system.kernel_architecture = kernel.machine;
  return system;
}

// The magic numbers are those of statfs(2).
const char* file_system_name(long magic) {
  switch (magic) {
  case 0xEF53:
    return "ext2/ext3";
  case 0x58465342:
    return "xfs";
  case 0x9123683E:
    return "btrfs";
  case 0x794C7630:
    return "overlayfs";
  case 0x01021994:
    return "tmpfs";
  case 0x2FC12FC1:
    return "zfs";
  default:
    return "";
  }
}

} // namespace

// Lines have the form "Name: value kB", or "Name: value" for counts.
std::map<std::string, std::uint64_t> read_meminfo() {
  std::map<std::string, std::uint64_t> fields;
  std::ifstream file("/proc/meminfo");
  for (std::string line; std::getline(file, line);) {
    std::istringstream words(line);
    std::string name;
    std::uint64_t value = 0;
    std::string unit;
    if (words >> name >> value && !name.empty())
      fields[name.substr(0, name.size() - 1)] =
          words >> unit ? value * 1024 : value;
  }
  return fields;
}

http::host_disk read_disk_usage(const std::string& path) {
  struct statfs usage {};
  statfs(path.c_str(), &usage);
  auto block_bytes = static_cast<std::uint64_t>(usage.f_bsize);
  http::host_disk disk;
  disk.file_system = file_system_name(usage.f_type);
  disk.total_bytes = usage.f_blocks * block_bytes;
  disk.free_bytes = usage.f_bavail * block_bytes;
  disk.used_bytes = (usage.f_blocks - usage.f_bfree) * block_bytes;
  disk.total_inodes = usage.f_files;
  disk.free_inodes = usage.f_ffree;
  return disk;
}

http::host_info read_host_info() {
  http::host_info host;
  timespec now{};
  clock_gettime(CLOCK_REALTIME, &now);
  host.collected_at = wall_ns{now.tv_sec} * 1'000'000'000 + now.tv_nsec;
  host.memory = read_meminfo();
  for (auto& fields : read_cpuinfo())
    host.processors.push_back(describe_processor(std::move(fields)));
  host.system = read_host_system();
  host.system.is_virtual_machine =
      !host.processors.empty() &&
      std::ranges::count(host.processors.front().flags, "hypervisor") > 0;
  host.disk = read_disk_usage("/");
  return host;
}

} // namespace praetor::actors
