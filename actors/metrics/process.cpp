#include "actors/metrics/process.hpp"

#include "actors/base/descriptors.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <sstream>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

namespace praetor::actors {
namespace {

constexpr double microseconds = 1e6;

double seconds_of(const timeval& time) {
  return static_cast<double>(time.tv_sec) +
         static_cast<double>(time.tv_usec) / microseconds;
}

double processor_seconds() {
  rusage used{};
  ::getrusage(RUSAGE_SELF, &used);
  return seconds_of(used.ru_utime) + seconds_of(used.ru_stime);
}

// When this process was started, in clock ticks since the machine was. The name
// of the program is in brackets and may have blanks.
double start_ticks() {
  constexpr int fields_before = 19; // of proc(5), behind the name
  std::ifstream in("/proc/self/stat");
  std::string text(std::istreambuf_iterator<char>(in), {});
  std::istringstream rest(text.substr(text.rfind(')') + 1));
  std::string field;
  for (int i = 0; i < fields_before; ++i)
    rest >> field;
  double found = 0;
  rest >> found;
  return found;
}

} // namespace

std::uint64_t open_descriptors() {
  // Linux 6.2 and later tell their number as the folder's size. Reading a
  // folder of thousands takes tens of milliseconds.
  struct stat folder {};
  if (::stat("/proc/self/fd", &folder) == 0 && folder.st_size > 0)
    return static_cast<std::uint64_t>(folder.st_size);
  namespace fs = std::filesystem;
  std::error_code failed;
  fs::directory_iterator all("/proc/self/fd", failed);
  // One of them reads the folder.
  return failed ? 0
                : static_cast<std::uint64_t>(std::distance(fs::begin(all), {}) -
                                             1);
}

process_memory read_own_memory() {
  std::ifstream in("/proc/self/statm");
  process_memory pages;
  in >> pages.virtual_bytes >> pages.resident_bytes;
  auto size = static_cast<std::uint64_t>(sysconf(_SC_PAGESIZE));
  return {pages.virtual_bytes * size, pages.resident_bytes * size};
}

std::int64_t boot_time() {
  std::ifstream in("/proc/stat");
  std::string word;
  std::int64_t found = 0;
  while (in >> word)
    if (word == "btime" && in >> found)
      break;
  return found;
}

std::vector<process_metric> read_process_metrics() {
  auto memory = read_own_memory();
  auto ticks = static_cast<double>(::sysconf(_SC_CLK_TCK));
  static const auto start_time =
      static_cast<double>(boot_time()) + start_ticks() / ticks;
  return {
      {"process_cpu_seconds_total", "counter", processor_seconds()},
      {"process_max_fds", "gauge", static_cast<double>(descriptors_max())},
      {"process_open_fds", "gauge", static_cast<double>(open_descriptors())},
      {"process_resident_memory_bytes", "gauge",
       static_cast<double>(memory.resident_bytes)},
      {"process_start_time_seconds", "gauge", start_time},
      {"process_virtual_memory_bytes", "gauge",
       static_cast<double>(memory.virtual_bytes)},
  };
}

} // namespace praetor::actors
