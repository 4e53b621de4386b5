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
  void emit(event::kind what, int signal = 0, wall_ns time = 0) {
    core.on_event({what, "a", signal, time});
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

TEST_CASE_FIXTURE(tracking, "a stop lasts as long as the container's run") {
  emit(event::kind::signaled, 3);
  inspect(web);
  now += std::chrono::days(1);
  core.on_listing(ids{"a"}, now);
  inspect(web);
  CHECK_FALSE(is_serving());
  for (const std::string stopped_run : {"", "earlier"}) {
    core = tracker(model::string_map{{"a", stopped_run}});
    connect({"a"});
    inspect(web);
    CHECK(is_serving() == (stopped_run != web.started_at));
  }
}

TEST_CASE_FIXTURE(tracking, "replayed events count only for their own run") {
  web.started_at = format_rfc3339(100);
  core = tracker();
  connect({"a"});
  for (int replay = 0; replay < 2; ++replay) {
    emit(event::kind::signaled, 3, 98);
    emit(event::kind::exited, 0, 99);
    CHECK(core.serving().containers.contains("a"));
    inspect(web);
    CHECK(is_serving());
  }
  emit(event::kind::signaled, 3, 101);
  CHECK_FALSE(is_serving());
}

TEST_CASE_FIXTURE(tracking, "a long listing causes few snapshots") {
  ids listed(1000);
  for (std::size_t i = 0; i < listed.size(); ++i)
    listed[i] = std::to_string(i);
  core.on_listing(listed, now);
  emit(event::kind::exited);
  CHECK(core.take_change());
  std::size_t snapshots = 0;
  while (!(listed = core.take_requests(now).inspections).empty())
    for (const auto& id : listed) {
      core.on_inspection(id, web, now);
      snapshots += core.take_change() ? 1 : 0;
    }
  CHECK(snapshots == inspections_max);
  CHECK(core.serving().containers.at("999"));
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
