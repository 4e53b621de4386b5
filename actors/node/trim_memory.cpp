#include "actors/node/trim_memory.hpp"

#include <cstdint>
#include <ctime>
#include <fstream>
#include <malloc.h>
#include <sstream>
#include <string>
#include <sys/mman.h>
#include <utility>

namespace praetor::actors {
namespace {

/// A mapping that nobody can write to.
struct mapping {
  std::uintptr_t begin = 0;
  std::uintptr_t end = 0;
};

// Empty when the line is no head of a mapping of a file, or one that is
// writable.
mapping parse_head(const std::string& line) {
  std::istringstream fields(line);
  mapping found;
  char dash = 0;
  std::string permissions, offset, device, inode, path;
  fields >> std::hex >> found.begin >> dash >> found.end >> permissions >>
      offset >> device >> inode >> path;
  bool is_fixed = permissions == "r-xp" || permissions == "r--p";
  return fields && is_fixed && path.starts_with('/') ? found : mapping();
}

} // namespace

// What was relocated at the start and then protected has pages of its own,
// which the file does not have: `Anonymous` counts them, and they stay.
std::size_t give_back_code() {
  std::ifstream maps("/proc/self/smaps");
  std::size_t sum = 0;
  mapping current;
  for (std::string line; std::getline(maps, line);) {
    bool is_field = line[0] >= 'A' && line[0] <= 'Z';
    if (!is_field) {
      current = parse_head(line);
    } else if (line.starts_with("Anonymous:") && current.end != 0) {
      std::size_t own_kib = 1;
      std::istringstream(line.substr(line.find(':') + 1)) >> own_kib;
      auto size = current.end - current.begin;
      if (own_kib == 0 && ::madvise(reinterpret_cast<void*>(current.begin),
                                    size, MADV_DONTNEED) == 0)
        sum += size;
    }
  }
  return sum;
}

void give_back_memory() {
  give_back_code();
  ::malloc_trim(0);
}

bool trim_schedule::is_due(span used) {
  constexpr span busy_min = span(period) / 20;
  constexpr span resting_max = span(period) / 100;
  auto more = used - std::exchange(used_, used);
  if (looks_++ < std::size(first_looks))
    return true;
  has_worked_ = has_worked_ || more >= busy_min;
  return more <= resting_max && std::exchange(has_worked_, false);
}

span processor_time() {
  timespec used{};
  ::clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &used);
  return std::chrono::seconds(used.tv_sec) + span(used.tv_nsec);
}

} // namespace praetor::actors
