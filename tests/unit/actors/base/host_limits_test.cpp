#include "actors/base/host_limits.hpp"

#include "tests/support/scratch.hpp"

#include <doctest/doctest.h>

namespace praetor::actors {

TEST_CASE("the lowest of all cgroup memory limits applies") {
  const tests::scratch root;
  auto limit_with = [&](const char* file, const char* text) {
    root.write(file, text);
    return container_memory_max(root.path(""));
  };
  CHECK(limit_with("memory.high", "max\n") == 0);
  CHECK(limit_with("memory/memory.stat", "cache 5\n") == 0);
  CHECK(limit_with("memory.max", "4000\n") == 4000);
  CHECK(limit_with("memory.high", "3000\n") == 3000);
  CHECK(limit_with("memory/memory.limit_in_bytes", "2000\n") == 2000);
  CHECK(limit_with("memory/memory.stat",
                   "cache 5\nhierarchical_memory_limit 1000\n") == 1000);
}

} // namespace praetor::actors
