#include "storage/state/read_cost.hpp"

#include <doctest/doctest.h>

namespace read_cost_test {

using namespace praetor;
using model::query_kind;

struct cost_fixture {
  storage::state state;
  modify_index at = 0;

  void put(const model::command& command) {
    model::change_set changes;
    auto done = storage::apply(state, ++at, command, changes);
    REQUIRE(done.failure.code == errc::ok);
  }
  void set(const std::string& key, std::size_t bytes) {
    model::kv_operation one;
    one.key = key;
    one.value = std::string(bytes, 'x');
    put(one);
  }
  void add_service(const std::string& id, const std::string& name) {
    model::catalog_register one;
    one.node.name = "n";
    one.node.address = "10.0.0.1";
    one.service.emplace();
    one.service->id = id;
    one.service->name = name;
    put(one);
  }
  bool is_long(query_kind kind, const std::string& name) const {
    model::read_query query;
    query.kind = kind;
    query.name = name;
    return storage::takes_long(state, query);
  }
};

TEST_CASE_FIXTURE(cost_fixture, "many keys take long, and so do long values") {
  for (std::size_t i = 0; i < storage::quick_records_max; ++i)
    set("many/" + std::to_string(i), 1);
  CHECK_FALSE(is_long(query_kind::kv_list, "many/"));
  set("many/more", 1);
  CHECK(is_long(query_kind::kv_list, "many/"));
  CHECK(is_long(query_kind::kv_keys, ""));
  CHECK_FALSE(is_long(query_kind::kv_list, "many/more"));
  CHECK_FALSE(is_long(query_kind::kv_get, "many/more"));
  set("long", storage::quick_bytes_max + 1);
  CHECK(is_long(query_kind::kv_list, "long"));
}

TEST_CASE_FIXTURE(cost_fixture, "many keys in one folder are listed quickly") {
  for (std::size_t i = 0; i <= storage::quick_records_max; ++i)
    set("many/" + std::to_string(i), 1);
  model::read_query query;
  query.kind = query_kind::kv_keys;
  query.separator = "/";
  CHECK_FALSE(storage::takes_long(state, query));
  query.name = "many/";
  CHECK(storage::takes_long(state, query));
}

TEST_CASE_FIXTURE(cost_fixture, "a service with many instances takes long, and "
                                "one beside it does not") {
  add_service("db", "db");
  for (std::size_t i = 0; i < storage::quick_records_max; ++i)
    add_service(std::to_string(i), "web");
  CHECK_FALSE(is_long(query_kind::health_service, "web"));
  CHECK(is_long(query_kind::catalog_node, "n"));
  add_service("last", "Web");
  CHECK(is_long(query_kind::health_service, "web"));
  CHECK_FALSE(is_long(query_kind::health_service, "db"));
  CHECK(is_long(query_kind::service_dump, ""));
  CHECK_FALSE(is_long(query_kind::acl_list, ""));
}

TEST_CASE_FIXTURE(cost_fixture, "indexed reads of a large catalog are quick") {
  for (std::size_t i = 0; i <= storage::quick_records_max; ++i)
    add_service(std::to_string(i), std::to_string(i));
  CHECK_FALSE(is_long(query_kind::health_state, "critical"));
  CHECK_FALSE(is_long(query_kind::usage, ""));
  CHECK(is_long(query_kind::gateway_services, "ingress"));
  CHECK(is_long(query_kind::exported_services, ""));
  CHECK_FALSE(storage::takes_long(state, {.kind = query_kind::node_dump}, 2));
}

} // namespace read_cost_test
