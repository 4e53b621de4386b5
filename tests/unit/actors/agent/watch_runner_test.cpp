#include "actors/agent/watch_runner.hpp"

#include "tests/support/fake_api.hpp"

#include <doctest/doctest.h>

namespace praetor::actors {
namespace watch_runner_test {

using namespace std::chrono_literals;

struct watch_trial {
  tests::actor_world world;
  tests::fake_api api{world};
  std::vector<remote_request>& asked = api.requests;
  job_board jobs;
  // The handler.
  std::vector<watch_result> told;
  praetor::io::probe_callback done;
  watch_runner_actor runner;

  void begin(const std::string& definition) {
    auto made = std::make_shared<watch_runner_parts>();
    auto watch = parse_watch(definition);
    REQUIRE(watch);
    made->watch = *watch;
    made->time = &world.time;
    made->open_session = [this] { return api.open(); };
    made->jobs = &jobs;
    made->start_handler = [this](const watch_definition&,
                                 const watch_result& news,
                                 praetor::io::probe_callback then) {
      told.push_back(news);
      done = std::move(then);
      return praetor::io::probe();
    };
    runner = world.spawn(watch_runner, std::move(made));
    world.settle();
  }

  void answer(modify_index index, const std::string& body, int status = 200) {
    api.respond("/v1/kv/a%20b", status, body, index);
  }

  void finish_handler(const std::string& status = "passing") {
    done({status, "output"});
    world.settle();
  }

  ~watch_trial() { world.kill(runner); }
};

constexpr const char* key_watch = R"({"type":"key","key":"a b","args":["x"]})";

std::string entry(const std::string& value) {
  return R"([{"LockIndex":0,"Key":"a b","Flags":0,"Value":")" + value +
         R"(","CreateIndex":3,"ModifyIndex":4}])";
}

TEST_CASE_FIXTURE(watch_trial, "a watch asks, runs its handler, and asks for "
                               "what is newer") {
  begin(key_watch);
  REQUIRE(asked.size() == 1);
  CHECK(asked[0].target == "/v1/kv/a%20b");
  CHECK(asked[0].headers == std::vector<http::header>{{"Host", "127.0.0.1"}});
  answer(4, entry("eA=="));
  REQUIRE(told.size() == 1);
  CHECK(told[0].index == "4");
  CHECK(told[0].data ==
        R"({"Key":"a b","CreateIndex":3,"ModifyIndex":4,"LockIndex":0,)"
        R"("Flags":0,"Value":"eA==","Session":""})");
  CHECK(asked.size() == 1); // not before the handler has ended
  finish_handler("critical");
  REQUIRE(asked.size() == 2);
  CHECK(asked[1].target == "/v1/kv/a%20b?index=4");
  CHECK(api.opened == 1);
}

TEST_CASE_FIXTURE(watch_trial, "the same data at another index is no news") {
  begin(key_watch);
  answer(4, entry("eA=="));
  finish_handler();
  answer(9, entry("eA=="));
  CHECK(told.size() == 1);
  REQUIRE(asked.size() == 3);
  CHECK(asked[2].target == "/v1/kv/a%20b?index=9");
  answer(10, entry("eQ=="));
  CHECK(told.size() == 2);
}

TEST_CASE_FIXTURE(watch_trial, "a key that is not there is told as null") {
  begin(key_watch);
  answer(4, "", 404);
  REQUIRE(told.size() == 1);
  CHECK(told[0].data == "null");
}

TEST_CASE_FIXTURE(watch_trial, "after failures a watch waits longer and "
                               "longer, then asks for the data as it is") {
  begin(key_watch);
  answer(4, entry("eA=="));
  finish_handler();
  answer(0, "No cluster leader", 500);
  CHECK(asked.size() == 2);
  world.pass(watch_retry - 1ms);
  CHECK(asked.size() == 2);
  world.pass(1ms);
  REQUIRE(asked.size() == 3);
  CHECK(asked[2].target == "/v1/kv/a%20b");
  answer(0, "No cluster leader", 500);
  world.pass(4 * watch_retry - 1ms);
  CHECK(asked.size() == 3);
  world.pass(1ms);
  CHECK(asked.size() == 4);
  answer(5, entry("eA=="));
  CHECK(told.size() == 1); // it is still the same
  CHECK(asked.size() == 5);
}

TEST_CASE_FIXTURE(watch_trial, "a session that ends is followed by another") {
  begin(key_watch);
  answer(0, "EOF", 0);
  CHECK(jobs.records().at(0).last_error == "EOF");
  world.pass(watch_retry);
  CHECK(api.opened == 2);
  CHECK(asked.size() == 2);
}

TEST_CASE_FIXTURE(watch_trial, "an answer without an index is not asked for "
                               "at once again") {
  begin(key_watch);
  answer(0, entry("eA=="));
  finish_handler();
  answer(0, entry("eA=="));
  CHECK(asked.size() == 2);
  world.pass(watch_retry);
  CHECK(asked.size() == 3);
}

TEST_CASE_FIXTURE(watch_trial, "a watch sends its datacenter and token") {
  begin(R"({"type":"services","datacenter":"dc2","stale":true,
            "token":"t","args":["x"]})");
  CHECK(asked[0].target == "/v1/catalog/services?dc=dc2&stale=");
  CHECK(asked[0].headers.back() == http::header{"X-Consul-Token", "t"});
  api.respond("/v1/catalog/services", 200, R"({"web":["a"]})", 7);
  REQUIRE(told.size() == 1);
  CHECK(told[0].data == R"({"web":["a"]})");
}

TEST_CASE_FIXTURE(watch_trial, "a watch that is stopped lets go of its "
                               "session") {
  begin(key_watch);
  world.tell(runner, at::stop::value);
  CHECK(api.closed == 1);
  CHECK_FALSE(world.is_alive(runner));
  CHECK(world.time.timers() == 0);
}

TEST_CASE("an HTTP handler has defaults, and what it is told") {
  auto watch = parse_watch(R"({"type":"service","service":"web","tag":"a",
    "passingonly":true,"handler_type":"http","http_handler_config":{
    "path":"https://x.test/y","timeout":"2s","tls_skip_verify":true,
    "header":{"X":["1","2"]}}})");
  REQUIRE(watch);
  REQUIRE(watch->callee);
  CHECK(watch->callee->method == "POST");
  CHECK(watch->callee->timeout == 2s);
  CHECK(watch->callee->tls_skip_verify);
  CHECK(watch->callee->header.at("X").size() == 2);
  auto question = http::question_of(watch->what);
  CHECK(question.path == "/v1/health/service/web");
  CHECK(question.query.size() == 2);
}

TEST_CASE("the old handler is a line for a shell") {
  auto watch = parse_watch(R"({"type":"nodes","handler":"echo x"})");
  REQUIRE(watch);
  CHECK(watch->is_old_handler);
  REQUIRE(watch->args.size() == 3);
  CHECK(watch->args[1] == "-c");
  CHECK(watch->args[2] == "echo x");
}

} // namespace watch_runner_test
} // namespace praetor::actors
