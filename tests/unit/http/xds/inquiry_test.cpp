#include "http/xds/inquiry.hpp"

#include <doctest/doctest.h>

namespace xds_inquiry_test {

using namespace praetor;
using namespace praetor::http::xds;
using texts = std::vector<std::string>;

void ignore_report(const job_status& /*job*/) {}

TEST_CASE("a question waits for what is newer than its last answer") {
  follower one("/v1/a?b", ignore_report);
  CHECK(one.target() == "/v1/a?b&index=0");
  CHECK(one.take({200, "x", 5}).news);
  CHECK(one.target() == "/v1/a?b&index=5");
  CHECK(!one.take({200, "x", 6}).news);
  CHECK(one.take({200, "y", 0, {{"X-Consul-Contenthash", "ab"}}}).pause ==
        span{});
  CHECK(one.target() == "/v1/a?b&hash=ab");
}

TEST_CASE("a prepared query, which cannot be waited for, is repeated") {
  for (const auto* target : {"/v1/query/a/execute", "/v1/query/a/%2Fexecute"}) {
    follower one(target, ignore_report);
    CHECK(one.take({200, "x", 5}).pause == look_interval);
    CHECK(!one.waits());
  }
}

TEST_CASE("queries of intentions report the default policy that they saw") {
  for (const auto* target : {"/v1/connect/intentions/match?name=a",
                             "/v1/internal/intention-upstreams/a"}) {
    follower intentions(target, ignore_report);
    intentions.take({200, "x", 5});
    CHECK(intentions.target().ends_with("&seen-default=allow"));
  }
}

TEST_CASE("an answer holds while servers are away, but not once it is "
          "refused") {
  follower one("/v1/a", ignore_report);
  one.take({200, "x", 5});
  for (int i = 1; i < 40; ++i) {
    auto next = one.take({500, "No cluster leader"});
    CHECK(!next.news);
    CHECK(next.pause == std::min<span>(retry_step * i, retry_max));
  }
  auto refused = one.take({403, "Permission denied"}).news;
  REQUIRE(refused);
  CHECK(refused->status() == 403);
}

TEST_CASE("a question that never had an answer is given up for a while") {
  follower one("/v1/a", ignore_report);
  for (std::uint64_t i = 1; i < failures_borne; ++i)
    CHECK(!one.take({500, ""}).news);
  auto none = one.take({500, ""}).news;
  REQUIRE(none);
  CHECK(none->status() == 0);
}

TEST_CASE("a question is followed as long as plans ask it") {
  inquiry known;
  known.ask("a");
  known.ask("b");
  auto first = known.conclude();
  CHECK(first.begun == texts{"a", "b"});
  CHECK(!first.is_complete);
  known.learn("a", std::make_shared<const answer>(200, "x"));
  CHECK(known.ask("a").body() == "x");
  auto second = known.conclude();
  CHECK(second.is_complete);
  CHECK(second.ended == texts{"b"});
  known.learn("b", std::make_shared<const answer>(200, "late"));
  CHECK(known.questions() == texts{"a"});
}

} // namespace xds_inquiry_test
