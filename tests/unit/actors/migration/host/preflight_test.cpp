#include "actors/migration/host/preflight.hpp"

#include <doctest/doctest.h>

namespace preflight_test {

using namespace praetor::actors::host_move;

TEST_CASE("a host moves only in a stable phase, and never away from the keys") {
  for (const std::string phase :
       {"", "none", "coexisting", "copying", "draining", "sealed", "cut-over",
        "rolling-back"}) {
    CAPTURE(phase);
    CHECK(check_phase(phase, host_agent::consul).has_value() ==
          (phase == "coexisting"));
    CHECK(check_phase(phase, host_agent::praetor).has_value() ==
          (phase == "coexisting" || phase == "cut-over"));
  }
}

} // namespace preflight_test
