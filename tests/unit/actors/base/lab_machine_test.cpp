#include "actors/base/lab_machine.hpp"

#include <doctest/doctest.h>

namespace praetor::actors {
namespace lab_machine_test {

using namespace std::chrono_literals;

TEST_CASE("time is slower for an agent that starts, is late or has stalled") {
  lab_machine machine;
  machine.forget_agent();
  machine.now = instant{1h};
  CHECK(machine.speed_max() == 1);
  machine.due[0] = instant{2h};
  machine.due[1] = instant{1h - lab_machine::lateness_max};
  CHECK(machine.speed_max() == lab_machine::full_speed);
  machine.now = instant{1h + 1ms};
  CHECK(machine.speed_max() == 1);
  machine.due[1] = instant{1h - lab_machine::lateness_of_stalled};
  CHECK(machine.speed_max() == lab_machine::speed_of_stalled);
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
