#include "http/routes/follow.hpp"
#include "http/routes/router.hpp"
#include "http/uri.hpp"
#include "protocol/model/change.hpp"

#include <doctest/doctest.h>
#include <set>

namespace changes_routes_test {

using namespace praetor;
using namespace praetor::http;

request get(std::string target, std::vector<header> headers = {}) {
  request made;
  made.method_text = "GET";
  made.target = std::move(target);
  made.headers = std::move(headers);
  REQUIRE(read_target(made));
  return made;
}

read_action asked(const request& from) {
  auto routed = dispatch(from, {}, "");
  auto* read = std::get_if<read_action>(&routed.what);
  REQUIRE(read);
  return *read;
}

const header wants_events{"Accept", "text/event-stream"};

TEST_CASE("who names a time to wait for waits for more than was asked for") {
  auto now = asked(get("/v1/changes?since=7&prefix=a/&prefix=b/"));
  CHECK(now.options.index == 0);
  CHECK(now.query.changes->since == 7U);
  CHECK(now.query.changes->prefixes == std::vector<std::string>{"a/", "b/"});
  CHECK(now.query.changes->is_fresh);
  CHECK_FALSE(now.query.changes->hides_check_output);
  CHECK(asked(get("/v1/changes?since=7&wait=1s")).options.index == 7);
}

TEST_CASE("a selector that nobody knows is refused") {
  for (auto* target : {"/v1/changes?kind=x", "/v1/changes?since=x"}) {
    auto routed = dispatch(get(target), {}, "");
    auto* told = std::get_if<reply_action>(&routed.what);
    REQUIRE(told);
    CHECK(told->answer->status == 400);
  }
}

TEST_CASE("a stream of events goes on in rounds") {
  auto first = get("/v1/changes?prefix=a%20b&snapshot", {wants_events});
  auto begins = asked(first);
  CHECK(begins.form == read_form::events);
  CHECK(begins.options.index == 0);
  auto second = routes::next_round(first, 7);
  CHECK(asked(second).options.index == 7);
  auto third = routes::next_round(second, 9);
  CHECK(third.target == "/v1/changes?since=9&prefix=a+b");
  CHECK(third.query.size() == 2);
}

TEST_CASE("a client that comes back goes on behind the last event") {
  auto back = asked(
      get("/v1/changes?since=3", {wants_events, {"last-event-id", "12"}}));
  CHECK(back.options.index == 12);
  CHECK(back.query.changes->since == 12U);
}

TEST_CASE("everything that selects changes is in the cache key") {
  std::set<std::string> keys;
  for (const auto* query : {"", "?stale", "?index=1"})
    keys.insert(asked(get(std::string("/v1/changes") + query)).cache_key);
  for (const auto* id :
       {"", "0", "1", "2026-01-01T00:00:00Z", "1980-01-01T00:00:00Z"})
    keys.insert(asked(get("/v1/changes", {wants_events, {"last-event-id", id}}))
                    .cache_key);
  CHECK(keys.size() == 8);
}

} // namespace changes_routes_test
