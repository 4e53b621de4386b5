#include "http/routes/follow.hpp"
#include "http/routes/router.hpp"
#include "http/uri.hpp"

#include <doctest/doctest.h>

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
  CHECK(now.query.options == query_pairs{{"since", "7"},
                                         {"prefix", "a/"},
                                         {"prefix", "b/"},
                                         {"fresh", "1"}});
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
  CHECK(back.query.option("since") == "12");
}

} // namespace changes_routes_test
