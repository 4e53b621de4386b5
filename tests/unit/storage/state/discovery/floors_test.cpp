#include "storage/state/discovery/floors.hpp"

#include "protocol/model/local_tags.hpp"
#include "storage/state/catalog/instance_lists.hpp"
#include "storage/state/codec.hpp"
#include "tests/support/discovery_commands.hpp"
#include "tests/support/seed.hpp"

#include <doctest/doctest.h>

namespace praetor::storage::floors_test {

using tests::set_floor;
using tests::web_on;

std::string held_in(const model::entry_list& entries) {
  std::string nodes;
  for (const auto& entry : entries)
    nodes += entry.is_held ? entry.node->name : "";
  return nodes;
}

// Each letter is a node with one instance of web.
struct fixture {
  state current;

  fixture() {
    run(set_floor(50));
    report("abcd", "passing");
  }
  void run(const model::command& command) {
    model::change_set changes;
    storage::apply(current, current.applied + 1, command, changes,
                   {1, nullptr});
  }
  void report(std::string_view nodes, const char* status) {
    for (const char node : nodes)
      run(web_on({node}, status));
  }
  void set_check(const std::string& node, const model::check& check) {
    run(model::catalog_register{{.name = node}, true, {}, {check}});
  }
  void expire() { run(model::floor_expire{current.applied}); }
  std::string held(bool is_mesh = false) const {
    return held_in(list_instances(current, {"web", "", is_mesh}));
  }
};

TEST_CASE_FIXTURE(fixture, "a floor holds the latest failures that it needs") {
  report("db", "critical");
  CHECK(held().empty());
  report("a", "critical");
  CHECK(held() == "a");
  report("c", "critical");
  CHECK(held() == "ac");
  report("d", "passing");
  CHECK(held() == "c");
  run(set_floor(51));
  CHECK(held() == "ac");
  run(set_floor(0));
  CHECK_FALSE(current.floors);
}

TEST_CASE_FIXTURE(fixture, "a floor prefers warnings, and dead hosts last") {
  report("a", "warning");
  report("bc", "critical");
  set_check("d", {.id = "serfHealth"});
  CHECK(held() == "ac");
}

TEST_CASE_FIXTURE(fixture, "a floor ignores instances that never passed") {
  report("efghi", "critical");
  CHECK(floor_of(current, "WEB").instances == model::floor_counts{4, 4, 0});
}

TEST_CASE_FIXTURE(fixture, "a failing instance counts again when it returns") {
  run(model::catalog_deregister{"d", "", ""}); // while healthy, as in a deploy
  report("abc", "critical");
  run(model::catalog_deregister{"c", "", ""});
  expire();
  run(model::catalog_deregister{"a", "", ""});
  set_check("b", {.id = "_node_maintenance"});
  run(set_floor(100));
  CHECK(held().empty());
  run(model::catalog_deregister{"b", "", "_node_maintenance"});
  report("acd", "critical");
  CHECK(held() == "ab");
  report("e", "passing");
  report("e", "critical");
  run(set_floor(1));
  run(model::catalog_deregister{"a", "", ""});
  report("a", "critical");
  CHECK(held() == "e");
}

TEST_CASE_FIXTURE(fixture, "a floor retains no long name that has left") {
  const std::string node(600, 'n');
  run(web_on(node, "passing"));
  run(web_on(node, "critical"));
  REQUIRE(floors_of(current).failing_since().size() == 1);
  run(model::catalog_deregister{node, "", ""});
  CHECK(floors_of(current).failing_since().empty());
}

TEST_CASE_FIXTURE(fixture, "a floor that is set in a total failure holds") {
  run(set_floor(0));
  report("dbae", "critical");
  run(set_floor(50));
  CHECK(held().empty());
  run(set_floor(0));
  report("c", "critical");
  run(set_floor(50));
  CHECK(held() == "ac");
}

TEST_CASE_FIXTURE(fixture, "old failures count only while the floor holds") {
  report("ab", "critical");
  expire();
  report("cd", "critical");
  CHECK(held() == "d");
  expire();
  CHECK(held() == "d");
  set_check("c", {.id = "serfHealth"});
  set_check("d", {.id = "serfHealth"});
  CHECK(held() == "d");
  expire();
  CHECK(held().empty());
}

TEST_CASE_FIXTURE(fixture, "a floor never overrides an intent") {
  run(set_floor(100));
  run(web_on("a", "passing", true));
  report("a", "critical");
  run(web_on("a", "critical", true));
  REQUIRE(held() + held(true) == "aa");
  SUBCASE("maintenance of the node") {
    set_check("a", {.id = "_node_maintenance"});
  }
  SUBCASE("maintenance of the instance") {
    set_check("a", {.id = "_service_maintenance:web", .service_id = "web"});
  }
  SUBCASE("a deregistration") {
    run(model::catalog_deregister{"a", "web", ""});
  }
  SUBCASE("a tag check that can no longer run") {
    set_check("a",
              {.id = "role",
               .status = "passing",
               .output = model::tag_check_output({"primary"}, "passing", ""),
               .service_id = "web"});
    set_check("a", {.id = "serfHealth"});
  }
  CHECK((held() + held(true)).empty());
}

TEST_CASE_FIXTURE(fixture, "a change moves few instances of a large floor") {
  for (const auto* status : {"passing", "critical"})
    for (int node = 0; node < 300; ++node)
      run(web_on(std::to_string(node), status));
  for (const auto* status : {"passing", "critical"}) {
    run(web_on("0", status));
    auto nodes = changed_nodes(current, {"web"}, current.applied - 1, 300);
    REQUIRE(nodes);
    CHECK(nodes->size() <= 2);
  }
}

state reloaded(const state& original) {
  state_encoder encoder(original);
  state_decoder decoder;
  for (auto chunk = encoder.next(); !chunk.empty(); chunk = encoder.next())
    REQUIRE(decoder.feed(chunk));
  return *std::move(decoder).finish();
}

TEST_CASE_FIXTURE(fixture,
                  "a server that loads a snapshot has the same floor") {
  prng random(tests::seed());
  fixture other;
  int holds = 0;
  for (int step = 0; step < 1000; ++step) {
    if (step % 20 == 0)
      other.current = reloaded(current);
    auto command = tests::random_discovery_command(random, current.applied);
    auto entries = list_instances(current, {"web"});
    run(command);
    other.run(command);
    REQUIRE(held() == other.held());
    REQUIRE(held(true) == other.held(true));
    REQUIRE(floor_of(current, "web") == floor_of(other.current, "web"));
    REQUIRE(current.catalog.indexes() == other.current.catalog.indexes());
    holds += held().empty() ? 0 : 1;
    if (auto nodes = changed_nodes(current, {"web"}, current.applied - 1, 99)) {
      model::subset_censuses zones;
      for (const auto& node : *nodes)
        refresh_node(current, {"web"}, node, entries, zones);
      REQUIRE(held_in(entries) == held());
    }
  }
  CHECK(holds > 100);
}

} // namespace praetor::storage::floors_test
