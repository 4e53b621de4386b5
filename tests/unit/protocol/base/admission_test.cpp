#include "protocol/base/admission.hpp"

#include <doctest/doctest.h>

#include <deque>

namespace praetor::admission_gates_test {
namespace {

using namespace std::chrono_literals;

constexpr instant start{1h};

TEST_CASE("neither a burst nor a few slow requests are an overload") {
  delay_gate delays;
  backlog_gate backlog;
  std::deque<backlog_gate::lease> pending;
  auto is_admitted = [&](instant now) {
    return pending.emplace_back(backlog.enter(now)) && delays.admit(1min, now);
  };
  int admitted = 0;
  for (int i = 0; i < 200; ++i)
    admitted += is_admitted(start + (i * 100ms)) ? 1 : 0;
  for (int i = 0; i < 900; ++i)
    admitted += is_admitted(start + 1h + (i * 1ms)) ? 1 : 0;
  CHECK(admitted == 1100);
}

TEST_CASE("at three times the capacity, the delay stays near its target") {
  delay_gate gate;
  auto now = start;
  int served = 0;
  for (auto arrival = start; arrival < start + 10s; arrival += 1ms) {
    const bool is_served = gate.admit(now - arrival, now);
    now += is_served ? 3000us : 100us;
    served += is_served ? 1 : 0;
  }
  CHECK(now - start < 10s + queue_delay_target + 10ms);
  CHECK(served > 3000);
  CHECK(gate.admit(1ms, now));
}

TEST_CASE("costly rejections leave most of the time for serving") {
  delay_gate gate;
  int served = 0;
  for (int i = 0; i < 5000; ++i)
    served += gate.admit(1s, start + (i * 2ms)) ? 1 : 0;
  CHECK(served > 4000);
  CHECK(served < 4500);
  CHECK_FALSE(gate.admit(queue_delay_max + 1ms, start + 10s));
}

TEST_CASE("the backlog is limited to what completes within the target") {
  backlog_gate gate;
  std::deque<backlog_gate::lease> pending;
  for (auto now = start; now < start + 5s; now += 1ms) {
    for (int i = 0; i < 3; ++i)
      if (auto lease = gate.enter(now))
        pending.push_back(lease);
    REQUIRE_FALSE(pending.empty());
    pending.pop_front();
  }
  CHECK(pending.size() == (queue_delay_target / 1ms) - 1);
  pending.clear();
  CHECK(gate.enter(start + 5s).get() != nullptr);
}

} // namespace
} // namespace praetor::admission_gates_test
