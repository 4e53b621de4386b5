#include "protocol/raft/freshness.hpp"

#include <doctest/doctest.h>

namespace freshness_test {

using namespace praetor;
using namespace std::chrono_literals;

struct following {
  raft::freshness state;
  raft::append_entries append{.in_term = {1}};
  instant now{};

  /// Each append commits one entry.
  void receive(int count, span sent_apart, span received_apart) {
    for (int i = 0; i < count; ++i) {
      append.commit = append.commit.next();
      append.returned.sent_at += sent_apart.count();
      state.on_append(append, now += received_apart);
    }
  }
  span age(log_index applied) {
    return now - state.complete_at(applied).value_or(instant{} - 1h);
  }
};

TEST_CASE_FIXTURE(following, "a state ages while it lacks committed entries") {
  receive(21, 50ms, 50ms);
  CHECK_FALSE(state.complete_at({}));
  CHECK(age({1}) == 1s);
  receive(1000, 50ms, 50ms);
  CHECK(age({1001}) >= 1s);
  CHECK(age(append.commit) == 0s);
}

TEST_CASE_FIXTURE(following, "appends that queued up are no proof of it") {
  receive(100, 50ms, 100ms);
  CHECK(age(append.commit) > 3s);
  SUBCASE("until the queue has drained") {
    receive(200, 50ms, 20ms);
  }
  SUBCASE("or another server leads") {
    append.in_term = {2};
    receive(1, -1h, 50ms);
  }
  CHECK(age(append.commit) == 0s);
}

TEST_CASE_FIXTURE(following, "a leader elected in a standstill may be gone") {
  receive(5, 50ms, 50ms);
  state.on_standstill(now, now + 1min + 100ms);
  now += 1min;
  append.in_term = {2};
  receive(20, 50ms, 0s);
  CHECK(age(append.commit) == 1min);
  receive(2, 50ms, 50ms);
  CHECK(age(append.commit) == 0s);
}

TEST_CASE_FIXTURE(following, "a new leader's commit index may be too low") {
  receive(5, 50ms, 50ms);
  append.in_term = {2};
  append.previous = {{7}, {1}};
  receive(1, 1min, 1min);
  CHECK(age({6}) == 1min);
  append.previous = {{8}, {2}};
  receive(2, 0s, 0s);
  CHECK(age({6}) == 1min);
  CHECK(age({8}) == 0s);
}

TEST_CASE_FIXTURE(following, "a fast clock does not age a follower's state") {
  receive(1000, 50ms, 55ms);
  CHECK(age(append.commit) == 0s);
}

} // namespace freshness_test
