#include "actors/base/lab_machine.hpp"

#include <doctest/doctest.h>

namespace praetor::actors {
namespace lab_machine_test {

using namespace std::chrono_literals;

TEST_CASE("an agent keeps up unless it starts, is late, or waits for a disk") {
  lab_machine machine;
  machine.forget_agent();
  machine.now = instant{1h};
  CHECK_FALSE(machine.keeps_up());
  machine.due[0] = instant{2h};
  machine.due[1] = instant{1h - lab_machine::lateness_max};
  CHECK(machine.keeps_up());
  machine.real_syncs = 1;
  CHECK_FALSE(machine.keeps_up());
  machine.real_syncs = 0;
  machine.now = instant{1h + 1ms};
  CHECK_FALSE(machine.keeps_up());
}

TEST_CASE("a loop in a lab sleeps by the lab's speed, and never long") {
  lab_machine machine;
  machine.speed = 4;
  CHECK(machine.real_wait(8ms) == 2ms);
  machine.speed = 0.01;
  CHECK(machine.real_wait(span::max()) == lab_machine::sleep_max);
}

} // namespace lab_machine_test
} // namespace praetor::actors
