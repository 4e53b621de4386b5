#include "protocol/agent/failure_holds.hpp"

#include "protocol/agent/core.hpp"

#include <doctest/doctest.h>

namespace praetor::agent::failure_holds_test {

using namespace std::chrono_literals;

// One check on a client agent.
struct held_check {
  held_check() { holds.on_leader(true, {}); }

  bool is_held() {
    const auto out = holds.take_output();
    if (!out.changes.empty())
      was_held = out.changes.back().second != hold_kind::none;
    rechecks += out.rechecks.size();
    timer = holds.take_timer().value_or(timer);
    return was_held;
  }
  void run_timer() {
    now = timer;
    holds.on_timer(now);
  }
  void outage() {
    holds.on_leader(false, now);
    REQUIRE(holds.on_leader(true, now += 1s));
  }
  void beat(const std::string& next) {
    holds.on_heartbeat("c", std::exchange(reported, next), next, now += 20s);
  }

  failure_holds holds{true};
  instant now{1min};
  instant timer{};
  std::string reported = "critical";
  std::size_t rechecks = 0;
  bool was_held = false;
};

TEST_CASE_FIXTURE(held_check, "a failure of an outage needs a later result") {
  outage();
  const auto ended = now;
  holds.recheck("c", now);
  REQUIRE(is_held());
  CHECK(rechecks == 1);
  SUBCASE("a success ends the hold") {
    holds.on_probe("c", {.began = now, .is_passing = true}, now);
  }
  SUBCASE("a new refusal is published at once") {
    holds.on_probe("c", {.began = now - 1s, .is_refused = true}, now);
    CHECK(is_held());
    holds.on_probe("c", {.began = now, .is_refused = true}, now);
  }
  SUBCASE("an application gets time to recover") {
    for (holds.on_probe("c", {now}, now); is_held();
         holds.on_probe("c", {now}, now))
      run_timer();
    CHECK(now - ended == recovery_time_max);
    CHECK(rechecks == 5);
  }
  SUBCASE("a probe that hangs is not awaited") {
    run_timer();
    CHECK(now - ended == recovery_time_max + recheck_patience);
    CHECK(is_held());
    holds.on_leader_test("c", now, now + 600ms);
  }
  SUBCASE("a probe that hangs in an unnoticed outage gets one more chance") {
    run_timer();
    SUBCASE("the test waits for a leader") {
      holds.on_leader_test("c", now, now + 2s);
    }
    SUBCASE("a leader has just returned") {
      holds.on_leader_test("c", now, now + 1ms, /*since_outage=*/600ms);
    }
    REQUIRE(is_held());
    CHECK(rechecks == 2);
    holds.on_timer(now + 1min);
  }
  SUBCASE("no client waits through the next outage") {
    holds.on_leader(false, now);
  }
  CHECK(!is_held());
}

TEST_CASE_FIXTURE(held_check, "a probe that began in an outage is repeated") {
  const auto began = now;
  outage();
  holds.on_probe("c", {.began = began, .is_worse = true}, now += 9s);
  CHECK(is_held());
  holds.on_probe("c", {now}, now);
  CHECK(!is_held());
  CHECK(rechecks == 1);
}

TEST_CASE_FIXTURE(held_check, "only a slow leader causes a second probe") {
  for (const span delay : {2ms, 300ms}) {
    holds.on_probe("c", {.began = now, .is_worse = true}, now);
    REQUIRE(is_held());
    holds.on_leader_test("c", now, now + delay);
    CHECK(is_held() == (delay == 300ms));
  }
  CHECK(rechecks == 1);
}

TEST_CASE_FIXTURE(held_check,
                  "the end of a brief outage causes a second probe") {
  holds.on_probe("c", {.began = now, .is_worse = true}, now);
  holds.on_leader_test("c", now, now + 2ms, /*since_outage=*/0s);
  CHECK(is_held());
  CHECK(rechecks == 1);
}

TEST_CASE_FIXTURE(held_check, "an unanswered leader test causes one probe") {
  holds.on_probe("c", {.began = now, .is_worse = true}, now);
  REQUIRE(is_held());
  run_timer();
  REQUIRE(is_held());
  run_timer();
  CHECK(!is_held());
  CHECK(rechecks == 1);
}

TEST_CASE_FIXTURE(held_check, "a crash does not wait for a leader test") {
  holds.on_probe("c", {.began = now, .is_worse = true, .is_refused = true},
                 now);
  CHECK(!is_held());
}

TEST_CASE_FIXTURE(held_check, "a failed heartbeat waits for the next one") {
  for (const auto* next : {"passing", "passing", "passing", "critical"})
    beat(next);
  holds.on_leader_test("c", now, now + 600ms);
  CHECK(!is_held());
  outage();
  holds.await_heartbeat("c", now);
  REQUIRE(is_held());
  run_timer(); // that of the leader test
  REQUIRE(is_held());
  CHECK(timer < now + 22s);
  SUBCASE("which fails") {
    beat("critical");
  }
  SUBCASE("which never comes") {
    run_timer();
  }
  CHECK(!is_held());
}

TEST_CASE_FIXTURE(held_check,
                  "a program that reports only changes is believed") {
  for (const auto* next : {"passing", "critical", "passing", "critical"})
    beat(next);
  outage();
  holds.await_heartbeat("c", now);
  CHECK(!is_held());
}

TEST_CASE_FIXTURE(held_check, "a heartbeat is held in an unnoticed outage") {
  for (const auto* next : {"passing", "passing", "passing", "critical"})
    beat(next);
  holds.on_leader_test("c", now, now + 2s);
  holds.on_timer(now + 19s);
  CHECK(is_held());
  beat("passing");
  CHECK(!is_held());
  CHECK(rechecks == 0);
}

TEST_CASE_FIXTURE(held_check, "a container gets one more HEALTHCHECK") {
  holds.set_test_interval("c", 10s);
  beat("passing");
  holds.on_leader(false, now);
  beat("critical");
  holds.on_leader(true, now += 1h);
  holds.await_heartbeat("c", now);
  holds.on_timer(now + 12s);
  CHECK(is_held());
  holds.on_timer(now + 13s);
  CHECK(!is_held());
}

TEST_CASE("no command carries a held status, not even that of an alias") {
  core agent;
  model::service_definition web;
  model::service_definition sidecar;
  web.service.name = sidecar.checks.emplace_back().alias_service = "web";
  sidecar.service.name = "sidecar";
  web.checks.emplace_back().tcp = "127.0.0.1:80";
  web.checks[0].interval = 10s;
  REQUIRE(agent.add_service(web, false));
  REQUIRE(agent.add_service(sidecar, false));
  agent.on_status("service:web", "passing", "");
  agent.take_output();
  agent.on_leader(true);
  agent.on_catalog({}, {});

  agent.set_held("service:web", hold_kind::brief);
  agent.on_status("service:web", "critical", "");
  REQUIRE(agent.add_service(web, false));
  CHECK(agent.take_output().proposals.empty());
  agent.set_held("service:web", hold_kind::none);
  CHECK(agent.take_output().proposals.size() == 2);
  agent.check_invariants();
}

} // namespace praetor::agent::failure_holds_test
