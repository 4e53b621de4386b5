#include "storage/state/topic_indexes.hpp"

#include "protocol/model/mesh/mesh_change.hpp"

#include <doctest/doctest.h>

#include <algorithm>

namespace praetor::storage::topic_indexes_test {

using model::query_kind;

std::string id_of(const std::string& name) {
  return "11111111-0000-0000-0000-00000000000" + name;
}

struct server {
  state current;
  topic_indexes topics;

  server() { topics.reset(current); }
  model::change_set run(const model::command& command) {
    model::change_set changes;
    REQUIRE(apply(current, current.applied + 1, command, changes, {1})
                .failure.text == "");
    changes.topics.emplace_back(model::topic::changes);
    topics.record(current, changes);
    return changes;
  }
};

model::catalog_register instance(const std::string& node,
                                 const std::string& name, int port,
                                 std::vector<std::string> tags = {}) {
  model::service service{.id = name, .name = name, .tags = std::move(tags)};
  service.port = port;
  service.connect_native = true;
  return {{.name = node}, true, service, {}};
}

// A capital letter writes a record named "a", and a small one a record named
// "b": Node, Service, Health check, Key, Lock session, Position, Query, Entry,
// Intention, or ACL Rules.
constexpr std::string_view all_writes = "NnSsHhKkLlPpQqEeIiRr";

model::command write(char letter, int version) {
  const std::string name = letter < 'a' ? "a" : "b";
  const auto text = std::to_string(version);
  switch (model::fold({&letter, 1})[0]) {
  case 'n':
    return model::catalog_register{{.name = name, .address = text}};
  case 's':
    return instance(name, name, version);
  case 'h': {
    model::check check{.id = "c", .output = text, .service_id = name};
    check.status = name == "a" ? "warning" : "passing";
    return model::catalog_register{{.name = name}, true, {}, {check}};
  }
  case 'k':
    return model::kv_operation{.key = name, .value = text};
  case 'l':
    return model::session_create{{.id = id_of(name), .node = name}};
  case 'p':
    return model::coordinate_update{{{.node = name}}};
  case 'q':
    return model::query_put{
        {.id = id_of(name), .name = name, .wanted = {.service = text}}};
  case 'e':
    return model::mesh_command{model::encode_change(
        model::config_put{{.name = name, .meta = {{"v", text}}}})};
  case 'i':
    return model::mesh_command{model::encode_change(
        model::intention_put{{.id = id_of(name),
                              .source = model::parse_end(text),
                              .destination = model::parse_end(name),
                              .action = "deny"}})};
  default: {
    model::acl_policy_put put;
    put.policy.id = id_of(name);
    put.policy.name = name + text;
    put.must_exist = version > 1;
    return model::acl_change{.what = put};
  }
  }
}

struct row {
  std::string_view woken_by;
  std::string name = "a";
};

row row_of(query_kind kind) {
  using enum query_kind;
  switch (kind) {
  case kv_get:
  case kv_list:
  case kv_keys:
  case key_history:
  case keys_at:
    return {"K"};
  case changes:
    return {"NnSsHhKkLlQqEeIiRr"};
  case catalog_nodes:
    return {"Nn"};
  case catalog_node:
  case catalog_service:
  case catalog_connect:
    return {"NS"};
  case node_info:
  case health_service:
  case health_connect:
    return {"NSH"};
  case health_node:
  case health_checks:
    return {"H"};
  case health_state:
    return {"H", "warning"};
  case session_info:
    return {"L", id_of("a")};
  case session_node:
    return {"L"};
  case session_list:
    return {"Ll"};
  case coordinate_node:
    return {"P"};
  case coordinate_list:
    return {"Pp"};
  case config_entry:
    return {"E", "service-defaults/a"};
  case config_entries:
    return {"Ee", "service-defaults"};
  case intention_match:
    return {"I"};
  case catalog_services:
  case autopilot:
  case gateway_services:
  case gateway_dump:
  case ingress_service:
  case mesh_authority:
  case exported_services:
  case federation_states:
  case peerings:
  case mesh_peers:
  case imported_upstreams:
    return {""};
  // The rest watch whole tables, even if they return only a part. Those
  // with `query_trait::compared` then compare their results.
  case node_dump:
  case service_dump:
  case failures:
  case usage:
    return {"NnSsHh"};
  case prepared_get:
  case prepared_list:
    return {"Qq"};
  case acl_record:
  case acl_list:
    return {"Rr"};
  case intention:
  case intentions:
    return {"Ii"};
  case discovery_chain:
    return {"Ee"};
  case health_floor:
    return {"SHEe"};
  case intention_upstreams:
    return {"EeIi"};
  }
  return {};
}

bool is_announced(const model::read_query& query,
                  const model::change_set& changes) {
  auto watched = watched_by(query);
  return std::ranges::count(changes.keys, watched.key) > 0 ||
         std::ranges::find_first_of(changes.topics, watched.topics) !=
             changes.topics.end();
}

TEST_CASE("each kind of query is woken only by the writes in its row") {
  for (int kind = 0; kind <= static_cast<int>(model::query_kind_last); ++kind) {
    CAPTURE(kind);
    auto expected = row_of(static_cast<query_kind>(kind));
    model::read_query query{static_cast<query_kind>(kind), expected.name};
    query.intentions.set({.names = {"a"}});
    server node;
    for (auto letter : all_writes)
      node.run(write(letter, 1));
    std::string woken_by;
    for (auto letter : all_writes) {
      auto seen = newest_index(node.current);
      auto changes = node.run(write(letter, 2));
      if (node.topics.last_change(node.current, query) <= seen)
        continue;
      woken_by += letter;
      CHECK(is_announced(query, changes));
    }
    CHECK(woken_by == std::string(expected.woken_by));
  }
}

TEST_CASE("the list of services changes only with names and tags") {
  server node;
  auto wakes = [&](const model::command& command) {
    const model::read_query query{query_kind::catalog_services};
    auto seen = newest_index(node.current);
    CHECK(is_announced(query, node.run(command)));
    return node.topics.last_change(node.current, query) > seen;
  };
  node.run(write('K', 1));
  CHECK(wakes(instance("n2", "web", 1, {"x", "y"})));
  CHECK_FALSE(wakes(instance("n3", "web", 1, {"x", "y"})));
  CHECK_FALSE(wakes(instance("n1", "web", 1, {"x", "y"})));
  CHECK_FALSE(wakes(model::catalog_deregister{"n1", "", ""}));
  CHECK(wakes(instance("n2", "web", 1, {"y", "x"})));
  CHECK(wakes(instance("n4", "WEB", 1, {"x", "y"})));
  CHECK(wakes(model::catalog_deregister{"n4", "", ""}));
}

TEST_CASE("a result counts as changed unless the topics rule that out") {
  server node;
  for (auto letter : std::string_view("NnS"))
    node.run(write(letter, 1));
  model::read_query query{query_kind::catalog_node, "a"};
  auto seen = index_of(node.current, query);
  node.run(write('s', 1));
  REQUIRE(node.topics.last_change(node.current, query) <= seen);
  SUBCASE("a removal") {
    node.run(model::catalog_deregister{"a", "a", ""});
  }
  SUBCASE("a restart") {
    node.topics.reset(node.current);
  }
  SUBCASE("a restore") {
    node.topics.record(node.current, {.everything = true});
  }
  SUBCASE("a prefix of an ID") {
    query.name = "12ab";
  }
  SUBCASE("a client without a result") {
    query.name = "missing";
    seen = 1;
  }
  CHECK(node.topics.last_change(node.current, query) > seen);
}

} // namespace praetor::storage::topic_indexes_test
