#include "actors/sim/faults/coverage.hpp"

#include <doctest/doctest.h>

namespace praetor::actors::sim {
namespace coverage_test {

TEST_CASE("the counts of runs add up, also from other processes") {
  coverage run, hunt;
  run.count("crash", situation::any);
  run.count("crash", situation::election);
  hunt.add(run);
  hunt.add(coverage::decode(run.encode()));
  CHECK(hunt.page("", {}).find("| `crash` | 2 | | 2 |") != std::string::npos);
}

TEST_CASE("the page names the faults and the meetings that never happened") {
  coverage hunt;
  for (std::size_t i = 0; i < situations; ++i)
    if (auto met = static_cast<situation>(i); met != situation::snapshot)
      hunt.count("crash", met);
  CHECK(hunt.page("", {"crash", "leap"})
            .ends_with("- `leap`: never injected\n- `crash`: snapshot\n"));
  hunt.count("crash", situation::snapshot);
  CHECK(hunt.page("", {"crash"})
            .ends_with("Every fault was injected in every state.\n"));
}

} // namespace coverage_test
} // namespace praetor::actors::sim
