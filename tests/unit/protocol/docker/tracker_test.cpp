#include "protocol/docker/tracker.hpp"

#include <doctest/doctest.h>

namespace praetor::docker::tracker_test {

using ids = std::vector<std::string>;

struct tracking {
  tracker core;
  instant now{};
  container web;
  const error down = fail(errc::unavailable, "connection refused");

  tracking() {
    web.is_running = true;
    web.stop_signal = 3;
    connect({"a"});
    inspect(web);
  }
  void connect(const ids& listed) {
    now += retry_interval;
    REQUIRE(core.take_requests(now) == engine_requests{.connects = true});
    core.on_subscribed();
    REQUIRE(core.take_requests(now).lists);
    core.on_listing(listed, now);
  }
  void inspect(const result<container>& found) {
    REQUIRE(core.take_requests(now).inspections == ids{"a"});
    core.on_inspection("a", found, now);
  }
  void emit(event::kind what, int signal = 0) {
    core.on_event({what, "a", signal}, now);
  }
  bool is_serving() const { return core.serving().containers["a"] != nullptr; }
};

TEST_CASE_FIXTURE(tracking, "only its stop signal or KILL stops a container") {
  const auto running = core;
  for (int signal = 0; signal <= signal_max; ++signal) {
    core = running;
    emit(event::kind::signaled, signal);
    CHECK(is_serving() == (signal != 3 && signal != kill_signal));
  }
}

TEST_CASE_FIXTURE(tracking, "a container that survives its stop returns") {
  emit(event::kind::signaled, 3);
  inspect(web);
  now += assumed_stop_timeout;
  CHECK(core.take_requests(now).inspections.empty());
  now += stop_margin;
  inspect(down);
  CHECK_FALSE(is_serving());
  now += retry_interval;
  inspect(web);
  CHECK(is_serving());
}

TEST_CASE_FIXTURE(tracking, "a stop counts before the first inspection") {
  emit(event::kind::started);
  emit(event::kind::signaled, 3);
  inspect(web);
  CHECK_FALSE(is_serving());
}

TEST_CASE_FIXTURE(tracking, "a container's unseen restart ends its stop") {
  emit(event::kind::signaled, 3);
  inspect(web);
  core.on_disconnected(down, now);
  connect({"a"});
  web.started_at = "later";
  inspect(web);
  CHECK(is_serving());
}

TEST_CASE_FIXTURE(tracking, "a late inspection does not undo an event") {
  emit(event::kind::changed);
  REQUIRE(core.take_requests(now).inspections == ids{"a"});
  emit(event::kind::exited);
  SUBCASE("exit") {
    core.on_inspection("a", web, now);
    CHECK(core.serving().containers.empty());
  }
  SUBCASE("restart") {
    emit(event::kind::started);
    CHECK(core.take_requests(now).inspections.empty());
    core.on_inspection("a", container(), now);
    inspect(web);
    CHECK(is_serving());
  }
}

TEST_CASE_FIXTURE(tracking, "a failing engine removes no container") {
  core.on_disconnected(down, now);
  CHECK(core.problem() == down.text);
  CHECK(core.take_requests(now) == engine_requests{});
  connect({});
  inspect(down);
  CHECK(core.problem() == "failed to inspect container a: " + down.text);
  core.on_listing(down, now);
  CHECK(is_serving());
  core.on_listing(ids{}, now);
  inspect(fail(errc::not_found, "no such container"));
  CHECK(core.serving() == snapshot{{}, true});
  CHECK(core.problem().empty());
}

TEST_CASE_FIXTURE(tracking, "listings repeat, with few inspections at once") {
  now += listing_interval;
  REQUIRE(core.take_requests(now).lists);
  core.on_listing(ids{"b", "c", "d", "e", "f", "g", "h", "i"}, now);
  CHECK(core.take_requests(now).inspections.size() == inspections_max);
  core.on_inspection("a", container(), now);
  CHECK_FALSE(is_serving());
  CHECK(core.take_requests(now).inspections == ids{"i"});
}

} // namespace praetor::docker::tracker_test
