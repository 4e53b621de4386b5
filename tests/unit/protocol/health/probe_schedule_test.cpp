#include "protocol/health/probe_schedule.hpp"

#include "protocol/health/wording.hpp"

#include <doctest/doctest.h>

namespace praetor::health::probe_schedule_test {

using namespace std::chrono_literals;

probe_result refusal() {
  return {"critical", dial_error("host:80", ECONNREFUSED), {tcp_address()}};
}

// A process that has just registered a check every 10 s.
struct probed_process {
  explicit probed_process(int threshold = 0, const char* initial = "")
      : subject({.interval = 10s,
                 .success_before_passing = threshold,
                 .failures_before_warning = threshold,
                 .failures_before_critical = threshold,
                 .flaps = {}},
                initial, prng(1), {}) {
    schedule.probe_at_once({});
    schedule.set_listening(true);
  }

  // Returns the status after this time.
  std::string after(span time) {
    const auto end = now + time;
    for (auto due = schedule.due(); due && *due <= end; due = schedule.due()) {
      schedule.on_start(*due);
      ++probes;
      changes += schedule.on_result(subject, response, *due) ? 1 : 0;
    }
    now = end;
    return subject.status();
  }
  void listen(bool is_listening) {
    response = is_listening ? probe_result{"passing", ""} : refusal();
    schedule.on_listener(subject, is_listening, now);
  }

  check subject;
  probe_schedule schedule{instant(2s)};
  probe_result response{"passing", ""};
  instant now{};
  int probes = 0;
  int changes = 0;
};

TEST_CASE_FIXTURE(probed_process,
                  "a healthy process gets no additional probe") {
  CHECK(after(0s) == "passing");
  listen(true);
  after(59s);
  CHECK(probes == 6);
}

TEST_CASE_FIXTURE(probed_process, "a crash and a return show at once") {
  after(1s);
  listen(false);
  CHECK(after(0s) == "critical");
  listen(true);
  CHECK(after(0s) == "passing");
  CHECK(schedule.due() == instant(10s));
}

TEST_CASE_FIXTURE(probed_process, "the probe decides, not the listener") {
  after(1s);
  schedule.on_listener(subject, false, now);
  CHECK(after(1s) == "passing");
  CHECK(probes == 2);
}

TEST_CASE_FIXTURE(probed_process, "a crash during a probe causes another") {
  schedule.on_start(now);
  listen(false);
  schedule.on_result(subject, {"passing", ""}, now);
  CHECK(after(0s) == "critical");
}

TEST_CASE("thresholds count regular probes only") {
  probed_process process(3);
  process.after(1s);
  process.listen(false);
  CHECK(process.after(28s) == "passing");
  CHECK(process.after(2s) == "critical");
  process.listen(true);
  CHECK(process.after(28s) == "critical");
  CHECK(process.after(2s) == "passing");
}

TEST_CASE_FIXTURE(probed_process, "one success ends a failure between probes") {
  subject = check({.interval = 10s, .success_before_passing = 3, .flaps = {}},
                  "", prng(1), {});
  after(1s);
  listen(false);
  CHECK(after(200ms) == "critical");
  listen(true);
  CHECK(after(1ms) == "passing");
  listen(false);
  after(11s);
  listen(true);
  CHECK(after(19s) == "critical");
}

TEST_CASE("a registered status lasts until the first regular probe") {
  probed_process process(0, "passing");
  process.response = refusal();
  CHECK(process.after(1s) == "passing");
  CHECK(process.after(1s) == "critical");
}

TEST_CASE_FIXTURE(probed_process, "a process that is not ready gets retries") {
  after(1s);
  listen(false);
  after(1s);
  listen(true);
  response = {"critical", "starting"};
  probes = 0;
  SUBCASE("until it is ready") {
    after(500ms);
    response.status = "passing";
    CHECK(after(200ms) == "passing");
  }
  SUBCASE("but none once a regular probe has failed") {
    after(8s);
    probes = 0;
    after(50s);
    CHECK(probes == 5);
  }
}

TEST_CASE_FIXTURE(probed_process, "a slow starter returns when it is ready") {
  subject = check({.interval = 5min, .flaps = {}}, "", prng(1), {});
  after(1s);
  for (int restart = 0; restart < 2 * early_return_rate.burst; ++restart) {
    listen(false);
    after(300ms);
    listen(true);
    response = {"critical", "starting"};
    CHECK(after(restart == 0 ? 90s : 100ms) == "critical");
    response.status = "passing";
    CHECK(after(return_probe_interval) == "passing");
  }
}

TEST_CASE_FIXTURE(probed_process, "only a regular probe confirms a failure") {
  after(1s);
  listen(false);
  after(8s);
  CHECK(subject.is_unconfirmed());
  changes = 0;
  CHECK(after(1s) == "critical");
  CHECK_FALSE(subject.is_unconfirmed());
  CHECK(changes == 1);
  schedule.recheck(now);
  after(1s);
  CHECK_FALSE(subject.is_unconfirmed());
}

TEST_CASE_FIXTURE(probed_process, "early results start no deregistration and "
                                  "no flap damping") {
  subject =
      check({.interval = 1h, .deregister_after = 1min, .flaps = {2, 10min}}, "",
            prng(1), {});
  after(1s);
  for (int restart = 0; restart < 4; ++restart) {
    listen(false);
    after(2min);
    CHECK_FALSE(subject.wants_deregistration(now));
    listen(true);
    CHECK(after(0s) == "passing");
  }
}

TEST_CASE_FIXTURE(probed_process, "a refusal in an unseen gap is retried") {
  after(9s);
  response = refusal();
  CHECK(after(1s) == "critical");
  response = {"passing", ""};
  CHECK(after(quick_retry_min) == "passing");
}

TEST_CASE_FIXTURE(probed_process, "a crash loop causes one return a second") {
  for (int step = 0; step < 600; ++step) {
    after(100ms);
    listen(step % 2 == 1);
  }
  constexpr int regular_probes = 6;
  CHECK(changes <= 2 * (early_return_rate.burst + regular_probes + 60));
  CHECK(after(10s) == "passing");
}

TEST_CASE("a recheck adds no failure, and its success is enough") {
  probed_process process(2);
  process.after(1s);
  process.response.status = "critical";
  process.after(10s);
  process.schedule.recheck(process.now);
  CHECK(process.after(0s) == "passing");
  CHECK(process.after(10s) == "critical");
  process.response.status = "passing";
  process.schedule.recheck(process.now);
  CHECK(process.after(0s) == "passing");
}

TEST_CASE("a response that quotes a refusal is no refusal") {
  auto found = refusal();
  CHECK(is_refused(found));
  found.output.insert(0, "HTTP GET http://host/: 503 Output: ");
  CHECK(!is_refused(found));
  found.output.insert(0, "ExpectBody failed\n");
  CHECK(!is_refused(found));
}

} // namespace praetor::health::probe_schedule_test
