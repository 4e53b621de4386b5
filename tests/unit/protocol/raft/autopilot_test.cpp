#include "protocol/raft/autopilot.hpp"

#include <doctest/doctest.h>

namespace praetor::raft {
namespace autopilot_test {

using namespace std::chrono_literals;
using presence = seen_server::presence;

const std::vector<known_server> three = {
    {"a", true, true, true, 1min},
    {"b", true, false, true, 1min},
    {"c", true, false, true, 1min},
};
const std::vector<seen_server> all_alive = {{"a"}, {"b"}, {"c"}};

TEST_CASE("a cluster that is as its members are changes nothing") {
  CHECK(!next_change({}, three, all_alive));
}

TEST_CASE("a newcomer follows first and votes when it was well for a while") {
  auto seen = all_alive;
  seen.push_back({"d"});
  auto change = next_change({}, three, seen);
  REQUIRE(change);
  CHECK(change->kind == change_kind::add_nonvoter);
  CHECK(change->who == "d");
  auto known = three;
  known.push_back({"d", false, false, true, 9s});
  CHECK(!next_change({}, known, seen));
  known.back().stable_for = 10s;
  change = next_change({}, known, seen);
  REQUIRE(change);
  CHECK(change->kind == change_kind::promote);
  known.back().healthy = false;
  CHECK(!next_change({}, known, seen));
  known.back().healthy = true;
  seen.back().never_votes = true;
  CHECK(!next_change({}, known, seen));
}

TEST_CASE("a member of another cluster is not added, and goes if it was") {
  auto seen = all_alive;
  seen.push_back({"d"});
  seen.back().is_of_other_cluster = true;
  CHECK(!next_change({}, three, seen));
  auto known = three;
  known.push_back({"d", false, false, false, 1s});
  auto change = next_change({}, known, seen);
  REQUIRE(change);
  CHECK(change->kind == change_kind::remove);
  CHECK(change->who == "d");
}

TEST_CASE("whoever has left goes at once, the leader itself excepted") {
  auto seen = all_alive;
  seen[0].state = seen[1].state = presence::left;
  auto change = next_change({}, three, seen);
  REQUIRE(change);
  CHECK(change->kind == change_kind::remove);
  CHECK(change->who == "b");
}

// As the leader sees a server that it has not heard for so long.
known_server silent(known_server one, span time) {
  one.healthy = false;
  one.stable_for = time;
  return one;
}

/// A cluster of voters that are named "a", "b" and so on. "a" leads.
struct voters {
  std::vector<known_server> known;
  std::vector<seen_server> seen;

  explicit voters(char count) {
    for (char name = 'a'; name < 'a' + count; ++name) {
      known.push_back({{name}, true, name == 'a', true, 1min});
      seen.push_back({{name}});
    }
  }
  void fail(std::size_t number, span time = 1min) {
    known[number] = silent(known[number], time);
    seen[number].state = presence::failed;
  }
  /// Empty unless the next change is a removal.
  node_id removed(const autopilot_rules& rules = {}) const {
    auto change = next_change(rules, known, seen);
    return change && change->kind == change_kind::remove ? change->who : "";
  }
};

TEST_CASE("a failed server is removed when it had time for a restart") {
  voters cluster(5);
  cluster.seen[1].state = presence::failed;
  CHECK(cluster.removed().empty()); // Raft hears it
  cluster.fail(1, 6s);
  CHECK(cluster.removed().empty());
  cluster.fail(1, 7s);
  CHECK(cluster.removed() == "b");
  CHECK(cluster.removed({.removes_failed = false}).empty());
  CHECK(cluster.removed({.voters_min = 4}) == "b");
  CHECK(cluster.removed({.voters_min = 5}).empty());
}

TEST_CASE("a failed third voter stays until its replacement votes") {
  voters cluster(3);
  cluster.fail(2, 100h);
  CHECK(!next_change({}, cluster.known, cluster.seen));
  CHECK(cluster.removed({.voters_min = 2}).empty());
  CHECK(to_forget({}, cluster.known, cluster.seen).empty());
  cluster.known.push_back({"d", false, false, true, 1min});
  cluster.seen.push_back({"d"});
  auto change = next_change({}, cluster.known, cluster.seen);
  REQUIRE(change);
  CHECK(change->kind == change_kind::promote);
  cluster.known.back().votes = true;
  CHECK(cluster.removed() == "c");
}

TEST_CASE("a failed non-voter goes although a failed third voter stays") {
  voters cluster(4);
  cluster.known[3].votes = false;
  cluster.fail(2);
  cluster.fail(3);
  CHECK(cluster.removed() == "d");
}

TEST_CASE("a failed voter goes first if another one leaves the last majority") {
  voters cluster(3);
  cluster.fail(2);
  cluster.seen[1].state = presence::left;
  CHECK(cluster.removed() == "c");
  cluster.known.pop_back();
  CHECK(cluster.removed() == "b");
  voters larger(4);
  larger.fail(3);
  larger.seen[1].state = presence::left;
  CHECK(larger.removed() == "b");
}

TEST_CASE("an operator can remove a failed voter, but not the last majority") {
  voters cluster(3);
  CHECK(has_quorum_without("b", cluster.known));
  cluster.fail(2, 0s);
  CHECK(has_quorum_without("b", cluster.known));
  cluster.fail(2);
  CHECK(has_quorum_without("c", cluster.known));
  CHECK(!has_quorum_without("b", cluster.known));
  CHECK(!has_quorum_without("a", cluster.known));
}

TEST_CASE("failed servers are removed only when they are fewer than half") {
  std::vector<known_server> known = three;
  std::vector<seen_server> seen = all_alive;
  known[1] = silent(known[1], 1min);
  known[2] = silent(known[2], 1min);
  seen[1].state = seen[2].state = presence::failed;
  CHECK(!next_change({}, known, seen)); // two of three
  known.push_back({"d", true, false, true, 1min});
  seen.push_back({"d"});
  CHECK(!next_change({}, known, seen)); // two of four
  known.push_back({"e", true, false, true, 1min});
  seen.push_back({"e"});
  CHECK(next_change({}, known, seen)); // two of five
}

TEST_CASE("a failed server leaves the members when Raft has removed it") {
  auto seen = all_alive;
  seen[1].state = presence::failed;
  seen[1].name = "s2";
  CHECK(to_forget({}, three, seen).empty());
  CHECK(to_forget({}, {three[0], three[2]}, seen) ==
        std::vector<std::string>{"s2"});
  autopilot_rules keep;
  keep.removes_failed = false;
  CHECK(to_forget(keep, {three[0], three[2]}, seen).empty());
  seen[1].has_sessions = true;
  CHECK(to_forget({}, {three[0], three[2]}, seen).empty());
}

TEST_CASE("a server that an operator removed is not added again") {
  auto seen = all_alive;
  seen[2].stays_out = true;
  CHECK(!next_change({}, {three[0], three[1]}, seen));
  seen[2].stays_out = false;
  CHECK(next_change({}, {three[0], three[1]}, seen));
}

/// Three servers of which "c" lost its disk and is back as "c2".
struct lost_disk {
  std::vector<known_server> known = three;
  std::vector<seen_server> seen = all_alive;
  lost_disk() {
    for (std::size_t i = 0; i < 3; ++i)
      known[i].name = seen[i].name = "s" + std::to_string(i + 1);
    known[2] = silent(known[2], 0s);
    seen[2].id = "c2";
  }
  void check(change_kind kind, const node_id& who,
             const autopilot_rules& rules = {}) const {
    auto change = next_change(rules, known, seen);
    REQUIRE(change);
    CHECK(change->kind == kind);
    CHECK(change->who == who);
  }
};

TEST_CASE_FIXTURE(lost_disk, "a server with a new id replaces the one of its "
                             "name, which is removed first") {
  autopilot_rules keep;
  keep.removes_failed = false;
  keep.voters_min = 3;
  check(change_kind::remove, "c");
  check(change_kind::remove, "c", keep);
  known.pop_back();
  check(change_kind::add_nonvoter, "c2");
  known.push_back({"c2", false, false, true, 10s, "s3"});
  check(change_kind::promote, "c2");
}

TEST_CASE_FIXTURE(lost_disk, "nobody replaces a server that the leader hears") {
  known[2].healthy = true;
  CHECK(!next_change({}, known, seen));
  // Not even one that follows already.
  known.push_back({"c2", false, false, true, 1min, "s3"});
  CHECK(!next_change({}, known, seen));
}

TEST_CASE_FIXTURE(lost_disk, "a voter that the leader has never met goes "
                             "before its successor votes") {
  autopilot_rules keep;
  keep.removes_failed = false;
  known[2].name.clear();
  check(change_kind::add_nonvoter, "c2", keep);
  known.push_back({"c2", false, false, true, 9s, "s3"});
  CHECK(!next_change(keep, known, seen));
  known[3].stable_for = known[2].stable_for = 10s;
  check(change_kind::remove, "c", keep);
  known.erase(known.begin() + 2);
  check(change_kind::promote, "c2", keep);
}

TEST_CASE("servers that gossip does not know stay while Raft hears them") {
  CHECK(!next_change({}, three, {{"a"}}));
  CHECK(!next_change({}, three, {{"a"}, {"b"}}));
  voters cluster(4);
  cluster.fail(3, 7s);
  cluster.seen.pop_back();
  CHECK(cluster.removed() == "d");
}

} // namespace autopilot_test
} // namespace praetor::raft
