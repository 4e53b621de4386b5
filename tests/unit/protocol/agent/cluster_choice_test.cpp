#include "protocol/agent/cluster_choice.hpp"

#include <doctest/doctest.h>

namespace cluster_choice_test {

using namespace praetor;
using namespace praetor::agent;
using namespace std::chrono_literals;
using enum cluster_verdict;
using model::cluster_identity;

struct agent_in_pool {
  const cluster_identity original{{7, 10}};
  const cluster_identity recovered = model::recovered(original, 11);
  const cluster_identity empty{{8, 20}};
  const cluster_identity restored = model::restored(empty, original);
  cluster_choice choice;
  bool is_strict = false;

  agent_in_pool() { REQUIRE(see(original) == own); }

  /// While the agent's own generation may have a leader.
  cluster_verdict see(const cluster_identity& identity) {
    return choice.observe({identity, false, true}, std::nullopt, is_strict);
  }
  cluster_verdict see_in_outage(const cluster_identity& identity,
                                span duration = 2s, bool is_confirmed = false) {
    return choice.observe({identity, is_confirmed, true}, duration, is_strict);
  }
};

TEST_CASE_FIXTURE(agent_in_pool, "an agent stays while it may have a leader") {
  for (const auto& other : {recovered, restored, empty})
    CHECK(see(other) == unused);
  CHECK(choice.key() == 10);
  CHECK_FALSE(choice.has_open_change());
}

TEST_CASE_FIXTURE(agent_in_pool, "a generation without a leader is not used") {
  CHECK(choice.observe({recovered, true, false}, 1h, false) == unused);
}

TEST_CASE_FIXTURE(agent_in_pool, "a successor is final, also in strict mode") {
  is_strict = true;
  SUBCASE("after a recovery") {
    CHECK(see_in_outage(recovered) == successor);
  }
  SUBCASE("after a restore") {
    CHECK(see_in_outage(restored) == successor);
  }
  CHECK_FALSE(choice.has_open_change());
  is_strict = false;
  CHECK(see(original) == unused);
  CHECK(see_in_outage(original, 1h) == rejected);
  CHECK(see_in_outage(original, 1h, true) == replacement);
  CHECK_FALSE(choice.has_open_change());
}

TEST_CASE_FIXTURE(agent_in_pool, "a copy that ran beside the cluster is never "
                                 "used without a confirmation") {
  for (const auto& copy : {recovered, restored}) {
    choice.note_rival(copy.id.key());
    CHECK(see_in_outage(copy) == unused);
    CHECK(see_in_outage(copy, 1h) == rejected);
  }
  CHECK(see(original) == own);
  CHECK_FALSE(choice.has_open_change());
}

TEST_CASE_FIXTURE(agent_in_pool, "servers that stop release their agents") {
  choice.note_rival(recovered.id.key());
  choice.note_superseded();
  CHECK(see_in_outage(recovered, {}) == successor);
}

TEST_CASE_FIXTURE(agent_in_pool, "an unrelated cluster that ran beside ours "
                                 "replaces it only in a long outage") {
  choice.note_rival(empty.id.key());
  CHECK(see_in_outage(empty, cluster_choice::rival_wait - 1s) == unused);
  CHECK(see_in_outage(empty, cluster_choice::rival_wait) == replacement);
}

TEST_CASE_FIXTURE(agent_in_pool, "wiped servers are an open change") {
  CHECK(see_in_outage(empty) == replacement);
  CHECK(see(empty) == own);
  REQUIRE(choice.has_open_change());
  CHECK(choice.former_key() == 10);
  SUBCASE("until the former servers return") {
    CHECK(see(original) == replacement);
  }
  SUBCASE("until a restore") {
    CHECK(see(restored) == own);
  }
  SUBCASE("until a confirmation") {
    CHECK(see_in_outage(empty, {}, true) == own);
  }
  CHECK_FALSE(choice.has_open_change());
}

TEST_CASE_FIXTURE(agent_in_pool, "a strict agent rejects wiped servers") {
  is_strict = true;
  CHECK(see_in_outage(empty, 1h) == rejected);
  CHECK(choice.is_rejecting());
  CHECK(see_in_outage(restored) == successor);
  CHECK_FALSE(choice.has_open_change());
}

TEST_CASE_FIXTURE(agent_in_pool, "only a backup of our ancestry succeeds us") {
  is_strict = true;
  CHECK(see_in_outage(model::restored(empty, {{9, 30}})) == rejected);
  REQUIRE(see_in_outage(recovered) == successor);
  CHECK(see_in_outage(restored) == successor);
}

TEST_CASE("an upgraded cluster gains its ID, and is told apart from then on") {
  cluster_choice choice;
  auto see = [&](model::generation_id id) {
    return choice.observe({{id}, false, true}, std::nullopt, false);
  };
  CHECK(see({0, 0}) == own);
  CHECK(see({7, 0}) == own);
  CHECK(choice.key() == 7);
  CHECK(see({8, 0}) == unused);
  CHECK(see({0, 0}) == unused);
}

TEST_CASE_FIXTURE(agent_in_pool, "the choice survives a restart") {
  choice.note_rival(30);
  REQUIRE(see_in_outage(empty) == replacement);
  std::string bytes;
  byte_writer output(bytes);
  choice.write(output);
  byte_reader input(bytes);
  CHECK(cluster_choice::read(input) == choice);
  byte_reader truncated(std::string_view(bytes).substr(0, bytes.size() - 1));
  CHECK_FALSE(cluster_choice::read(truncated));
}

} // namespace cluster_choice_test
