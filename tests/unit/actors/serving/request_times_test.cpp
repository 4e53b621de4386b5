// What becomes of a request in a trace, seen at a portal: sessions use the same
// functions.

#include "tests/unit/actors/portal_world.hpp"

namespace praetor::actors {
namespace request_times_test {

using namespace std::chrono_literals;

struct traced_fixture : rpc_server_fixture {
  traced_fixture() {
    serving.traces = std::make_shared<trace_log>(100ms, 1, serving.measured);
  }
  std::vector<std::string> names() {
    std::vector<std::string> out;
    for (auto& one : serving.traces->take(100))
      out.push_back(one.name);
    return out;
  }
};

using texts = std::vector<std::string>;

TEST_CASE_FIXTURE(traced_fixture,
                  "a request becomes a trace if it is slow, and "
                  "no key or token is in it") {
  ask("PUT", "/v1/kv/secret", "1");
  CHECK(names().empty());
  raft.holds = true;
  auto put = ask("PUT", "/v1/kv/secret?token=hidden", "1");
  world.pass(100ms);
  raft.release();
  CHECK(put->value);
  CHECK(names() == texts{"PUT /v1/kv/{key}", "leader"});
}

TEST_CASE_FIXTURE(traced_fixture, "a blocking query is not slow for waiting") {
  raft.set_key("a", "1");
  auto waiting = ask("GET", "/v1/kv/a?index=1", {}, 7);
  world.pass(10s);
  raft.set_key("a", "2");
  CHECK(waiting->value);
  CHECK(names().empty());
}

TEST_CASE_FIXTURE(traced_fixture,
                  "a write whose client gave up is traced until its outcome") {
  raft.holds = true;
  ask("PUT", "/v1/kv/a", "1", 7);
  world.pass(1s);
  world.tell(there, at::unwatch::value, std::uint64_t{7});
  CHECK(names().empty());
  world.pass(1s);
  raft.release();
  auto all = serving.traces->take(100);
  REQUIRE(all.size() == 2);
  CHECK(all[0].status == 200);
  CHECK(all[0].ended - all[0].began == 2s);
}

TEST_CASE_FIXTURE(traced_fixture, "the trace of whoever asks goes on") {
  raft.holds = true;
  remote_request asked{
      1,
      "web1",
      "DELETE",
      "/v1/kv/a",
      {{"Traceparent",
        "00-00000000000000010000000000000002-0000000000000003-01"}},
      {}};
  world.ask<remote_reply>(there, at::call::value, asked);
  world.pass(1s);
  raft.release();
  auto all = serving.traces->take(100);
  REQUIRE(!all.empty());
  CHECK(all[0].at.trace_high == 1);
  CHECK(all[0].at.trace_low == 2);
  CHECK(all[0].parent == 3);
}

} // namespace request_times_test
} // namespace praetor::actors
