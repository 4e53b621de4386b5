#include "storage/state/catalog/distance_sort.hpp"
#include "storage/state/store.hpp"

#include <doctest/doctest.h>

namespace catalog_coordinates_test {

using namespace praetor;
using namespace praetor::storage;

struct world {
  storage::state now;
  model::change_set changes;

  void run(const model::command& what) {
    changes = {};
    auto done = apply(now, now.applied + 1, what, changes);
    REQUIRE(done.failure.code == errc::ok);
    now.catalog.check_invariants();
  }
  void add(const std::string& node) {
    model::catalog_register made;
    made.node.name = node;
    made.service.emplace();
    made.service->id = made.service->name = "web";
    run(made);
  }
  void place(const std::string& node, double x, const std::string& segment,
             double height = 0) {
    model::coordinate_update made;
    made.updates.push_back({node, segment, {}});
    made.updates.back().place.vector[0] = x;
    made.updates.back().place.height = height;
    run(made);
  }
  std::string nodes_near(const std::string& node) {
    model::read_query query;
    query.kind = model::query_kind::catalog_nodes;
    query.near = node;
    std::string found;
    auto answer = evaluate(now, query);
    for (auto& one : std::get<model::node_list>(answer.records))
      found += one->name;
    return found;
  }
  bool told() const {
    return std::find(changes.topics.begin(), changes.topics.end(),
                     model::topic::coordinates) != changes.topics.end();
  }
};

TEST_SUITE("catalog coordinates") {
  TEST_CASE_FIXTURE(world, "coordinates come and go with their nodes") {
    add("A");
    place("a", 1, "");
    CHECK(told());
    CHECK(now.catalog.coordinates_changed() == now.applied);
    CHECK(now.catalog.coordinates_of_node("A").size() == 1);
    place("a", 2, "inner");
    place("a", 3, "");
    CHECK(now.catalog.coordinates().size() == 2);
    auto before = now.catalog.coordinates_changed();
    run(model::catalog_deregister{"A", "", ""});
    CHECK(told());
    CHECK(now.catalog.coordinates().empty());
    CHECK(now.catalog.coordinates_changed() > before);
  }

  TEST_CASE_FIXTURE(world, "nodes that nobody knows are passed over") {
    place("nobody", 1, "");
    CHECK(!told());
    CHECK(now.catalog.coordinates().empty());
    CHECK(now.catalog.coordinates_changed() == 0);
  }

  TEST_CASE_FIXTURE(world, "one node is shown under the name it is asked by") {
    add("A");
    place("A", 1, "");
    model::read_query query;
    query.kind = model::query_kind::coordinate_node;
    query.name = "a";
    auto answer = evaluate(now, query);
    auto& found = std::get<model::coordinate_list>(answer.records);
    REQUIRE(found.size() == 1);
    CHECK(found[0].node == "a");
    query.segment = "inner";
    answer = evaluate(now, query);
    CHECK(std::get<model::coordinate_list>(answer.records).empty());
  }
}

TEST_SUITE("nearness") {
  TEST_CASE_FIXTURE(world, "lists are in the order of the distance, unknown "
                           "places last") {
    for (auto* node : {"a", "b", "c", "d"})
      add(node);
    place("a", 0, "");
    place("b", 0.5, "");
    place("d", 0.2, "");
    CHECK(nodes_near("") == "abcd");
    CHECK(nodes_near("a") == "adbc");
    CHECK(nodes_near("b") == "bdac");
  }

  TEST_CASE_FIXTURE(world, "nothing is nearer to a node than itself") {
    for (auto* node : {"a", "b"})
      add(node);
    place("a", 0, "");
    place("b", 0, "", 1);
    CHECK(nodes_near("B") == "ba");
  }

  TEST_CASE_FIXTURE(world, "near a node without a place all stays as it is") {
    for (auto* node : {"a", "b"})
      add(node);
    place("b", 0, "");
    CHECK(nodes_near("a") == "ab");
    CHECK(nodes_near("nobody") == "ab");
  }

  TEST_CASE_FIXTURE(world, "who is in one segment alone is compared there") {
    for (auto* node : {"a", "b", "c"})
      add(node);
    place("c", 0, "inner");
    place("a", 5, "inner");
    place("a", 0, "");
    place("b", 1, "inner");
    CHECK(nodes_near("c") == "cba");
  }

  TEST_CASE_FIXTURE(world, "an answer is another when places have moved, but "
                           "nobody who waits is woken") {
    add("a");
    model::read_query query;
    query.kind = model::query_kind::catalog_service;
    query.name = "web";
    query.near = "a";
    auto index = index_of(now, query);
    auto version = version_of(now, query);
    place("a", 1, "");
    CHECK(index_of(now, query) == index);
    CHECK(version_of(now, query) > version);
  }
}

} // namespace catalog_coordinates_test
