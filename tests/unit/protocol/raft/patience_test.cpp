// How long servers bear with each other on a busy machine.

#include "tests/unit/protocol/raft/lab.hpp"

#include <doctest/doctest.h>

namespace patience_test {

using namespace praetor;
using namespace std::chrono_literals;
using raft::patience;
using tests::lab;

void outlast_repeatedly(patience& limits, span silence, instant now) {
  for (std::size_t i = 0; i < raft::patience_repeats; ++i)
    limits.outlasted(silence, now);
}

void hear_late_repeatedly(lab& follower) {
  follower.hear(follower.append({}, {}, {}, 1));
  for (std::size_t i = 0; i < raft::patience_repeats; ++i) {
    follower.tick(140ms);
    follower.hear(follower.append({}, {}, {}, 1));
  }
}

TEST_CASE("isolated pauses do not raise the election timeout") {
  patience limits(200ms);
  limits.outlasted(700ms, instant{1s});
  limits.outlasted(60ms, instant{2s});
  limits.outlasted(400ms, instant{3s});
  CHECK(limits.limit(0) == 200ms);
  limits.outlasted(900ms, instant{4s});
  CHECK(limits.limit(0) == 800ms);
}

TEST_CASE("patience is twice the longest recurring silence of late") {
  patience calm(200ms);
  CHECK(calm.limit(0) == 200ms);
  outlast_repeatedly(calm, 60ms, instant{1s});
  CHECK(calm.limit(0) == 200ms);
  outlast_repeatedly(calm, 300ms, instant{2s});
  calm.outlasted(60ms, instant{3s});
  CHECK(calm.limit(0) == 600ms);
  calm.outlasted(60ms, instant{31s});
  CHECK(calm.limit(0) == 600ms);
  calm.outlasted(60ms, instant{62s});
  CHECK(calm.limit(0) == 200ms);
}

TEST_CASE("patience forgets what lies before a long pause") {
  patience one(200ms);
  outlast_repeatedly(one, 300ms, instant{1s});
  one.outlasted(300ms, instant{1h});
  CHECK(one.limit(0) == 200ms);
}

TEST_CASE("patience ends: who was away for long was not slow") {
  patience one(200ms);
  outlast_repeatedly(one, 2001ms, instant{1s});
  CHECK(one.limit(0) == 200ms);
  outlast_repeatedly(one, 1500ms, instant{2s});
  CHECK(one.limit(0) == 2s);
}

TEST_CASE("each election that comes to nothing leaves more time for the next") {
  patience one(200ms);
  CHECK(one.limit(1) == 400ms);
  CHECK(one.limit(3) == 800ms);
  CHECK(one.limit(UINT64_MAX) == 2s);
}

TEST_CASE("a follower bears with a leader that was late before") {
  lab one(tests::lab_settings({"a", "b", "c"}));
  hear_late_repeatedly(one);
  CHECK(one.core.silence_max() == 280ms);
  one.tick(279ms);
  CHECK(one.core.leader() == "b");
  one.tick(281ms);
  CHECK(one.core.leader().empty());
}

TEST_CASE("a follower votes after an election timeout, however patient it is") {
  lab one(tests::lab_settings({"a", "b", "c"}));
  hear_late_repeatedly(one);
  one.tick(151ms);
  one.hear(raft::request_vote{"c", "a", {2}, {}, true, false});
  auto replies = one.all<raft::request_vote_reply>();
  REQUIRE(replies.size() == 1);
  CHECK(replies[0].granted);
}

// Returns for how long a leader that hears nothing goes on sending.
span time_until_quiet(lab& one) {
  auto began = one.now;
  auto last = began;
  while (one.now < began + 500ms) {
    one.tick(10ms);
    if (!one.sent.empty())
      last = one.now;
  }
  return last - began;
}

TEST_CASE(
    "a leader that hears nobody falls quiet, so that another is elected") {
  lab one(tests::lab_settings({"a", "b", "c"}));
  one.lead();
  CHECK(time_until_quiet(one) == 140ms);
  one.propose("x");
  CHECK(one.sent.empty());
  CHECK(one.core.is_leader());
  CHECK(!one.core.lease_read(one.now));
}

TEST_CASE("a quiet leader goes on in its term as soon as somebody is heard") {
  lab one(tests::lab_settings({"a", "b", "c"}));
  one.lead();
  one.acknowledge("b", {1});
  time_until_quiet(one);
  one.propose("x");
  one.save();
  SUBCASE("a late answer") {
    one.acknowledge("b", {1});
  }
  SUBCASE("a pre-vote") {
    one.hear(raft::request_vote{"b", "a", {2}, {{1}, {1}}, true, false});
  }
  auto sent = one.all_to<raft::append_entries>("b");
  REQUIRE(!sent.empty());
  CHECK(sent[0].entries.size() == 1);
  one.acknowledge("b", {2});
  CHECK(one.core.commit_index() == log_index{2});
  CHECK(one.core.current_term() == term{1});
}

TEST_CASE("a leader that stood still sends heartbeats at once") {
  lab one(tests::lab_settings({"a", "b", "c"}));
  one.lead();
  one.acknowledge("b", {1});
  one.acknowledge("c", {1});
  one.tick(1s);
  CHECK(one.all<raft::append_entries>().size() == 2);
}

TEST_CASE("a sole voter never falls quiet for a non-voter") {
  auto chosen = tests::lab_settings({"a"});
  chosen.nonvoters = {"b"};
  lab one(chosen);
  CHECK(time_until_quiet(one) == 500ms);
}

TEST_CASE("a leader bears with followers that were late before") {
  lab one(tests::lab_settings({"a", "b", "c"}));
  one.lead();
  for (std::size_t i = 0; i < raft::patience_repeats; ++i) {
    one.tick(140ms);
    one.acknowledge("b", {1});
    one.tick(0ms);
  }
  CHECK(one.core.silence_max() == 280ms);
  CHECK(time_until_quiet(one) == 260ms);
}

TEST_CASE("a new leader's term begins with the usual patience") {
  lab one(tests::lab_settings({"a", "b", "c"}));
  one.hear(raft::request_vote{"c", "a", {9}, {}, false, false});
  CHECK(one.core.silence_max() == 1350ms);
  one.hear(one.append({}, {}, {}, 9));
  CHECK(one.core.silence_max() == 150ms);
}

} // namespace patience_test
