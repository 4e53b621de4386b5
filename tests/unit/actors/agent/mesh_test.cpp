#include "actors/agent/agent.hpp"

#include "http/json/write.hpp"
#include "storage/state/mesh/mesh_reads.hpp"
#include "tests/support/stand_ins.hpp"

#include <doctest/doctest.h>

namespace praetor::actors {
namespace mesh_test {

using namespace std::chrono_literals;
using tests::actor_world;

struct mesh_fixture {
  tests::probe_log probes;
  actor_world world;
  tests::fake_raft raft{world};
  std::uint64_t wall_ms = 1'800'000'000'000;
  agent_actor own;

  explicit mesh_fixture(bool leads = true) {
    auto facts = std::make_shared<agent_info>();
    facts->node.name = "n";
    facts->node.meta.emplace();
    auto& config = facts->config;
    config.server = true;
    config.primary_datacenter = config.datacenter;
    config.connect.enabled = true;
    config.central_service_config = true;
    config.config_entries = {
        R"({"kind":"service-defaults","name":"web","protocol":"http"})"};
    auto parts = std::make_shared<agent_context>();
    parts->info = facts;
    parts->cluster = raft.gate();
    parts->published = raft.readers;
    parts->lan = tests::lone_prober(world, "n");
    parts->time = &world.time;
    parts->start_probe = probes.starter();
    parts->wall_ms = [this] { return wall_ms; };
    own = world.spawn(agent, std::move(parts));
    if (leads)
      lead();
  }
  ~mesh_fixture() { world.tell(own, at::stop::value); }

  void lead() { world.tell(own, at::lead::value, true); }
  tests::reply_ptr<http::rendered_ptr> ask(http::agent::request what) {
    http::agent_action asked;
    asked.request = std::move(what);
    return world.ask<http::rendered_ptr>(own, at::call::value,
                                         std::move(asked));
  }
  http::rendered_ptr call(http::agent::request what) {
    auto reply = ask(std::move(what));
    REQUIRE(reply->value);
    return *reply->value;
  }
  void put(const model::mesh_change& what) {
    raft.put(model::mesh_command{model::encode_change(what)});
  }
  const storage::mesh_table& mesh() { return storage::mesh_of(raft.state()); }
};

std::string index_of(const http::rendered& answer) {
  for (auto& one : answer.headers)
    if (one.name == "X-Consul-Index")
      return one.value;
  return "none";
}

TEST_CASE_FIXTURE(mesh_fixture, "a server begins the mesh with an authority, "
                                "and its configured entries") {
  REQUIRE(mesh().authority());
  CHECK(mesh().authority()->active());
  CHECK(mesh().find(model::entry_kind::service_defaults, "web"));
}

TEST_CASE_FIXTURE(mesh_fixture, "leaf certificates live with their root") {
  auto first = call(http::agent::leaf_certificate{"web", 0, {}});
  CHECK(first->status == 200);
  auto again = call(http::agent::leaf_certificate{"web", 0, {}});
  CHECK(*again->body == *first->body);
  auto index = std::stoull(index_of(*first));
  auto waits = ask(http::agent::leaf_certificate{"web", index, 60s});
  CHECK(waits->pending());
  auto key = mesh().authority()->active()->private_key;
  http::agent::set_authority change{"consul", "", false};
  change.config_json = R"({"PrivateKey":)";
  http::json_writer(change.config_json).string(key);
  change.config_json += "}";
  CHECK(call(change)->status == 200);
  CHECK(mesh().authority()->roots.size() == 2);
  world.pass(2s);
  REQUIRE(waits->value);
  CHECK(*(*waits->value)->body != *first->body);
  CHECK(std::stoull(index_of(**waits->value)) > index);
}

TEST_CASE("a certificate waits for the first authority, not for ever") {
  mesh_fixture before(false);
  auto in_vain = before.ask(http::agent::leaf_certificate{"web", 0, {}});
  before.world.pass(6s);
  CHECK(in_vain->pending());
  before.world.pass(2s);
  REQUIRE(in_vain->value);
  CHECK((*in_vain->value)->status == 500);
  auto waits = before.ask(http::agent::leaf_certificate{"web", 0, {}});
  before.lead();
  before.world.pass(100ms);
  REQUIRE(waits->value);
  CHECK((*waits->value)->status == 200);
}

TEST_CASE_FIXTURE(mesh_fixture, "a certificate is renewed in good time") {
  auto first = call(http::agent::leaf_certificate{"web", 0, {}});
  wall_ms += 49ull * 3600 * 1000;
  auto next = call(http::agent::leaf_certificate{"web", 0, {}});
  CHECK(*next->body != *first->body);
}

TEST_CASE_FIXTURE(mesh_fixture, "an intention authorizes, or nobody says no") {
  auto said = [&] {
    return *call(http::agent::authorize{"default", "web", "db"})->body;
  };
  CHECK(said() == R"({"Authorized":true,"Reason":"ACLs disabled, access is )"
                  R"(allowed by default"})");
  model::intention_put denies;
  denies.what.id = "00000000-0000-4000-8000-00000000000a";
  denies.what.source = {"default", "web"};
  denies.what.destination = {"default", "db"};
  denies.what.action = "deny";
  put(denies);
  CHECK(said() ==
        R"({"Authorized":false,"Reason":"Matched intention: DENY default/web )"
        R"(=\u003e default/db (ID: 00000000-0000-4000-8000-00000000000a, )"
        "Precedence: 9)\"}");
}

TEST_CASE_FIXTURE(mesh_fixture, "a proxy follows the defaults of its service") {
  http::agent::register_service proxy;
  auto& service = proxy.definition.service;
  service.name = "web-proxy";
  service.kind = "connect-proxy";
  service.port = 1;
  service.proxy.edit()->destination_name = "web";
  CHECK(call(proxy)->status == 200);
  auto config = [&] {
    auto found = raft.state().catalog.service("n", "web-proxy");
    return found ? found->proxy->config_json : "absent";
  };
  CHECK(config() == R"({"protocol":"http"})");
  model::config_put other;
  other.entry.name = "web";
  other.entry.body = model::service_defaults{"grpc", {}, {}, ""};
  put(other);
  world.pass(2s);
  CHECK(config() == R"({"protocol":"grpc"})");
  put(model::config_remove{model::entry_kind::service_defaults, "web"});
  world.pass(2s);
  CHECK(config() == "");
}

} // namespace mesh_test
} // namespace praetor::actors
