#include "actors/agent/health_checker.hpp"

#include "tests/support/stand_ins.hpp"

#include <doctest/doctest.h>

namespace praetor::actors {
namespace health_checker_test {

using namespace std::chrono_literals;

struct checker_fixture {
  tests::agent_log agent;
  tests::probe_log probes;
  tests::actor_world world;
  health_checker_actor checker;

  void start(model::check_definition definition,
             std::string status = "critical", std::string output = "") {
    definition.id = "c";
    health_checker_parts parts{
        std::make_shared<const checker_means>(
            checker_means{tests::record_agent(world, agent),
                          &world.time,
                          probes.starter(),
                          {}}),
        model::packed_definition(definition), std::move(status),
        std::move(output)};
    checker = io::spawn_small(world.system(), nullptr, health_checker, parts);
    world.settle();
  }
  static model::check_definition tcp_check(span interval = 10s) {
    model::check_definition definition;
    definition.tcp = "127.0.0.1:80";
    definition.interval = interval;
    return definition;
  }
  static model::check_definition ttl_check(span ttl = 10s) {
    model::check_definition definition;
    definition.ttl = ttl;
    return definition;
  }
  void update(const std::string& status, const std::string& output = "") {
    world.tell(checker, at::update::value, status, output);
  }
};

TEST_CASE_FIXTURE(checker_fixture, "the first probe begins within one "
                                   "interval") {
  start(tcp_check());
  CHECK(probes.starts.empty());
  world.pass(10s);
  REQUIRE(probes.starts.size() == 1);
  CHECK(probes.starts[0].definition.tcp == "127.0.0.1:80");
  CHECK(probes.starts[0].rules.timeout == health::network_timeout_default);
}

TEST_CASE_FIXTURE(checker_fixture, "what a probe finds is reported when it is "
                                   "new, once") {
  start(tcp_check());
  world.pass(10s);
  probes.finish(world, "passing", "fine");
  REQUIRE(agent.reports.size() == 1);
  CHECK(agent.reports[0].id == "c");
  CHECK(agent.reports[0].status == "passing");
  CHECK(agent.reports[0].output == "fine");
  world.pass(10s);
  probes.finish(world, "passing", "fine");
  CHECK(agent.reports.size() == 1);
  world.pass(10s);
  probes.finish(world, "critical", "gone");
  CHECK(agent.reports.size() == 2);
}

TEST_CASE_FIXTURE(checker_fixture, "the next probe begins an interval after "
                                   "the end of the last, however long it was") {
  start(tcp_check());
  world.pass(10s);
  world.pass(1min); // a slow one
  CHECK(probes.starts.size() == 1);
  probes.finish(world, "passing", "");
  world.pass(10s - 8ms);
  CHECK(probes.starts.size() == 1);
  world.pass(16ms);
  CHECK(probes.starts.size() == 2);
}

TEST_CASE_FIXTURE(checker_fixture, "a checker that was stopped neither probes "
                                   "nor hears its probe") {
  start(tcp_check());
  world.pass(10s);
  REQUIRE(probes.starts.size() == 1);
  world.tell(checker, at::stop::value);
  CHECK_FALSE(world.is_alive(checker));
  probes.finish(world, "passing", "late");
  world.pass(1h);
  CHECK(agent.reports.empty());
  CHECK(probes.starts.size() == 1);
  CHECK(world.time.timers() == 0);
}

TEST_CASE_FIXTURE(checker_fixture, "a checker that goes on with what was known "
                                   "reports it only once") {
  start(tcp_check(), "passing", "fine");
  world.pass(10s);
  probes.finish(world, "passing", "fine");
  CHECK(agent.reports.size() == 1);
  world.pass(10s);
  probes.finish(world, "passing", "fine");
  CHECK(agent.reports.size() == 1);
}

TEST_CASE_FIXTURE(checker_fixture, "a TTL that is kept up does not run out") {
  start(ttl_check());
  for (int i = 0; i < 5; ++i) {
    update("passing", "alive");
    world.pass(9s);
  }
  CHECK(agent.reports.empty()); // whoever updates it passes it on
  CHECK(probes.starts.empty());
}

TEST_CASE_FIXTURE(checker_fixture, "a TTL that runs out is critical, once, and "
                                   "repeats the last word") {
  start(ttl_check());
  update("passing", "alive");
  world.pass(10s + 8ms);
  REQUIRE(agent.reports.size() == 1);
  CHECK(agent.reports[0].status == "critical");
  CHECK(agent.reports[0].output ==
        "TTL expired (last output before timeout follows): alive");
  world.pass(1h);
  CHECK(agent.reports.size() == 1);
  update("passing", "back");
  world.pass(10s + 8ms);
  CHECK(agent.reports.size() == 2);
}

TEST_CASE_FIXTURE(checker_fixture, "a TTL that nobody ever kept up runs out "
                                   "too") {
  start(ttl_check(), "passing");
  world.pass(10s - 8ms);
  CHECK(agent.reports.empty());
  world.pass(16ms);
  REQUIRE(agent.reports.size() == 1);
  CHECK(agent.reports[0].output == "TTL expired");
}

TEST_CASE_FIXTURE(checker_fixture, "a service that is critical for too long is "
                                   "to go, and not before") {
  auto definition = ttl_check();
  definition.service_id = "web";
  definition.deregister_after = 2min;
  start(definition);
  update("critical", "down");
  world.pass(2min - 2s);
  CHECK(agent.retired.empty());
  world.pass(4s);
  REQUIRE_FALSE(agent.retired.empty());
  CHECK(agent.retired[0] == "web");
}

TEST_CASE_FIXTURE(checker_fixture, "a service that recovers in time stays") {
  auto definition = tcp_check();
  definition.service_id = "web";
  definition.deregister_after = 1min;
  start(definition);
  for (int i = 0; i < 20; ++i) {
    world.pass(10s);
    probes.finish(world, i % 5 == 4 ? "passing" : "critical", "");
  }
  CHECK(agent.retired.empty());
}

TEST_CASE_FIXTURE(checker_fixture, "a check of the node never takes a service "
                                   "with it") {
  auto definition = ttl_check();
  definition.deregister_after = 1min;
  start(definition);
  update("critical", "down");
  world.pass(10min);
  CHECK(agent.retired.empty());
}

} // namespace health_checker_test
} // namespace praetor::actors
