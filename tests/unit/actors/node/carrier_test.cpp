#include "actors/node/carrier.hpp"

#include "tests/unit/actors/portal_world.hpp"

#include <doctest/doctest.h>

namespace praetor::actors {
namespace carrier_test {

/// A server's leader client, and other nodes that ask for it.
struct gate_fixture : rpc_server_fixture {
  cluster_client_actor gate = world.spawn(peer_gate, raft.gate(), there);

  ~gate_fixture() { world.kill(gate); }

  template <class Atom>
  errc propose(Atom how, const model::command& what) {
    auto reply = world.ask<model::outcome>(gate, how, tests::encoded(what));
    REQUIRE(reply->value);
    return reply->value->failure.code;
  }
};

TEST_CASE_FIXTURE(gate_fixture,
                  "other nodes change the catalogue, and no other "
                  "state") {
  CHECK(propose(at::propose::value, tests::register_node("web1")) == errc::ok);
  model::catalog_deregister gone;
  gone.node = "web1";
  CHECK(propose(at::propose::value, gone) == errc::ok);
  CHECK(raft.commands.size() == 2);
  model::acl_change first{model::acl_begin{"secret", tests::uuid_of('1'), 1}};
  CHECK(propose(at::propose::value, first) == errc::denied);
  CHECK(propose(at::lock::value, first) == errc::denied);
  CHECK(propose(at::propose::value, tests::set_operation("a", "1")) ==
        errc::denied);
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
  CHECK(propose(at::lock::value, tests::lock_operation("a", session)) ==
        errc::denied);
  CHECK(raft.commands.empty());
  propose(at::lock::value,
          tests::lock_operation("_rexec/" + session + "/web1/ack", session));
  CHECK(raft.commands.size() == 1);
}

TEST_CASE_FIXTURE(gate_fixture,
                  "an agent learns whether its write was accepted") {
  auto outcome_of = [&](const model::command& command) {
    auto reply = world.ask<model::outcome>(gate, at::propose::value,
                                           tests::encoded(command));
    REQUIRE(reply->value);
    return *reply->value;
  };
  CHECK(outcome_of(tests::register_node("web1")).accepted);
  auto session = tests::uuid_of('1');
  auto rejected = outcome_of(
      tests::lock_operation("_rexec/" + session + "/web1/ack", session));
  CHECK_FALSE(rejected.accepted);
  CHECK(rejected.failure.code == errc::unavailable);
}

} // namespace carrier_test
} // namespace praetor::actors
