#include "http/records/agent/host.hpp"

#include "http/json/write.hpp"
#include "http/replies.hpp"

#include <algorithm>

namespace praetor::http {
namespace {

// JSON fields that copy a field of /proc/meminfo unchanged.
constexpr std::pair<const char*, const char*> copied_memory_fields[] = {
    {"writeback", "Writeback"},
    {"dirty", "Dirty"},
    {"writebacktmp", "WritebackTmp"},
    {"shared", "Shmem"},
    {"slab", "Slab"},
    {"sreclaimable", "SReclaimable"},
    {"sunreclaim", "SUnreclaim"},
    {"pagetables", "PageTables"},
    {"swapcached", "SwapCached"},
    {"commitlimit", "CommitLimit"},
    {"committedas", "Committed_AS"},
    {"hightotal", "HighTotal"},
    {"highfree", "HighFree"},
    {"lowtotal", "LowTotal"},
    {"lowfree", "LowFree"},
    {"swaptotal", "SwapTotal"},
    {"swapfree", "SwapFree"},
    {"mapped", "Mapped"},
    {"vmalloctotal", "VmallocTotal"},
    {"vmallocused", "VmallocUsed"},
    {"vmallocchunk", "VmallocChunk"},
    {"hugepagestotal", "HugePages_Total"},
    {"hugepagesfree", "HugePages_Free"},
    {"hugepagesize", "Hugepagesize"},
};

double percentage(std::uint64_t part, std::uint64_t whole) {
  return whole == 0
             ? 0
             : 100.0 * static_cast<double>(part) / static_cast<double>(whole);
}

void write_memory(json_writer& json, const host_info& host) {
  auto meminfo = [&](const char* name) -> std::uint64_t {
    auto found = host.memory.find(name);
    return found == host.memory.end() ? 0 : found->second;
  };
  auto total = meminfo("MemTotal");
  auto cached = meminfo("Cached") + meminfo("SReclaimable");
  auto used = used_memory(host.memory);
  json.begin_object();
  json.field("total", total);
  json.field("available", meminfo("MemAvailable"));
  json.field("used", used);
  json.key("usedPercent");
  json.number(percentage(used, total));
  json.field("free", meminfo("MemFree"));
  json.field("active", meminfo("Active"));
  json.field("inactive", meminfo("Inactive"));
  // Wired and laundry memory exist only on BSD systems.
  json.field("wired", 0);
  json.field("laundry", 0);
  json.field("buffers", meminfo("Buffers"));
  json.field("cached", cached);
  for (auto& [json_name, kernel_name] : copied_memory_fields) {
    json.key_text(json_name);
    json.number(meminfo(kernel_name));
  }
  json.end_object();
}

void write_processors(json_writer& json,
                      const std::vector<host_processor>& processors) {
  int number = 0;
  json.begin_array();
  for (auto& processor : processors) {
    json.begin_object();
    json.field("cpu", number++);
    json.field("vendorId", processor.vendor);
    json.field("family", processor.family);
    json.field("model", processor.model);
    json.field("stepping", processor.stepping);
    json.field("physicalId", processor.physical_id);
    json.field("coreId", processor.core_id);
    json.field("cores", 1); // every core is listed separately
    json.field("modelName", processor.model_name);
    json.key("mhz");
    json.number(processor.mhz);
    json.field("cacheSize", processor.cache_size_kb);
    json.key("flags");
    json.begin_array();
    for (auto& flag : processor.flags)
      json.string(flag);
    json.end_array();
    json.field("microcode", processor.microcode);
    json.end_object();
  }
  json.end_array();
}

void write_system(json_writer& json, const host_system& system) {
  json.begin_object();
  json.field("hostname", system.hostname);
  json.field("uptime", system.uptime_seconds);
  json.field("bootTime", system.boot_time);
  json.field("procs", system.processes);
  json.field("os", "linux");
  json.field("platform", system.platform);
  json.field("platformFamily", system.platform_family);
  json.field("platformVersion", system.platform_version);
  json.field("kernelVersion", system.kernel_version);
  json.field("kernelArch", system.kernel_architecture);
  json.field("virtualizationSystem", "");
  json.field("virtualizationRole", system.is_virtual_machine ? "guest" : "");
  json.field("hostid", system.host_id);
  json.end_object();
}

void write_disk(json_writer& json, const host_disk& disk) {
  auto used_inodes = disk.total_inodes - disk.free_inodes;
  json.begin_object();
  json.field("path", "/");
  json.field("fstype", disk.file_system);
  json.field("total", disk.total_bytes);
  json.field("free", disk.free_bytes);
  json.field("used", disk.used_bytes);
  json.key("usedPercent");
  json.number(percentage(disk.used_bytes, disk.used_bytes + disk.free_bytes));
  json.field("inodesTotal", disk.total_inodes);
  json.field("inodesUsed", used_inodes);
  json.field("inodesFree", disk.free_inodes);
  json.key("inodesUsedPercent");
  json.number(percentage(used_inodes, disk.total_inodes));
  json.end_object();
}

} // namespace

std::uint64_t used_memory(std::map<std::string, std::uint64_t> meminfo) {
  auto unused = meminfo["MemFree"] + meminfo["Buffers"] + meminfo["Cached"] +
                meminfo["SReclaimable"];
  return meminfo["MemTotal"] - std::min(meminfo["MemTotal"], unused);
}

rendered_ptr render_host(const host_info& host, bool pretty) {
  std::string body;
  json_writer json(body, pretty);
  json.begin_object();
  json.key("Memory");
  write_memory(json, host);
  json.key("CPU");
  write_processors(json, host.processors);
  json.key("Host");
  write_system(json, host.system);
  json.key("Disk");
  write_disk(json, host.disk);
  json.field("CollectionTime", host.collected_at);
  json.key("Errors");
  json.null();
  json.end_object();
  return json_reply(std::move(body), pretty);
}

} // namespace praetor::http
