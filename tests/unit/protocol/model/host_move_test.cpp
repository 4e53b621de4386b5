#include "protocol/model/migration/host_move.hpp"

#include <doctest/doctest.h>

#include <set>

namespace host_move_test {

using namespace praetor;
using namespace praetor::model;

constexpr auto old_agent = host_agent::consul;
constexpr auto new_agent = host_agent::praetor;

struct fake_host final : host_steps {
  host_position position;
  std::set<host_agent> enabled{old_agent};
  std::set<host_agent> running{old_agent};
  std::set<host_agent> healthy{old_agent, new_agent};
  bool is_cut_over = false;
  int steps_left = 100; // until the power fails

  static status require(bool holds) {
    return holds ? status() : bad_input("failed");
  }
  template <class Effect>
  status step(Effect effect) {
    if (--steps_left >= 0)
      effect();
    CHECK(running.size() <= 1);
    CHECK(enabled.contains(position.selected));
    return require(steps_left >= 0);
  }
  status prepare() override {
    return step([&] {
      position.is_pending = true;
      enabled = {old_agent, new_agent};
    });
  }
  status select(host_agent agent) override {
    return step([&] { position.selected = agent; });
  }
  status stop(host_agent agent) override {
    return step([&] { running.erase(agent); });
  }
  status start(host_agent agent) override {
    return step([&] { running.insert(agent); });
  }
  status await_health(host_agent agent) override {
    return require(running.contains(agent) && healthy.contains(agent));
  }
  status may_return_to(host_agent) override { return require(!is_cut_over); }
  status commit(host_agent agent) override {
    return step([&] {
      position.is_pending = false;
      enabled = {agent};
    });
  }
  move_result move_to(host_agent agent) {
    return run_host_move(*this, position, agent).result;
  }
};

TEST_CASE("a host move resumes after an interruption at any step") {
  for (int steps = 0; steps <= 8; ++steps)
    for (bool reboots : {false, true})
      for (bool works : {false, true}) {
        fake_host host;
        if (!works)
          host.healthy = {old_agent};
        host.steps_left = steps;
        host.move_to(new_agent);
        if (reboots)
          host.running = {host.position.selected};
        host.steps_left = 100;
        CHECK(host.move_to(new_agent) ==
              (works ? move_result::moved : move_result::returned));
        CHECK(host.running == std::set{works ? new_agent : old_agent});
        CHECK(host.enabled == host.running);
      }
}

TEST_CASE("a host does not return after a cut-over or a completed move") {
  for (bool is_cut_over : {false, true}) {
    fake_host host;
    host.is_cut_over = is_cut_over;
    if (!is_cut_over)
      host.move_to(new_agent);
    host.healthy = {old_agent};
    CHECK(host.move_to(new_agent) == move_result::unhealthy);
    CHECK(host.running == std::set{new_agent});
  }
}

TEST_CASE("only a missing or less healthy service is a regression") {
  CHECK(
      health_regressions({{"a", "passing"},
                          {"b", "warning"},
                          {"c", "critical"},
                          {"d", "critical"}},
                         {{"a", "warning"},
                          {"b", "passing"},
                          {"c", "critical"},
                          {"e", "critical"}}) ==
      std::vector<std::string>{"service a is warning", "service d is missing"});
}

} // namespace host_move_test
