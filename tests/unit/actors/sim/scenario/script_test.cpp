#include "actors/sim/scenario/script.hpp"

#include <doctest/doctest.h>

#include <filesystem>
#include <fstream>
#include <iterator>

namespace praetor::actors::sim {
namespace script_test {

using std::chrono::milliseconds;
using std::chrono::seconds;

template <class Step>
Step only(const std::string& text) {
  auto steps = parse_script(text);
  REQUIRE_MESSAGE(steps.has_value(),
                  (steps ? std::string() : steps.failure().text));
  REQUIRE(!steps->empty());
  REQUIRE(std::holds_alternative<Step>(steps->back().what));
  return std::get<Step>(steps->back().what);
}

template <class Expectation>
Expectation expected(const std::string& text) {
  auto made = only<expect_step>("expect " + text);
  REQUIRE(std::holds_alternative<Expectation>(made.what));
  return std::get<Expectation>(made.what);
}

std::string trouble(const std::string& text) {
  auto steps = parse_script(text);
  return steps ? "" : steps.failure().text;
}

TEST_CASE("a script sets up the cluster first") {
  CHECK(only<nodes_step>("nodes 5").count == 5);
  CHECK(only<seed_step>("seed 7").seed == 7);
  CHECK(only<profile_step>("profile calm").name == "calm");
  CHECK(trouble("heal\nnodes 5") == "line 2: nodes, seed, profile and storm "
                                    "must come before all other steps");
  CHECK(trouble("nodes 10") ==
        "line 1, column 7: expected an integer from 1 to 9, found \"10\"");
}

TEST_CASE("comments and empty lines are no steps, and each step keeps its "
          "line and text") {
  auto steps = parse_script("# a story\n\n  heal  # at last\n");
  REQUIRE(steps);
  REQUIRE(steps->size() == 1);
  CHECK(steps->front().line == 3);
  CHECK(steps->front().text == "heal  # at last");
}

TEST_CASE("time passes, or until there is a leader") {
  CHECK(only<wait_step>("wait 2s").time == seconds(2));
  CHECK(only<wait_leader_step>("wait leader").time_max == seconds(10));
  CHECK(only<wait_leader_step>("wait leader 3s").time_max == seconds(3));
}

TEST_CASE("a network is cut into groups, or in one direction") {
  auto groups = only<cut_step>("cut a | b c").groups;
  REQUIRE(groups.size() == 2);
  CHECK(groups[1] == std::vector<node_name>{"b", "c"});
  CHECK(only<cut_step>("cut a|b|c").groups.size() == 3);
  auto one_way = only<cut_one_way_step>("cut a -> leader");
  CHECK(one_way.from == "a");
  CHECK(one_way.to == "leader");
  CHECK(only<isolate_step>("isolate leader").node == "leader");
  CHECK(trouble("cut a b") == "line 1, column 8: expected \"-> NODE\" or \"| "
                              "NODE...\", found the end of the line");
}

TEST_CASE("a network loses, doubles and delays") {
  CHECK(only<loss_step>("loss 10%").share == doctest::Approx(0.1));
  CHECK(only<duplicate_step>("duplicate 20%").share == doctest::Approx(0.2));
  auto delay = only<delay_step>("delay 5ms 200ms");
  CHECK(delay.least == milliseconds(5));
  CHECK(delay.most == milliseconds(200));
  CHECK(only<slow_step>("slow a -> b 500ms").time == milliseconds(500));
  CHECK_FALSE(trouble("delay 5ms 2ms").empty());
  CHECK_FALSE(trouble("loss 101%").empty());
  CHECK_FALSE(trouble("loss nan%").empty());
  CHECK_FALSE(trouble("loss 10").empty());
}

TEST_CASE("a fault of the network may choose its messages") {
  auto drop = only<loss_step>("drop next 2 appends from a to leader");
  CHECK(drop.share == 1);
  CHECK(drop.of.next == 2);
  CHECK(drop.of.kind == traffic::append);
  CHECK(drop.of.from == "a");
  CHECK(drop.of.to == "leader");
  CHECK(only<reorder_step>("reorder 5% gossip").of.kind == traffic::gossip);
  CHECK_FALSE(only<straggle_step>("straggle 1%").of.kind.has_value());
  auto delay = only<delay_step>("delay 5ms votes");
  CHECK(delay.most == milliseconds(5));
  CHECK(delay.of.kind == traffic::vote);
  CHECK(trouble("drop letters").find("appends") != std::string::npos);
  CHECK_FALSE(trouble("drop next 0").empty());
  CHECK_FALSE(trouble("drop to a from b").empty());
}

TEST_CASE("a filter takes what agrees with all of its parts") {
  message_filter some{.from = 1, .kind = traffic::vote};
  CHECK(some.matches(1, 2, traffic::vote));
  CHECK_FALSE(some.matches(2, 1, traffic::vote));
  CHECK_FALSE(some.matches(1, 2, traffic::append));
  CHECK(message_filter().matches(0, 4, traffic::gossip));
}

TEST_CASE("a story that goes on knows the names from before") {
  script_names known{5};
  CHECK(parse_script("remember e as old", known));
  CHECK(parse_script("crash old", known));
  CHECK_FALSE(parse_script("crash f", known));
}

TEST_CASE("nodes crash and pause, clocks and disks go wrong") {
  CHECK(only<crash_step>("crash leader").node == "leader");
  CHECK(only<pause_step>("pause b 3s").time == seconds(3));
  CHECK_FALSE(only<pause_step>("pause b").time.has_value());
  CHECK(only<clock_step>("clock a +2s").by == seconds(2));
  CHECK(only<clock_step>("clock a -2s").by == -seconds(2));
  CHECK(only<drift_step>("drift a -5%").share == doctest::Approx(-0.05));
  CHECK(only<disk_step>("disk a ok").state == disk_state::ok);
  CHECK(only<disk_step>("disk a full").state == disk_state::full);
  CHECK(only<disk_step>("disk a failing-sync").state ==
        disk_state::failing_sync);
  CHECK(only<disk_step>("disk a rot").state == disk_state::rot);
  CHECK(only<transfer_step>("transfer to b").to == "b");
  CHECK_FALSE(only<transfer_step>("transfer").to.has_value());
  CHECK(trouble("disk a wet") == "line 1, column 8: expected one of ok, full, "
                                 "failing-sync, rot, slow, found \"wet\"");
  CHECK(only<disk_step>("disk a slow 50ms").time == milliseconds(50));
  CHECK_FALSE(trouble("disk a slow").empty());
}

TEST_CASE("a node is a letter of the cluster, leader, or remembered") {
  CHECK(trouble("crash d") ==
        "line 1, column 7: expected a node (a to c, leader), found \"d\"");
  CHECK(trouble("nodes 4\ncrash d").empty());
  CHECK(trouble("remember leader as old\ncrash old").empty());
  CHECK_FALSE(trouble("crash old\nremember leader as old").empty());
  CHECK_FALSE(trouble("remember a as leader").empty());
  CHECK_FALSE(trouble("remember a as b").empty());
}

TEST_CASE("clients read and write") {
  auto put = only<client_step>("put x \"1 2\" on a");
  CHECK(put.what == client_verb::put);
  CHECK(put.value == "1 2");
  CHECK(put.on == "a");
  CHECK(only<client_step>("cas x 12 v").index == 12);
  CHECK(only<client_step>("delete x").what == client_verb::remove);
  CHECK(only<client_step>("list p/").key == "p/");
  CHECK(only<client_step>("get x stale on b").is_stale);
}

TEST_CASE("expectations are about answers, leaders, terms and states") {
  CHECK(*expected<expect_client_step>("get x = 1").value == "1");
  CHECK(expected<expect_client_step>("get x = nothing").is_nothing);
  CHECK(*expected<expect_client_step>("get x = \"nothing\"").value ==
        "nothing");
  auto asked = expected<expect_client_step>("get x = 1 stale on b");
  CHECK(asked.what.is_stale);
  CHECK(asked.what.on == "b");
  CHECK(expected<expect_client_step>("put x 1 fails").fails);
  CHECK(expected<expect_leader_step>("leader").exists);
  CHECK_FALSE(expected<expect_leader_step>("no leader").exists);
  CHECK_FALSE(expected<expect_leader_is_step>("leader is not a").is);
  CHECK(expected<expect_terms_step>("terms <= 3").most == 3);
  expected<expect_same_leader_step>("same leader");
  expected<expect_state_equal_step>("state equal");
  CHECK_FALSE(expected<expect_up_step>("c is down").is);
  auto within = only<expect_step>("expect within 5s put y 2");
  CHECK(within.within == seconds(5));
}

TEST_CASE("repeat writes its lines out, within limits") {
  auto steps = parse_script("repeat 3\n repeat 2\n heal\n end\n wait 1s\nend");
  REQUIRE(steps);
  CHECK(steps->size() == 9);
  CHECK(steps->at(2).line == 5);
  CHECK(trouble("repeat 2\nheal") ==
        "line 1: \"repeat\" has no matching \"end\"");
  CHECK(trouble("heal\nend") == "line 2: \"end\" has no matching \"repeat\"");
  CHECK(trouble("repeat 1000\nrepeat 11\nheal\nend\nend") ==
        "line 5: the scenario has more than 10000 steps after expanding "
        "\"repeat\"");
  CHECK_FALSE(trouble("repeat 0\nend").empty());
}

TEST_CASE("a word that fits nowhere is shown with its place and what was "
          "allowed") {
  CHECK(trouble("heal\n  heal now") ==
        "line 2, column 8: expected the end of the line, found \"now\"");
  CHECK(trouble("put \"x").starts_with(
      "line 1, column 5: expected a closing quote"));
  CHECK(trouble("dance").find("one of nodes seed") != std::string::npos);
  CHECK(trouble(std::string(600'000, ' ')).find("the limit is 524288") !=
        std::string::npos);
}

TEST_CASE("every story that is shipped can be read") {
  auto here = std::filesystem::path(__FILE__);
  auto root = here.parent_path();
  while (!std::filesystem::exists(root / "tests/sim/scripts") &&
         root != root.parent_path())
    root = root.parent_path();
  std::size_t stories = 0;
  if (!std::filesystem::exists(root / "tests/sim/scripts"))
    root = std::filesystem::current_path();
  for (auto& file :
       std::filesystem::directory_iterator(root / "tests/sim/scripts")) {
    if (file.path().extension() != ".sim")
      continue;
    ++stories;
    std::ifstream in(file.path());
    std::string text{std::istreambuf_iterator<char>(in), {}};
    CAPTURE(file.path().string());
    CHECK(text.starts_with("# "));
    CHECK(trouble(text) == "");
  }
  CHECK(stories >= 10);
}

} // namespace script_test
} // namespace praetor::actors::sim
