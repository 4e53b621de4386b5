#include "actors/lookups/servers/server_client.hpp"

#include "actors/base/client_memory.hpp"
#include "actors/raft/read_modes.hpp"
#include "actors/serving/rpc/agent_rpc.hpp"
#include "actors/transport/envelope_codec.hpp"
#include "tests/unit/actors/portal_world.hpp"
#include "tests/unit/dns/packets.hpp"

#include <doctest/doctest.h>

namespace praetor::actors {
namespace rpc_server_test {

using namespace std::chrono_literals;

TEST_CASE_FIXTURE(
    rpc_server_fixture,
    "a portal answers another agent's client as a session would") {
  auto put = ask("PUT", "/v1/kv/a", "1");
  REQUIRE(put->value);
  CHECK(put->value->status == 200);
  CHECK(put->value->body == "true");
  CHECK(!put->value->is_read);
  auto got = ask("GET", "/v1/kv/a?raw");
  REQUIRE(got->value);
  CHECK(got->value->body == "1");
  CHECK(got->value->is_read);
  CHECK(got->value->source.index == 1);
  CHECK(got->value->source.leader_known);
}

TEST_CASE_FIXTURE(rpc_server_fixture, "a reply that is too long for a frame "
                                      "comes in parts") {
  // In JSON, each value is longer by a third.
  constexpr std::size_t values = 20;
  for (std::size_t i = 0; i < values; ++i)
    raft.set_key("k/" + std::to_string(i), std::string(512u << 10, 'x'));
  auto whole = *ask("GET", "/v1/kv/k/?recurse")->value;
  CHECK(whole.body.size() > whole_body_bytes_max);
  remote_request asked{
      2, "web1", "GET", "/v1/kv/k/?recurse", {{takes_parts_header, "1"}}, {}};
  auto first = *world.ask<remote_reply>(there, at::call::value, asked)->value;
  CHECK(first.body.size() == body_part_bytes);
  auto timers = world.time.timers();
  world.tell(there, at::expire::value);
  CHECK(world.time.timers() == timers);
  std::optional<remote_reply> got;
  auto client = world.stand_in<state_listener_actor>(
      [](auto*) { return caf::message_handler{}; });
  auto* self = caf::actor_cast<caf::scheduled_actor*>(client);
  auto complete = [&] {
    world.inside(client, [&] {
      complete_reply(self, there, asked, first, [&](auto& all) { got = all; });
    });
  };
  complete();
  REQUIRE(got);
  CHECK(got->body == whole.body);
  CHECK(got->headers.size() == whole.headers.size());
  complete(); // all of it was fetched
  CHECK(got->failure.code == errc::unavailable);
  first = *world.ask<remote_reply>(there, at::call::value, asked)->value;
  client_memory().set_limits({.total_bytes = 2 * body_part_bytes});
  complete();
  client_memory().set_limits({});
  CHECK(got->failure.text == client_memory_text);
  world.pass(rest_kept_for + rest_kept_for);
  CHECK(world.time.timers() == 0);
  complete();
  CHECK(got->failure.code == errc::unavailable);
}

TEST_CASE_FIXTURE(rpc_server_fixture,
                  "a portal holds a blocking query until the "
                  "answer changes") {
  raft.set_key("a", "1");
  auto waiting = ask("GET", "/v1/kv/a?index=1", {}, 7);
  CHECK(waiting->pending());
  raft.set_key("a", "2");
  REQUIRE(waiting->value);
  CHECK(waiting->value->source.index == 2);
}

TEST_CASE_FIXTURE(rpc_server_fixture,
                  "a session that another agent asks for is of "
                  "its node") {
  auto node = tests::register_node("web1");
  auto& alive = node.checks.emplace_back();
  alive.id = "serfHealth";
  alive.status = "passing";
  raft.put(node);
  auto made = ask("PUT", "/v1/session/create", "{}");
  REQUIRE(made->value);
  CHECK(made->value->status == 200);
  REQUIRE(raft.state().catalog.sessions().size() == 1);
  CHECK(raft.state().catalog.sessions().front()->node == "web1");
}

TEST_CASE_FIXTURE(rpc_server_fixture,
                  "a write that a follower has relayed gets its index") {
  remote_request write{.method = "PUT", .target = "/v1/kv/a", .body = "1"};
  seal(write, {.min_index = 0,
               .wants_grant = true,
               .server = tag_of_server("follower", "dc1")});
  auto reply = world.ask<remote_reply>(there, at::call::value, write);
  REQUIRE(reply->value);
  unseal(*reply->value);
  CHECK(reply->value->facts.changed_at == raft.state().applied);
}

TEST_CASE_FIXTURE(rpc_server_fixture,
                  "a portal forgets a query that nobody waits for") {
  raft.set_key("a", "1");
  auto waiting = ask("GET", "/v1/kv/a?index=1", {}, 7);
  CHECK(waiting->pending());
  world.tell(there, at::unwatch::value, std::uint64_t{7});
  REQUIRE(waiting->value);
  CHECK(waiting->value->status == 500);
  world.tell(there, at::unwatch::value, std::uint64_t{7}); // harmless
}

TEST_CASE_FIXTURE(rpc_server_fixture,
                  "a write that waits for a leader can be withdrawn") {
  caf::typed_response_promise<read_index_reply> leader_wait;
  serving.cluster =
      world.stand_in<cluster_client_actor>([&](caf::event_based_actor* self) {
        return caf::message_handler{[&, self](at::read, read_mode) {
          return leader_wait = self->make_response_promise<read_index_reply>();
        }};
      });
  auto gateway = serving.cluster;
  raft.readers->raft.set_leadership({});
  auto write = ask("PUT", "/v1/kv/a", "1", 7);
  CHECK(write->pending());
  bool is_withdrawn = false;
  SUBCASE("withdrawn") {
    is_withdrawn = true;
    world.tell(there, at::unwatch::value, std::uint64_t{7});
  }
  SUBCASE("not withdrawn") {}
  serving.cluster = raft.gate();
  world.inside(gateway, [&] {
    leader_wait.deliver(read_index_reply{{errc::ok, {}}, {}});
  });
  REQUIRE(write->value);
  CHECK(write->value->failure.code ==
        (is_withdrawn ? errc::no_leader : errc::ok));
  CHECK(raft.commands.empty() == is_withdrawn);
}

/// A follower with ACLs, which authorizes a write once `catch_up` is called.
struct authorizing_follower : rpc_server_fixture {
  const std::string secret = "11111111-2222-4333-8444-555555555555";
  access_control access{
      {}, std::make_shared<token_store>(own_tokens()), &world.time};
  caf::typed_response_promise<read_index_reply> read_index;
  read_mode mode = read_mode::quorum; // of the request for it

  authorizing_follower() {
    serving.access = &access;
    const model::acl_token token{"11111111-2222-4333-8444-55555555555a",
                                 secret};
    REQUIRE(raft.put(model::acl_change{model::acl_token_put{token}}).accepted);
    raft.commands.clear();
    raft.readers->raft.set_lease(std::nullopt, {});
    raft.readers->raft.set_complete_at(world.time.now(), 1s);
    serving.cluster =
        world.stand_in<cluster_client_actor>([&](caf::event_based_actor* self) {
          return caf::message_handler{[&, self](at::read, read_mode wanted) {
            mode = wanted;
            return read_index = self->make_response_promise<read_index_reply>();
          }};
        });
  }
  void catch_up(const error& failure = {errc::ok, {}}) {
    const auto gateway = std::exchange(serving.cluster, raft.gate());
    world.inside(gateway, [&] {
      read_index.deliver(read_index_reply{failure, {}});
    });
  }
};

TEST_CASE_FIXTURE(authorizing_follower,
                  "a follower returns a withdrawn write only if it is behind") {
  const auto command = tests::encoded(tests::register_node("web1"));
  const auto sync = world.ask<model::outcome>(
      there, at::propose::value, command, agent_credentials{secret, secret});
  const auto write = ask("PUT", "/v1/kv/a?token=" + secret, "1", 7);
  REQUIRE(sync->pending());
  REQUIRE(write->pending());
  auto wanted = errc::ok;
  SUBCASE("it is behind") {
    world.pass(1s);
    wanted = errc::no_leader;
  }
  SUBCASE("it is current") {}
  for (const auto ticket : {ticket_of(command), std::uint64_t{7}})
    world.tell(there, at::unwatch::value, ticket);
  CHECK(sync->pending() == (wanted == errc::ok));
  CHECK(write->pending() == (wanted == errc::ok));
  catch_up();
  CHECK(write->value.value().failure.code == wanted);
  CHECK(raft.commands.empty() == (wanted != errc::ok));
}

TEST_CASE_FIXTURE(authorizing_follower,
                  "it also returns the write if it falls behind later") {
  const auto write = ask("PUT", "/v1/kv/a?token=" + secret, "1", 7);
  world.tell(there, at::unwatch::value, std::uint64_t{7});
  world.pass(500ms);
  CHECK(write->pending());
  world.pass(1s);
  CHECK(write->value.value().failure.code == errc::no_leader);
}

TEST_CASE_FIXTURE(authorizing_follower, "a proposed write is never returned") {
  const auto command = tests::encoded(tests::register_node("web1"));
  const auto sync = world.ask<model::outcome>(
      there, at::propose::value, command, agent_credentials{secret, secret});
  raft.holds = true;
  catch_up();
  world.pass(1s);
  world.tell(there, at::unwatch::value, ticket_of(command));
  CHECK(sync->pending());
  raft.release();
  CHECK(sync->value.value().failure.code == errc::ok);
  world.tell(there, at::unwatch::value, ticket_of(command));
}

struct lagging_follower : authorizing_follower {
  const proposal command = tests::encoded(tests::register_node("web1"));
  std::vector<std::string> tokens; // that the leader has received
  caf::typed_response_promise<model::outcome> outcome;
  rpc_server_actor leader =
      world.stand_in<rpc_server_actor>([&](caf::event_based_actor* self) {
        return caf::message_handler{
            [&, self](at::propose, const proposal&,
                      const agent_credentials& given) {
              tokens.push_back(given.token);
              return outcome = self->make_response_promise<model::outcome>();
            },
            [&](at::sync, const std::string& node, const std::string& token) {
              tokens.push_back(token);
              return node_slice{{errc::ok, {}}, {node}};
            }};
      });

  lagging_follower() {
    to_leader.rpc_servers["leader:8300"] = caf::actor_cast<caf::actor>(leader);
    raft.readers->raft.set_leadership({.leader_known = true,
                                       .leader = "id",
                                       .leader_address = "leader:8300"});
    raft.readers->disk.set_stalled(true);
  }
  tests::reply_ptr<model::outcome> propose() {
    return world.ask<model::outcome>(there, at::propose::value, command,
                                     agent_credentials{secret, "agent"});
  }
  node_slice read_node() {
    return world
        .ask<node_slice>(there, at::sync::value, std::string("web1"), secret)
        ->value.value();
  }
  void commit() {
    world.inside(leader, [&] { outcome.deliver(model::outcome{.index = 7}); });
  }
};

TEST_CASE_FIXTURE(lagging_follower,
                  "a lagging follower relays an agent's sync to the leader") {
  const auto write = propose();
  commit();
  CHECK(write->value.value().index == 7);
  CHECK(read_node().commands == std::vector<std::string>{"web1"});
  CHECK(tokens == std::vector<std::string>{secret, secret});
  CHECK(raft.commands.empty());
}

TEST_CASE_FIXTURE(lagging_follower,
                  "it also relays a sync that waits when the disk hangs") {
  raft.readers->disk.set_stalled(false);
  const auto write = propose();
  CHECK(mode == unless_lagging(read_mode::lease));
  raft.readers->disk.set_stalled(true);
  catch_up(follower_lags());
  CHECK(write->pending());
  commit();
  CHECK(write->value.value().index == 7);
  CHECK(tokens == std::vector<std::string>{secret});
  CHECK(raft.commands.empty());
}

TEST_CASE_FIXTURE(lagging_follower,
                  "a relayed write that is withdrawn has an unknown outcome") {
  const auto write = propose();
  world.tell(there, at::unwatch::value, ticket_of(command));
  CHECK(write->value.value().failure.code == errc::unavailable);
  commit();
}

TEST_CASE_FIXTURE(
    lagging_follower,
    "a server with a hung disk holds no write for the next leader") {
  raft.readers->raft.set_leadership({});
  CHECK(propose()->value.value().failure.code == errc::no_leader);
}

TEST_CASE_FIXTURE(lagging_follower,
                  "an agent is sent elsewhere if the relay is impossible") {
  world.kill(leader);
  CHECK(read_node().failure.code == errc::no_leader);
  CHECK(tokens.empty());
}

TEST_CASE_FIXTURE(
    rpc_server_fixture,
    "a portal refuses what is no request or for the agent alone") {
  CHECK(ask("GET", "no target")->value->status == 400);
  CHECK(ask("GET", "/v1/agent/self")->value->status == 400);
  CHECK(ask("GET", "/v1/agent/monitor")->value->status == 400);
}

TEST_CASE_FIXTURE(rpc_server_fixture,
                  "a portal tells what the catalogue has of a "
                  "node") {
  auto command = tests::register_node("web1");
  command.service.emplace();
  command.service->id = command.service->name = "web";
  raft.put(command);
  auto found = world.ask<node_slice>(there, at::sync::value,
                                     std::string("web1"), std::string());
  REQUIRE(found->value);
  CHECK(found->value->commands.size() == 2);
  auto none = world.ask<node_slice>(there, at::sync::value, std::string("web2"),
                                    std::string());
  CHECK(none->value->commands.empty());
}

/// An agent without a state, one server that is gone and one that is not.
struct client_fixture : rpc_server_fixture {
  rpc_carrier carrier;
  std::shared_ptr<shared_state> own = std::make_shared<shared_state>();
  cluster_client_actor gate;
  caf::error broken = caf::sec::cannot_connect_to_node;
  int refused = 0;
  std::shared_ptr<request_limit> limit = std::make_shared<request_limit>();

  client_fixture() {
    carrier.rpc_servers["good"] = caf::actor_cast<caf::actor>(there);
    carrier.rpc_servers["gateway"] = caf::actor_cast<caf::actor>(raft.gate());
    carrier.rpc_servers["bad"] = caf::actor_cast<caf::actor>(
        world.stand_in<rpc_server_actor>([this](caf::event_based_actor*) {
          return caf::message_handler{
              [this](at::call,
                     const remote_request&) -> caf::result<remote_reply> {
                ++refused;
                return broken;
              }};
        }));
    auto parts = std::make_shared<server_client_parts>();
    parts->readers = own;
    parts->time = &world.time;
    parts->carrier = &carrier;
    parts->leader_wait = 1s;
    parts->limit = limit;
    gate = world.spawn(server_client, std::move(parts));
  }
  void know(std::initializer_list<const char*> addresses) {
    server_list known;
    for (auto* one : addresses) {
      auto& made = known.servers.emplace_back();
      made.id = made.address = one;
    }
    world.tell(gate, at::update::value, known);
  }
  tests::reply_ptr<remote_reply> call(std::string method, std::string target,
                                      std::string body = {}) {
    return world.ask<remote_reply>(gate, at::call::value,
                                   remote_request{9,
                                                  "web1",
                                                  std::move(method),
                                                  std::move(target),
                                                  {},
                                                  std::move(body)});
  }
};

TEST_CASE_FIXTURE(client_fixture, "a client without servers says so at once") {
  CHECK(call("GET", "/v1/kv/a")->value->failure.text ==
        "No known Consul servers");
  auto write = world.ask<model::outcome>(
      gate, at::propose::value, tests::encoded(tests::set_operation("a", "1")));
  CHECK(write->value->failure.code == errc::no_leader);
}

TEST_CASE_FIXTURE(client_fixture, "a client connects to the server that it "
                                  "asks, and to no other") {
  carrier.rpc_servers["better"] = carrier.rpc_servers["good"];
  know({"good", "better"});
  CHECK(carrier.reached.empty());
  for (int i = 0; i < 3; ++i)
    CHECK(call("GET", "/v1/kv/a")->value->status == 404);
  CHECK(carrier.reached.size() == 1);
}

TEST_CASE_FIXTURE(client_fixture, "a client asks no more often than its limit "
                                  "allows, which may change") {
  know({"good"});
  limit->burst = 2;
  limit->rate = 1;
  CHECK(call("GET", "/v1/kv/a")->value->status == 404);
  CHECK(call("GET", "/v1/kv/a")->value->status == 404);
  auto refused = call("GET", "/v1/kv/a");
  CHECK(refused->value->status == 429);
  CHECK(refused->value->body == "RPC rate limit exceeded");
  auto write = world.ask<model::outcome>(
      gate, at::propose::value, tests::encoded(tests::set_operation("a", "1")));
  CHECK(write->value->failure.text == "RPC rate limit exceeded");
  world.pass(1s);
  CHECK(call("GET", "/v1/kv/a")->value->status == 404);
  limit->rate = -1;
  for (int i = 0; i < 5; ++i)
    CHECK(call("GET", "/v1/kv/a")->value->status == 404);
}

TEST_CASE_FIXTURE(client_fixture, "a client's request goes to the next server "
                                  "when one cannot be reached") {
  know({"bad", "good"});
  for (int i = 0; i < 4; ++i) {
    auto done = call("PUT", "/v1/kv/a", "1");
    world.pass(leader_retry * 2);
    REQUIRE(done->value);
    CHECK(done->value->body == "true");
  }
  CHECK(refused <= 1); // whoever failed is asked last
}

TEST_CASE_FIXTURE(client_fixture, "a client's write is not made twice when its "
                                  "fate is unknown, a read is") {
  broken = caf::sec::request_receiver_down;
  know({"bad"});
  auto write = call("PUT", "/v1/kv/a", "1");
  REQUIRE(write->value);
  CHECK(write->value->failure.code == errc::in_doubt);
  CHECK(refused == 1);
  auto read = call("GET", "/v1/kv/a");
  CHECK(read->pending());
  know({"bad", "good"});
  world.pass(leader_retry * 4);
  REQUIRE(read->value);
  CHECK(read->value->status == 404);
}

TEST_CASE_FIXTURE(client_fixture, "a blocking query that outlives its server "
                                  "goes to another one") {
  caf::typed_response_promise<remote_reply> held;
  auto lost =
      world.stand_in<rpc_server_actor>([&](caf::event_based_actor* self) {
        return caf::message_handler{
            [&, self](at::call, const remote_request&) {
              held = self->make_response_promise<remote_reply>();
              return held;
            },
            [&](at::unwatch, std::uint64_t) {
              if (held.pending())
                held.deliver(caf::error(caf::sec::request_receiver_down));
            }};
      });
  carrier.rpc_servers["bad"] = caf::actor_cast<caf::actor>(lost);
  know({"bad"});
  raft.set_key("a", "1");
  auto read = call("GET", "/v1/kv/a?raw");
  world.pass(1min); // far longer than a request waits for a server
  CHECK(read->pending());
  know({"bad", "good"});
  // The lost one may be asked once more before it is asked last.
  for (int i = 0; i < 3 && read->pending(); ++i) {
    world.tell(lost, at::unwatch::value, std::uint64_t{9});
    world.pass(leader_retry * 4);
  }
  REQUIRE(read->value);
  CHECK(read->value->body == "1");
}

TEST_CASE_FIXTURE(client_fixture, "a client gives up when no server was "
                                  "reached in time") {
  know({"bad"});
  auto write = call("PUT", "/v1/kv/a", "1");
  CHECK(write->pending());
  world.pass(2s);
  REQUIRE(write->value);
  CHECK(write->value->failure.code == errc::no_leader);
}

/// An agent that has read index 2, and whose server is then back at index 1.
struct rewound_fixture : client_fixture {
  bool is_dns = false;

  void rewind() {
    know({"good"});
    raft.set_key("a", "old");
    auto old_state = raft.readers->state.newest().shared();
    raft.set_key("a", "new");
    REQUIRE(is_answered());
    raft.readers->state.publish(old_state);
    raft.readers->raft.set_caught_up();
  }
  bool is_answered() {
    if (!is_dns) {
      auto read = call("GET", "/v1/kv/a?raw&stale");
      world.pass(2s);
      REQUIRE(read->value);
      CHECK(header_of(*read->value, "X-Praetor-State-Index").empty());
      return read->value->status == 200;
    }
    remote_question question;
    question.packet = dns::make_query("web.service.consul", 1);
    auto read = world.ask<remote_packet>(gate, at::resolve::value, question);
    world.pass(2s);
    REQUIRE(read->value);
    const auto& packet = read->value->bytes;
    CHECK((packet.empty() || packet.starts_with(question.packet.substr(0, 2))));
    return !packet.empty();
  }
};

TEST_CASE_FIXTURE(rewound_fixture, "a client takes an older state only if a "
                                   "leader confirms that it is the newest") {
  SUBCASE("HTTP") {}
  SUBCASE("DNS") {
    is_dns = true;
  }
  rewind();
  auto with_leader = *raft.readers->raft.current_leadership();
  raft.readers->raft.set_leadership({});
  CHECK_FALSE(is_answered());
  raft.readers->raft.set_leadership(with_leader);
  raft.refusal = fail(errc::no_leader, "No cluster leader");
  CHECK_FALSE(is_answered());
  // The cluster was rebuilt, so the agent forgets the higher index.
  raft.refusal.reset();
  CHECK(is_answered());
  raft.readers->raft.set_leadership({});
  CHECK(is_answered());
}

TEST_CASE_FIXTURE(client_fixture, "a client leaves a server that is behind") {
  carrier.rpc_servers["bad"] = caf::actor_cast<caf::actor>(
      world.stand_in<rpc_server_actor>([this](caf::event_based_actor*) {
        return caf::message_handler{
            [this](at::resolve, const remote_question&) {
              ++refused;
              return refused_packet();
            }};
      }));
  know({"bad"});
  remote_question question;
  question.packet = dns::make_query("web.service.consul", 1);
  auto read = world.ask<remote_packet>(gate, at::resolve::value, question);
  for (int step = 0; step < 8; ++step)
    world.pass(leader_retry);
  CHECK(refused == 2); // further attempts are paced
  know({"bad", "good"});
  for (int step = 0; step < 3; ++step)
    world.pass(refused_read_pause);
  REQUIRE(read->value);
  CHECK_FALSE(read->value->bytes.empty());
}

TEST_CASE_FIXTURE(client_fixture, "a client sees of the catalogue its own "
                                  "node") {
  auto command = tests::register_node("me");
  command.service.emplace();
  command.service->id = command.service->name = "web";
  raft.put(command);
  raft.put(tests::register_node("other"));
  know({"good"});
  auto done = world.ask<error>(gate, at::sync::value, std::string("me"));
  REQUIRE(done->value);
  CHECK(done->value->code == errc::ok);
  CHECK(own->state.newest().shared()->catalog.service("me", "web"));
  CHECK(!own->state.newest().shared()->catalog.node("other"));
}

TEST_CASE_FIXTURE(client_fixture, "who listens at a client hears whether there "
                                  "are servers") {
  std::vector<bool> heard;
  world.tell(gate, at::subscribe::value,
             tests::record_leadership(world, heard));
  know({"good"});
  know({});
  CHECK(heard == std::vector<bool>{false, true, false});
}

} // namespace rpc_server_test
} // namespace praetor::actors
