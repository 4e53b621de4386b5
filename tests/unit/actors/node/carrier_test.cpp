#include "actors/node/carrier.hpp"

#include "tests/unit/actors/portal_world.hpp"

#include <doctest/doctest.h>

namespace praetor::actors {
namespace carrier_test {

/// A server's leader client, and other nodes that ask for it.
struct gate_fixture : rpc_server_fixture {
  cluster_client_actor gate = world.spawn(peer_gate, raft.gate());

  ~gate_fixture() { world.kill(gate); }

  model::outcome outcome_of(const model::command& what) {
    auto reply = world.ask<model::outcome>(
        there, at::propose::value, tests::encoded(what), agent_credentials());
    REQUIRE(reply->value);
    return *reply->value;
  }
  errc propose(const model::command& what) {
    return outcome_of(what).failure.code;
  }
};

TEST_CASE_FIXTURE(gate_fixture,
                  "other nodes change the catalogue, and no other "
                  "state") {
  CHECK(propose(tests::register_node("web1")) == errc::ok);
  model::catalog_deregister gone;
  gone.node = "web1";
  CHECK(propose(gone) == errc::ok);
  CHECK(raft.commands.size() == 2);
  model::acl_change first{model::acl_begin{"secret", tests::uuid_of('1'), 1}};
  CHECK(propose(first) == errc::denied);
  CHECK(propose(tests::set_operation("a", "1")) == errc::denied);
  // The leader client takes nothing that lacks a token.
  const auto write = tests::encoded(gone);
  for (auto& asked :
       {world.ask<model::outcome>(gate, at::propose::value, write),
        world.ask<model::outcome>(gate, at::lock::value, write)}) {
    REQUIRE(asked->value);
    CHECK(asked->value->failure.code == errc::denied);
  }
  for (auto& asked : {world.ask<error>(gate, at::remove::value, node_id("a")),
                      world.ask<error>(gate, at::transfer::value, node_id())}) {
    REQUIRE(asked->value);
    CHECK(asked->value->code == errc::denied);
  }
  CHECK(raft.commands.size() == 2);
}

TEST_CASE_FIXTURE(gate_fixture,
                  "other nodes lock keys only below the session's "
                  "own, as remote execution does") {
  auto session = tests::uuid_of('1');
  CHECK(propose(tests::lock_operation("a", session)) == errc::denied);
  CHECK(raft.commands.empty());
  propose(tests::lock_operation("_rexec/" + session + "/web1/ack", session));
  CHECK(raft.commands.size() == 1);
}

TEST_CASE_FIXTURE(gate_fixture,
                  "an agent learns whether its write was accepted") {
  CHECK(outcome_of(tests::register_node("web1")).accepted);
  auto session = tests::uuid_of('1');
  auto rejected = outcome_of(
      tests::lock_operation("_rexec/" + session + "/web1/ack", session));
  CHECK_FALSE(rejected.accepted);
  CHECK(rejected.failure.code == errc::unavailable);
}

} // namespace carrier_test
} // namespace praetor::actors
