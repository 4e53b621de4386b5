#include "actors/probes/body_matcher.hpp"

#include "http/pattern.hpp"

#include <doctest/doctest.h>

#include <map>

namespace praetor::io {

TEST_CASE("a large body is matched off the loop, and can be cancelled") {
  uv_loop_t loop;
  REQUIRE(uv_loop_init(&loop) == 0);
  int matches = 0;
  auto start = [&](std::size_t padding) {
    auto matcher =
        std::make_unique<body_matcher>(*http::compile_body_pattern("ready"));
    matcher->append(std::string(padding, ' ') + "rea");
    matcher->append("dy");
    matcher->match(&loop, {},
                   [&](const auto& body) { matches += body.matches ? 1 : 0; });
    return matcher;
  };
  start(0);
  CHECK(matches == 1);
  start(30'000); // destroyed before its result
  auto pending = start(30'000);
  CHECK(matches == 1);
  uv_run(&loop, UV_RUN_DEFAULT);
  CHECK(matches == 2);
  CHECK(uv_loop_close(&loop) == 0);
}

TEST_CASE("a cheap match overtakes the costly ones of its client") {
  uv_loop_t loop;
  REQUIRE(uv_loop_init(&loop) == 0);
  std::map<char, body_matcher> matchers;
  std::string order;
  for (const char name : std::string_view("abcdefx")) {
    auto& matcher =
        matchers.try_emplace(name, *http::compile_body_pattern("ready"))
            .first->second;
    matcher.append(std::string(name == 'x' ? 30'000 : 900'000, ' '));
    matcher.match(&loop, {}, [&, name](const auto&) { order += name; });
  }
  matchers.erase('c');
  // The rest of the pool is free for other clients.
  CHECK(loop.active_reqs.count == 1);
  uv_run(&loop, UV_RUN_DEFAULT);
  CHECK(order == "axbdef");
  CHECK(uv_loop_close(&loop) == 0);
}

TEST_CASE("a costly pattern examines less of a body") {
  auto bytes = [](const char* pattern) {
    return health::examined_body_bytes(**http::compile_body_pattern(pattern));
  };
  CHECK(bytes("\"status\": *\"(green|yellow)\"") == 1 << 20);
  CHECK(bytes("a[ab]{1000}c") < 1 << 18);
}

TEST_CASE("the output names each expectation that failed") {
  const health::http_expectations expected{{200, 401}, "ok"};
  CHECK(apply_expectations(expected, 401, {true}, {"critical", "HTTP"}) ==
        health::probe_result{"passing", "HTTP"});
  CHECK(apply_expectations(expected, 429, {}, {"warning", "HTTP"}) ==
        health::probe_result{
            "critical",
            "ExpectStatus failed: got status 429, expected 200 or 401\n"
            "ExpectBody failed: no match for `ok` in the body\nHTTP"});
}

} // namespace praetor::io
