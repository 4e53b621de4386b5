#include "actors/raft/leader_client.hpp"

#include "actors/raft/read_modes.hpp"
#include "actors/transport/envelope_codec.hpp"
#include "tests/support/stand_ins.hpp"

#include <doctest/doctest.h>

namespace praetor::actors {
namespace leader_client_test {

using namespace std::chrono_literals;
using tests::actor_world;
using tests::encoded;
using tests::reply_ptr;
using tests::set_operation;

/// The Raft peer of some server, as the gateway sees it.
struct peer_log {
  std::size_t proposals = 0;
  std::vector<tracing::write_origin> origins; // of those with one
  std::vector<read_mode> reads;
  error write_failure{errc::ok, {}};
  caf::error broken; // what requests meet instead of an answer
  bool is_silent = false;
  read_index_reply grant{{errc::ok, {}}, {}};
  cluster_view view;
  std::vector<bool> stale;
  std::vector<node_id> removed;
};

raft_peer_actor record_peer(actor_world& world, peer_log& into) {
  return world.stand_in<raft_peer_actor>([&into](caf::event_based_actor* self) {
    return caf::message_handler{
        [&into, self](at::propose,
                      const proposal&) -> caf::result<model::outcome> {
          ++into.proposals;
          if (into.is_silent)
            return self->make_response_promise<model::outcome>();
          if (into.broken)
            return into.broken;
          model::outcome done;
          done.failure = into.write_failure;
          return done;
        },
        [&into](at::propose, const proposal&,
                const tracing::write_origin& from) {
          into.origins.push_back(from);
          return model::outcome();
        },
        [&into, self](at::read,
                      read_mode proof) -> caf::result<read_index_reply> {
          into.reads.push_back(proof);
          if (into.is_silent)
            return self->make_response_promise<read_index_reply>();
          if (into.broken)
            return into.broken;
          return into.grant;
        },
        [&into](at::members, bool stale) -> caf::result<cluster_view> {
          into.stale.push_back(stale);
          if (into.broken)
            return into.broken;
          return into.view;
        },
        [&into](at::remove, const node_id& id) -> caf::result<error> {
          into.removed.push_back(id);
          if (into.broken)
            return into.broken;
          return into.write_failure;
        }};
  });
}

/// Everybody is reached at once, under any address.
struct one_peer_carrier final : io::carrier {
  caf::actor there;
  caf::actor reach(const std::string& address, caf::atom_value,
                   io::priority) override {
    CHECK(!address.empty());
    return there;
  }
  void offer(caf::atom_value, caf::actor) override {}
  void start() override {}
  void stop() override {}
};

struct gateway_fixture {
  peer_log ours, theirs;
  std::vector<bool> known;
  one_peer_carrier carrier;
  std::shared_ptr<shared_state> readers = std::make_shared<shared_state>();
  actor_world world;
  cluster_client_actor gate;

  gateway_fixture() {
    carrier.there = caf::actor_cast<caf::actor>(record_peer(world, theirs));
    auto parts = std::make_shared<leader_client_parts>();
    parts->self = "a";
    parts->raft = record_peer(world, ours);
    parts->readers = readers;
    parts->time = &world.time;
    parts->carrier = &carrier;
    parts->leader_wait = 1s;
    gate = world.spawn(leader_client, std::move(parts));
    server_record other;
    other.id = "b";
    other.address = "10.0.0.2:8300";
    world.tell(gate, at::update::value, server_list{{other}});
    world.tell(gate, at::subscribe::value,
               tests::record_leadership(world, known));
  }
  ~gateway_fixture() { carrier.there = nullptr; }

  void lead(const node_id& who) {
    leadership now;
    now.leader = who;
    now.leader_known = !who.empty();
    now.is_leader = who == "a";
    readers->update_leadership(now);
    world.tell(gate, at::lead::value, now.is_leader);
  }
  reply_ptr<model::outcome> write() {
    return world.ask<model::outcome>(gate, at::propose::value,
                                     encoded(set_operation("k", "v")));
  }
  reply_ptr<read_index_reply> read(read_mode proof = read_mode::lease) {
    return world.ask<read_index_reply>(gate, at::read::value, proof);
  }
  void reach(modify_index applied) {
    auto state = std::make_shared<storage::state>();
    state->applied = applied;
    readers->state.publish(state);
    world.tell(
        gate, at::publish::value,
        state_update{state, std::make_shared<const model::change_set>(), {}});
  }
};

TEST_CASE_FIXTURE(gateway_fixture, "the leader is asked for the servers, our "
                                   "own peer where stale news will do") {
  lead("b");
  theirs.view.servers.push_back({"b", "", "10.0.0.2:8300"});
  auto seen = world.ask<cluster_view>(gate, at::members::value, false);
  REQUIRE(seen->value);
  CHECK(seen->value->servers.size() == 1);
  CHECK(ours.stale.empty());
  world.ask<cluster_view>(gate, at::members::value, true);
  CHECK(ours.stale == std::vector<bool>{true});
}

TEST_CASE_FIXTURE(gateway_fixture, "reads go to the next leader when the one "
                                   "that was asked stands still") {
  theirs.is_silent = true;
  lead("b");
  auto first = read();
  auto second = read();
  CHECK(theirs.reads.size() == 1);
  CHECK(first->pending());
  lead("");
  CHECK(first->pending());
  lead("a");
  CHECK(ours.reads.size() == 1);
  CHECK(first->value);
  CHECK(second->value);
}

TEST_CASE_FIXTURE(gateway_fixture, "a write at a silent leader fails soon "
                                   "after another is elected") {
  theirs.is_silent = true;
  lead("b");
  auto pending = write();
  SUBCASE("after a quick election, the former leader may still respond") {
    lead("a");
    world.pass(lost_write_wait - leader_retry);
    CHECK(pending->pending());
    world.pass(2 * leader_retry);
  }
  SUBCASE("without another leader, the write may still commit") {
    lead("");
    world.pass(2s);
    CHECK(pending->pending());
    lead("a");
  }
  REQUIRE(pending->value);
  CHECK(pending->value->failure.code == errc::in_doubt);
  CHECK(ours.proposals == 0);
}

TEST_CASE_FIXTURE(gateway_fixture, "a write waits for a leader that has "
                                   "transferred its leadership") {
  theirs.is_silent = true;
  lead("b");
  auto pending = write();
  readers->raft.set_leadership({true, true, "a", 1, {}, {}, 1});
  world.tell(gate, at::lead::value, true);
  world.pass(transferred_write_wait - leader_retry);
  CHECK(pending->pending());
  world.pass(2 * leader_retry);
  REQUIRE(pending->value);
  CHECK(pending->value->failure.code == errc::in_doubt);
}

TEST_CASE_FIXTURE(gateway_fixture, "a probe needs a quorum and a working disk, "
                                   "but does not wait for the state") {
  auto probe = [&] {
    return world.ask<read_index_reply>(gate, at::probe::value);
  };
  theirs.grant.index = {7};
  auto first = probe();
  CHECK(first->pending());
  lead("b");
  REQUIRE(first->value);
  CHECK(first->value->failure.code == errc::ok);
  CHECK(theirs.reads == std::vector{read_mode::quorum});
  readers->disk.set_stalled(true);
  CHECK(probe()->value->failure.code == errc::unavailable);
}

TEST_CASE_FIXTURE(gateway_fixture,
                  "a hung disk ends only the reads that can go to the leader") {
  theirs.grant.index = {7};
  lead("b");
  const auto movable = read(unless_lagging(read_mode::quorum));
  const auto patient = read();
  world.pass(2 * leader_retry);
  CHECK(movable->pending());
  readers->disk.set_stalled(true);
  world.pass(leader_retry);
  CHECK(movable->value.value().failure == follower_lags());
  CHECK(patient->pending());
  reach(7);
  CHECK(patient->value.value().failure.code == errc::ok);
  CHECK(theirs.reads == std::vector{read_mode::quorum, read_mode::lease});
}

TEST_CASE_FIXTURE(gateway_fixture,
                  "any byte of a member is a valid read mode") {
  lead("b");
  for (unsigned byte = 0; byte <= UINT8_MAX; ++byte) {
    const auto reply = read(static_cast<read_mode>(byte));
    CHECK(reply->value.value().failure.code == errc::ok);
    CHECK(theirs.reads.back() <= read_mode::quorum);
  }
}

TEST_CASE_FIXTURE(gateway_fixture, "orders of operators wait for a leader, and "
                                   "not for ever") {
  auto done = world.ask<error>(gate, at::remove::value, node_id("c"));
  CHECK(done->pending());
  lead("b");
  REQUIRE(done->value);
  CHECK(done->value->code == errc::ok);
  CHECK(theirs.removed == std::vector<node_id>{"c"});
  lead("");
  auto late = world.ask<error>(gate, at::remove::value, node_id("c"));
  world.pass(2s);
  REQUIRE(late->value);
  CHECK(late->value->code == errc::no_leader);
}

TEST_CASE_FIXTURE(gateway_fixture, "an order whose answer was lost is not "
                                   "given again") {
  lead("b");
  theirs.broken = caf::make_error(caf::sec::request_receiver_down);
  auto done = world.ask<error>(gate, at::remove::value, node_id("c"));
  REQUIRE(done->value);
  CHECK(done->value->code == errc::in_doubt);
  CHECK(theirs.removed.size() == 1);
}

TEST_CASE_FIXTURE(gateway_fixture, "a write goes to whoever leads") {
  lead("b");
  CHECK(write()->value);
  CHECK(theirs.proposals == 1);
  lead("a");
  CHECK(write()->value);
  CHECK(ours.proposals == 1);
}

TEST_CASE_FIXTURE(gateway_fixture, "a change of members waits for the one "
                                   "before it, and tells what is in the way") {
  lead("b");
  theirs.write_failure = fail(errc::unavailable, "another is under way");
  auto done = world.ask<error>(gate, at::remove::value, node_id("c"));
  CHECK(done->pending());
  theirs.write_failure = {errc::ok, {}};
  world.pass(100ms);
  REQUIRE(done->value);
  CHECK(done->value->code == errc::ok);
  theirs.write_failure = fail(errc::unavailable, "another is under way");
  done = world.ask<error>(gate, at::remove::value, node_id("c"));
  world.pass(1100ms);
  REQUIRE(done->value);
  CHECK(done->value->text == "another is under way");
}

TEST_CASE_FIXTURE(gateway_fixture,
                  "a write waits for a leader, and goes when there is one") {
  auto reply = write();
  CHECK(reply->pending());
  world.pass(500ms);
  CHECK(reply->pending());
  lead("b");
  REQUIRE(reply->value);
  CHECK(reply->value->failure.code == errc::ok);
}

TEST_CASE_FIXTURE(gateway_fixture,
                  "who waits too long hears that there is no leader") {
  auto writing = write();
  auto reading = read();
  world.pass(1100ms);
  REQUIRE(writing->value);
  CHECK(writing->value->failure == fail(errc::no_leader, "No cluster leader"));
  REQUIRE(reading->value);
  CHECK(reading->value->failure.code == errc::no_leader);
}

TEST_CASE_FIXTURE(gateway_fixture,
                  "a write that was certainly not taken is sent again") {
  lead("b");
  SUBCASE("the peer does not lead") {
    theirs.write_failure = fail(errc::no_leader, "No cluster leader");
  }
  SUBCASE("the peer was not reached") {
    theirs.broken = caf::sec::cannot_connect_to_node;
  }
  auto reply = write();
  CHECK(reply->pending());
  theirs.write_failure = {errc::ok, {}};
  theirs.broken = caf::none;
  world.pass(100ms);
  REQUIRE(reply->value);
  CHECK(reply->value->failure.code == errc::ok);
  CHECK(theirs.proposals == 2);
}

TEST_CASE_FIXTURE(gateway_fixture, "a write whose fate is unknown is not sent "
                                   "again, and the client hears that") {
  lead("b");
  theirs.broken = caf::sec::request_receiver_down;
  auto reply = write();
  world.pass(2s);
  REQUIRE(reply->value);
  CHECK(reply->value->failure.code == errc::in_doubt);
  CHECK(theirs.proposals == 1);
}

TEST_CASE_FIXTURE(gateway_fixture, "a read whose answer was lost is asked "
                                   "again: that changes nothing") {
  lead("b");
  theirs.broken = caf::sec::request_receiver_down;
  auto reply = read();
  CHECK(reply->pending());
  theirs.broken = caf::none;
  world.pass(100ms);
  CHECK(reply->value);
}

TEST_CASE_FIXTURE(gateway_fixture,
                  "a read waits until our state is where the leader's was") {
  lead("b");
  theirs.grant.index = {7};
  auto reply = read(read_mode::quorum);
  CHECK(reply->pending());
  reach(6);
  CHECK(reply->pending());
  reach(7);
  REQUIRE(reply->value);
  CHECK(reply->value->failure.code == errc::ok);
  CHECK(theirs.reads == std::vector{read_mode::quorum});
}

TEST_CASE_FIXTURE(gateway_fixture,
                  "a state that stays behind ends the wait of its readers") {
  lead("b");
  theirs.grant.index = {7};
  auto reply = read();
  world.pass(1100ms);
  REQUIRE(reply->value);
  CHECK(reply->value->failure.code == errc::no_leader);
}

TEST_CASE_FIXTURE(gateway_fixture, "a server that leaves refuses soon what "
                                   "needs a leader") {
  readers->shutdown.set_leaving();
  auto reply = read();
  auto written = write();
  world.pass(leaving_wait + leader_retry);
  REQUIRE(reply->value);
  CHECK(reply->value->failure.code == errc::no_leader);
  REQUIRE(written->value);
  CHECK(written->value->failure.code == errc::no_leader);
}

TEST_CASE_FIXTURE(gateway_fixture, "the leader executes whole requests, until "
                                   "nobody waits for them") {
  std::vector<std::string> asked;
  std::vector<std::uint64_t> given_up;
  caf::error broken;
  carrier.there = caf::actor_cast<caf::actor>(
      world.stand_in<rpc_server_actor>([&](caf::event_based_actor* self) {
        return caf::message_handler{
            [&, self](at::call,
                      const remote_request& one) -> caf::result<remote_reply> {
              asked.push_back(one.target);
              if (broken)
                return broken;
              return self->make_response_promise<remote_reply>();
            },
            [&](at::unwatch, std::uint64_t ticket) {
              given_up.push_back(ticket);
            }};
      }));
  remote_request put;
  put.ticket = 7;
  put.method = "PUT";
  put.target = "/v1/kv/k";
  auto reply = world.ask<remote_reply>(gate, at::call::value, put);
  CHECK(asked.empty());
  lead("b");
  world.pass(leader_retry);
  CHECK(asked == std::vector<std::string>{"/v1/kv/k"});
  world.tell(gate, at::unwatch::value, std::uint64_t{7});
  CHECK(given_up == std::vector<std::uint64_t>{7});
  // It may have been carried out, so nobody asks again.
  broken = caf::sec::request_receiver_down;
  reply = world.ask<remote_reply>(gate, at::call::value, put);
  REQUIRE(reply->value);
  CHECK(reply->value->failure.code == errc::in_doubt);
  CHECK(asked.size() == 2);
}

TEST_CASE_FIXTURE(gateway_fixture, "a server that wins the election executes "
                                   "the requests that it has held") {
  std::vector<std::uint64_t> tickets;
  carrier.there = caf::actor_cast<caf::actor>(
      world.stand_in<rpc_server_actor>([&](caf::event_based_actor* self) {
        return caf::message_handler{
            [&, self](at::call, const remote_request& query) {
              tickets.push_back(query.ticket);
              return self->make_response_promise<remote_reply>();
            },
            [&](at::unwatch, std::uint64_t ticket) {
              tickets.push_back(ticket);
            }};
      }));
  auto reply = world.ask<remote_reply>(
      gate, at::call::value,
      remote_request{7, "a", "GET", "/v1/kv/k?index=1", {}, {}});
  world.tell(gate, at::update::value,
             server_list{{{.id = "a", .address = "10.0.0.1:8300"}}});
  lead("a");
  world.pass(leader_retry);
  world.tell(gate, at::unwatch::value, std::uint64_t{7});
  CHECK(tickets == std::vector<std::uint64_t>{8, 8});
}

TEST_CASE_FIXTURE(gateway_fixture, "a follower that has relayed the leader's "
                                   "response serves no older state") {
  carrier.there = caf::actor_cast<caf::actor>(
      world.stand_in<rpc_server_actor>([](caf::event_based_actor*) {
        return caf::message_handler{[](at::call, const remote_request& query) {
          remote_reply response;
          if (terms_of(query).min_index)
            response.facts.state_index = 7;
          seal(response);
          return response;
        }};
      }));
  lead("b");
  reach(5);
  readers->raft.set_caught_up();
  readers->disk.set_full(true);
  auto reply = world.ask<remote_reply>(
      gate, at::call::value,
      remote_request{7, "a", "GET", "/v1/kv/k?stale", {}, {}});
  REQUIRE(reply->value);
  CHECK(reply->value->headers.empty());
  readers->disk.set_full(false);
  reach(6);
  CHECK_FALSE(readers->can_serve_stale_reads());
  reach(7);
  CHECK(readers->can_serve_stale_reads());
}

TEST_CASE_FIXTURE(gateway_fixture, "readers who come while a question is "
                                   "under way share the next") {
  lead("b");
  std::vector<reply_ptr<read_index_reply>> replies;
  for (int i = 0; i < 10; ++i)
    replies.push_back(world.post_request<read_index_reply>(
        gate, at::read::value, read_mode::lease));
  world.settle();
  for (auto& one : replies)
    CHECK(one->value);
  CHECK(theirs.reads.size() <= 3);
}

TEST_CASE_FIXTURE(gateway_fixture, "a leader elsewhere is told whose trace a "
                                   "write belongs to") {
  auto write = encoded(set_operation("k", "v"));
  write.followed = std::make_shared<tracing::followed_write>();
  write.followed->from = {1, 2, 3};
  write.followed->began = world.time.now();
  auto propose = [&] {
    return world.ask<model::outcome>(gate, at::propose::value, write);
  };
  auto done = propose();
  world.pass(100ms);
  lead("b");
  CHECK(done->value);
  REQUIRE(theirs.origins.size() == 1);
  CHECK(theirs.origins[0].from == tracing::context{1, 2, 3});
  CHECK(theirs.origins[0].age == 100ms);
  CHECK(write.followed->steps.was_held);
  lead("a");
  CHECK(propose()->value);
  CHECK(ours.proposals == 1);
  CHECK(theirs.origins.size() == 1);
}

TEST_CASE_FIXTURE(gateway_fixture,
                  "listeners hear whether anybody leads, once") {
  lead("b");
  lead("a");
  lead("");
  CHECK(known == std::vector<bool>{false, true, false});
}

} // namespace leader_client_test
} // namespace praetor::actors
