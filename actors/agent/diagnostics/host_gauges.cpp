#include "actors/agent/diagnostics/host_gauges.hpp"

#include "actors/agent/diagnostics/host.hpp"

#include <fstream>

namespace praetor::actors {
namespace {

std::uint64_t rounded_percent(std::uint64_t part, std::uint64_t whole) {
  constexpr std::uint64_t hundred = 100;
  return whole == 0
             ? 0
             : std::min(hundred, ((part * hundred) + (whole / 2)) / whole);
}

} // namespace

void host_gauges::update(metrics_registry& metrics, const std::string& data_dir,
                         instant now) {
  if (now < due_)
    return;
  due_ = now + metrics_interval;
  update_cpu(metrics);
  auto memory = read_meminfo();
  auto used = http::used_memory(memory);
  auto disk = read_disk_usage(data_dir.empty() ? "/" : data_dir);
  std::uint64_t uptime = 0;
  std::ifstream("/proc/uptime") >> uptime;
  const std::map<std::string, std::uint64_t> gauges = {
      {"host.memory.total", memory["MemTotal"]},
      {"host.memory.available", memory["MemAvailable"]},
      {"host.memory.free", memory["MemFree"]},
      {"host.memory.used", used},
      {"host.memory.used_percent", rounded_percent(used, memory["MemTotal"])},
      {"host.disk.size", disk.total_bytes},
      {"host.disk.used", disk.used_bytes},
      {"host.disk.available", disk.free_bytes},
      {"host.disk.used_percent",
       rounded_percent(disk.used_bytes, disk.used_bytes + disk.free_bytes)},
      {"host.disk.inodes_percent",
       rounded_percent(disk.total_inodes - disk.free_inodes,
                       disk.total_inodes)},
      {"host.uptime", uptime},
  };
  for (const auto& [name, value] : gauges)
    metrics.hold(name, value);
}

void host_gauges::update_cpu(metrics_registry& metrics) {
  cpu_ticks current;
  std::string label;
  std::uint64_t nice = 0;
  std::uint64_t irq = 0;
  std::uint64_t soft_irq = 0;
  std::uint64_t steal = 0;
  std::ifstream file("/proc/stat");
  if (!(file >> label >> current.user >> nice >> current.system >>
        current.idle >> current.iowait >> irq >> soft_irq >> steal))
    return;
  current.total = current.user + nice + current.system + current.idle +
                  current.iowait + irq + soft_irq + steal;
  auto before = std::exchange(ticks_, current);
  // The kernel's iowait counter can decrease.
  auto since = [&](std::uint64_t cpu_ticks::*field) {
    return current.*field - std::min(current.*field, before.*field);
  };
  auto total = since(&cpu_ticks::total);
  auto hold = [&](const char* name, std::uint64_t ticks) {
    metrics.hold(name, rounded_percent(ticks, total));
  };
  hold("host.cpu.user", since(&cpu_ticks::user));
  hold("host.cpu.system", since(&cpu_ticks::system));
  hold("host.cpu.idle", since(&cpu_ticks::idle));
  hold("host.cpu.iowait", since(&cpu_ticks::iowait));
  hold("host.cpu.total", total - std::min(total, since(&cpu_ticks::idle)));
}

} // namespace praetor::actors
