#include "storage/consul/map_writer.hpp"
#include "storage/consul/records.hpp"
#include "storage/consul/state.hpp"
#include "storage/state/mesh/mesh_table.hpp"

#include <doctest/doctest.h>

namespace archive_writer_test {

using namespace praetor;
using namespace praetor::storage;

const consul_tools tools{
    [](std::string_view, bool) { return std::string("\x80"); }, // {}
    [](std::string_view) { return std::string("00ff"); }};

const std::string id = "b8d7835c-dfa9-7799-c8c6-bb496b476860";

state with(const std::vector<model::command>& commands) {
  state out;
  for (auto& one : commands) {
    model::change_set changes;
    auto done = apply(out, out.applied + 1, one, changes);
    REQUIRE(done.failure.text == "");
  }
  return out;
}

// What a restore of the archive would have.
state back(const state& from) {
  auto written = write_consul_state(from, tools);
  CHECK(written.left_out.empty());
  auto read = read_consul_state(written.bytes);
  REQUIRE(read);
  CHECK(read->left_out.empty());
  CHECK(newest_index(read->made) == newest_index(from));
  return std::move(read->made);
}

auto key(const state& in, const std::string& name) {
  return in.shards[shard_of(name, in.shards.size())].get(name);
}

TEST_CASE("keys, the catalogue and sessions survive an archive for Consul") {
  model::catalog_register node;
  node.node.name = "n";
  node.node.address = "10.0.0.1";
  node.node.meta = model::string_map{{"rack", "7"}};
  node.service.emplace();
  node.service->node = "n";
  node.service->id = "db1";
  node.service->name = "db";
  node.service->tags = {"a", "b"};
  node.service->port = 5432;
  node.service->weights = {3, 2};
  auto& check = node.checks.emplace_back();
  check.node = "n";
  check.id = "c";
  check.status = model::check_status::passing;
  check.definition.edit()->interval = std::chrono::seconds(10);
  model::session session;
  session.id = id;
  session.node = "n";
  session.behavior = model::session_behavior::remove;
  session.node_checks = {"c"};
  auto from = with({node, model::session_create{session},
                    model::kv_operation{model::kv_verb::lock, "lock",
                                        std::string("a\0b", 3), 42, 0, id},
                    model::kv_operation{model::kv_verb::set, "gone"},
                    model::kv_operation{model::kv_verb::remove, "gone"}});
  auto made = back(from);
  CHECK(*key(made, "lock") == *key(from, "lock"));
  CHECK(!key(made, "gone"));
  CHECK(*made.catalog.node("n") == *from.catalog.node("n"));
  CHECK(*made.catalog.service("n", "db1") == *from.catalog.service("n", "db1"));
  CHECK(*made.catalog.check("n", "c") == *from.catalog.check("n", "c"));
  CHECK(*made.catalog.session(id) == *from.catalog.session(id));
  CHECK(made.catalog.indexes() == from.catalog.indexes());
}

TEST_CASE("access control survives an archive for Consul") {
  constexpr wall_ns now = 1'700'000'000'123'456'789;
  auto from = with({model::acl_change{model::acl_begin{id, id, now}}});
  auto made = back(from);
  auto token = made.acl.token_of_secret(id);
  REQUIRE(token);
  CHECK(*token == *from.acl.token_of_secret(id));
  CHECK(token->made == now);
  CHECK(*made.acl.policy(model::management_policy_id) ==
        *from.acl.policy(model::management_policy_id));
  CHECK(made.acl.indexes().bootstrap == from.acl.indexes().bootstrap);
}

TEST_CASE("configuration entries and intentions survive as well") {
  auto put = [](const std::string& name, model::entry_body body) {
    model::config_entry entry;
    entry.name = name;
    entry.body = std::move(body);
    return model::mesh_command{
        model::encode_change(model::config_put{std::move(entry)})};
  };
  model::service_defaults web;
  web.protocol = "http";
  model::intention allowed;
  allowed.id = id;
  allowed.source.name = "web";
  allowed.destination.name = "db";
  allowed.action = "allow";
  allowed.created_at = allowed.updated_at = "2026-12-17T15:17:52.34Z";
  auto from = with({put("web", web), put("global", model::proxy_defaults()),
                    model::mesh_command{
                        model::encode_change(model::intention_put{allowed})}});
  auto made = back(from);
  CHECK(mesh_of(made).entries().size() == 2);
  auto entry = mesh_of(made).find(model::entry_kind::service_defaults, "web");
  REQUIRE(entry);
  CHECK(std::get<model::service_defaults>(entry->body) == web);
  CHECK(entry->modified == 1);
  CHECK(*mesh_of(made).intention(id) == *mesh_of(from).intention(id));
}

TEST_CASE("an intention about single requests allows none in Consul 1.8") {
  model::intention one;
  one.id = id;
  one.source = model::parse_end("web");
  one.destination = model::parse_end("db");
  one.permissions_json.text =
      R"([{"Action":"allow","HTTP":{"PathExact":"/a"}}])";
  one.created_at = one.updated_at = "2026-12-17T15:17:52.34Z";
  auto written =
      write_consul_state(with({model::mesh_command{
                             model::encode_change(model::intention_put{one})}}),
                         tools);
  CHECK(written.left_out.at(intricate_intentions) == 1);
  auto read = read_consul_state(written.bytes);
  REQUIRE(read);
  auto all = mesh_of(read->made).intentions();
  REQUIRE(all.size() == 1);
  CHECK(all[0]->action == "deny");
}

TEST_CASE("a point in time is what Go makes of it") {
  CHECK(go_time_of(0) == std::string("\1\0\0\0\0\0\0\0\0\0\0\0\0\xff\xff", 15));
  msgpack_value::map all{{"at", msgpack_value{go_time_of(1'500'000'001)}}};
  CHECK(consul_wall_time(msgpack_value{all}, "at") == 1'500'000'001);
}

} // namespace archive_writer_test
