#include "actors/lookups/views/subscription_merger.hpp"

#include "actors/serving/views/other_tokens.hpp"
#include "actors/serving/views/view_protocol.hpp"

#include <doctest/doctest.h>

namespace praetor::actors::subscription_merger_test {

using namespace std::chrono_literals;
using view_protocol::stamp_header;

struct three_tokens {
  subscription_merger merger;
  remote_request request;
  std::map<std::uint64_t, remote_reply> replies; // by ticket

  three_tokens() {
    for (std::uint64_t ticket = 1; ticket <= 3; ++ticket)
      add(ticket);
    auto sent = merger.take();
    REQUIRE(sent.size() == 1);
    request = sent.front().request;
  }
  void add(std::uint64_t ticket, const std::string& merge_key = "web") {
    const auto name = std::to_string(ticket);
    merger.add({.key = name,
                .request = {.ticket = ticket,
                            .headers = {{"X-Consul-Token", "secret " + name},
                                        {stamp_header, name + "/"}}},
                .merge_key = merge_key});
  }
  void split(const remote_reply& reply) {
    merger.split("1", 1, reply, [&](auto& key, auto ticket, auto& part) {
      CHECK(key == std::to_string(ticket));
      CHECK(replies.emplace(ticket, part).second);
    });
  }
  static remote_reply patch() {
    remote_reply reply{
        .status = 200,
        .content_type = view_protocol::patch_type,
        .headers = {{stamp_header, "1/"}, {view_protocol::expiry_header, "1s"}},
        .body = "records",
        .facts = {.state_index = 5}};
    add_token_report(reply, {"2/", 9s, 7});
    add_token_report(reply, {"3/"});
    return reply;
  }
};

TEST_CASE_FIXTURE(three_tokens, "a merged request names each token and stamp") {
  CHECK(forwarded_header(request, stamp_header) == "1/+");
  const auto others = other_tokens_in(request.headers);
  REQUIRE(others.size() == 2);
  CHECK(others[1].secret == "secret 3");
  CHECK(others[1].stamp == "3/");
}

TEST_CASE_FIXTURE(three_tokens, "a shared patch has each token's own expiry") {
  split(patch());
  CHECK(replies.at(3).body == "records");
  CHECK(header_of(replies.at(3), stamp_header) == "3/");
  CHECK(header_of(replies.at(1), view_protocol::expiry_header) == "1s");
  CHECK(header_of(replies.at(2), view_protocol::expiry_header) == "9s");
  CHECK(header_of(replies.at(3), view_protocol::expiry_header).empty());
}

TEST_CASE_FIXTURE(three_tokens, "other tokens get only a verified patch") {
  auto reply = patch();
  SUBCASE("a denial") {
    reply = {.status = 403, .headers = reply.headers, .body = "denied"};
  }
  SUBCASE("a whole body") {
    reply.content_type = "application/json";
  }
  SUBCASE("a missing report") {
    reply.headers.pop_back();
  }
  split(reply);
  CHECK(replies.at(1).body == reply.body);
  CHECK(replies.at(2).status == view_protocol::reset_status);
  CHECK(replies.at(2).body.empty());
  CHECK(header_of(replies.at(2), stamp_header) == "2/");
}

TEST_CASE_FIXTURE(three_tokens, "a lost server fails each merged view") {
  split({.failure = fail(errc::unavailable, "lost")});
  CHECK(replies.at(3).failure.text == "lost");
}

TEST_CASE_FIXTURE(three_tokens,
                  "a full server makes each merged view back off") {
  split({.status = 429});
  CHECK(replies.at(3).status == 429);
}

TEST_CASE_FIXTURE(three_tokens, "a merged request lasts while a view waits") {
  CHECK_FALSE(merger.cancel(1));
  CHECK_FALSE(merger.cancel(2));
  SUBCASE("which saves the result") {
    split(patch());
    CHECK_FALSE(replies.contains(2));
    CHECK(replies.at(3).facts.state_index == 5);
  }
  SUBCASE("and no longer") {
    CHECK(merger.cancel(3) == 1);
    split(patch());
    CHECK_FALSE(replies.contains(3));
  }
}

TEST_CASE_FIXTURE(three_tokens,
                  "only equal subscriptions merge, up to a limit") {
  add(4, "db");
  add(5, "db");
  CHECK_FALSE(merger.cancel(5));
  for (std::uint64_t ticket = 10; ticket < 13 + other_tokens_max; ++ticket)
    add(ticket);
  const auto sent = merger.take();
  REQUIRE(sent.size() == 3);
  CHECK(forwarded_header(sent[0].request, stamp_header) == "4/");
  CHECK(other_tokens_in(sent[1].request.headers).size() == other_tokens_max);
  CHECK(other_tokens_in(sent[2].request.headers).size() == 1);
  CHECK(merger.cancel(4) == 4);
}

} // namespace praetor::actors::subscription_merger_test
