#include "actors/raft/kv_shard.hpp"
#include "actors/raft/log_writer.hpp"
#include "actors/raft/peer.hpp"
#include "actors/raft/state_applier.hpp"
#include "storage/disk/simulated_disk.hpp"
#include "tests/support/proposals.hpp"
#include "tests/support/stand_ins.hpp"

#include <doctest/doctest.h>

#include <spdlog/sinks/ostream_sink.h>
#include <spdlog/spdlog.h>

#include <sstream>

namespace praetor::actors {
namespace peer_test {

using tests::actor_world;
using tests::encoded;
using tests::reply_ptr;
using tests::set_operation;

struct peer_fixture {
  std::vector<bool> leads;
  tests::writer_log saves;
  std::shared_ptr<shared_state> readers = std::make_shared<shared_state>();
  actor_world world;
  log_writer_actor writer = tests::record_saves(world, saves);
  raft_peer_actor peer;
  clock* time = &world.time;
  std::shared_ptr<metrics_registry> measured =
      std::make_shared<metrics_registry>();
  std::shared_ptr<trace_log> traces =
      std::make_shared<trace_log>(std::chrono::seconds(1), 1, measured);

  void start(std::unique_ptr<raft::core> core = tests::make_sole_core()) {
    std::vector<kv_shard_actor> shards{world.spawn(kv_shard),
                                       world.spawn(kv_shard)};
    auto parts = std::make_shared<raft_peer_parts>();
    parts->core = std::move(core);
    parts->writer = writer;
    parts->keeper = world.spawn(state_applier, std::move(shards),
                                published_state_of(readers));
    parts->readers = readers;
    parts->time = time;
    parts->own_address = "10.0.0.1:8300";
    parts->measured = measured;
    parts->traces = traces;
    peer = world.spawn(raft_peer, std::move(parts));
    world.post(peer, at::subscribe::value,
               tests::record_leadership(world, leads));
    world.settle();
  }
  /// Carries out whatever the peer asks of its disk.
  void save_all() {
    for (int i = 0; i < 100 && !saves.requests.empty(); ++i)
      tests::finish_save(world, writer, saves);
  }
  void start_and_lead() {
    start();
    save_all();
    REQUIRE(readers->raft.current_leadership()->is_leader);
  }
  reply_ptr<model::outcome> post(const std::string& key) {
    return world.post_request<model::outcome>(peer, at::propose::value,
                                              encoded(set_operation(key, "v")));
  }
};

TEST_CASE_FIXTURE(peer_fixture, "a peer saves its vote and its first entry "
                                "before it leads") {
  start();
  REQUIRE(saves.requests.size() == 1);
  auto& first = saves.requests.front().what;
  REQUIRE(first.state);
  CHECK(first.state->voted_for == "a");
  REQUIRE(first.entries.size() == 1);
  CHECK(first.entries[0].kind == raft::entry_kind::noop);
  CHECK_FALSE(readers->raft.current_leadership()->is_leader);
  save_all();
  auto now = readers->raft.current_leadership();
  CHECK(now->is_leader);
  CHECK(now->leader_known);
  CHECK(now->leader_address == "10.0.0.1:8300");
  CHECK(now->peer_addresses == std::vector<std::string>{"10.0.0.1:8300"});
  CHECK(leads.back());
}

TEST_CASE_FIXTURE(peer_fixture, "a leader appends only what it can decode") {
  start_and_lead();
  auto forward = [&](const std::string& bytes) {
    auto reply = world.ask<model::outcome>(peer, at::propose::value,
                                           tests::received_proposal(bytes));
    const bool is_appended = !saves.requests.empty();
    save_all();
    REQUIRE(reply->value);
    CHECK(is_appended == (reply->value->failure.code == errc::ok));
    return reply->value->failure.code;
  };
  // A worker decodes the larger one, which then exceeds the limit of this core.
  for (const std::size_t size : {1, 200'000}) {
    const auto good = model::encode(
        model::transaction{{set_operation("k", std::string(size, 'v'))}});
    CHECK(forward(good) == (size == 1 ? errc::ok : errc::too_large));
    CHECK(forward(good + "x") == errc::corrupt);
    CHECK(forward("\x7f" + good.substr(1)) == errc::unsupported);
  }
  CHECK(forward("") == errc::corrupt);
}

TEST_CASE_FIXTURE(peer_fixture, "a leader measures how long writes take") {
  start_and_lead();
  auto count_of = [&](metric_kind kind, std::string_view name) {
    for (auto& one : measured->all(kind, time->now(), true))
      if (one.name == name)
        return one.total.sum;
    return -1.0;
  };
  auto before = count_of(metric_kind::timer, "raft.commitTime");
  auto entries = count_of(metric_kind::counter, "raft.apply");
  post("k");
  world.settle();
  world.pass(std::chrono::milliseconds(7));
  save_all();
  CHECK(count_of(metric_kind::timer, "raft.commitTime") == before + 7);
  CHECK(count_of(metric_kind::timer, "raft.leader.dispatchLog") >= 7);
  CHECK(count_of(metric_kind::counter, "raft.apply") == entries + 1);
  CHECK(count_of(metric_kind::counter, "raft.state.leader") == 1);
}

TEST_CASE_FIXTURE(peer_fixture, "a leader notes the steps of a write that is "
                                "followed, before it answers") {
  start_and_lead();
  auto write = encoded(set_operation("k", "v"));
  write.followed = std::make_shared<tracing::followed_write>();
  auto first = post("j"); // keeps the disk busy
  world.settle();
  auto began = time->now();
  auto done = world.ask<model::outcome>(peer, at::propose::value, write);
  world.pass(std::chrono::milliseconds(3));
  tests::finish_save(world, writer, saves);
  CHECK_FALSE(write.followed->steps.is_known());
  world.pass(std::chrono::milliseconds(4));
  save_all();
  REQUIRE(done->value);
  auto& steps = write.followed->steps;
  CHECK(steps.proposed == began);
  CHECK(steps.save_began == began + std::chrono::milliseconds(3));
  CHECK(steps.saved == began + std::chrono::milliseconds(7));
  CHECK(steps.committed == steps.saved);
  CHECK(steps.applied == steps.saved);
  CHECK(traces->take(1).empty()); // whoever has the client tells it
}

TEST_CASE_FIXTURE(peer_fixture, "a leader makes spans of another server's "
                                "write, if the request is slow by then") {
  start_and_lead();
  auto write = encoded(set_operation("k", "v"));
  auto propose = [&](tracing::context from, span age) {
    world.ask<model::outcome>(peer, at::propose::value, write,
                              tracing::write_origin{from, age});
    world.pass(std::chrono::milliseconds(500));
    save_all();
    return traces->take(100);
  };
  CHECK(propose({1, 2, 3}, std::chrono::milliseconds(499)).empty());
  CHECK(propose({}, std::chrono::seconds(9)).empty()); // no trace at all
  CHECK(propose({1, 2, 3}, span::min()).empty());
  auto made = propose({1, 2, 3}, std::chrono::milliseconds(500));
  REQUIRE(made.size() == 2);
  CHECK(made[0].parent == 3);
  CHECK(made[1].name == "disk");
}

TEST_CASE_FIXTURE(peer_fixture,
                  "after a restart, the peer leads once readers see what the "
                  "log held") {
  raft::entry old{{1},
                  {1},
                  raft::entry_kind::command,
                  encoded(set_operation("old", "v")).data.shared()};
  auto log = raft::log::recover({}, {}, {old});
  REQUIRE(log);
  start(std::make_unique<raft::core>(tests::make_sole_core()->chosen(),
                                     raft::hard_state{{1}, "a"},
                                     *std::move(log), log_index{}, prng(1)));
  CHECK_FALSE(readers->raft.current_leadership()->is_leader);
  save_all();
  CHECK(readers->raft.current_leadership()->is_leader);
  CHECK(readers->state.newest().shared()->applied == 2);
  std::size_t keys = 0;
  for (auto& shard : readers->state.newest().shared()->shards)
    keys += shard.size();
  CHECK(keys == 1);
}

TEST_CASE_FIXTURE(peer_fixture, "after a restart, a long log is applied in "
                                "parts") {
  std::vector<raft::entry> old;
  for (std::uint64_t i = 1; i <= 10; ++i)
    old.push_back({{i},
                   {1},
                   raft::entry_kind::command,
                   encoded(set_operation("k" + std::to_string(i),
                                         std::string(300'000, 'x')))
                       .data.shared()});
  auto log = raft::log::recover({}, {}, old);
  REQUIRE(log);
  start(std::make_unique<raft::core>(tests::make_sole_core()->chosen(),
                                     raft::hard_state{{1}, "a"},
                                     *std::move(log), log_index{}, prng(1)));
  auto before = readers->state.version();
  save_all();
  CHECK(readers->raft.current_leadership()->is_leader);
  CHECK(readers->state.newest().shared()->applied == 11);
  CHECK(readers->state.version() == before + 3);
}

/// Of a machine that stood still for a while.
struct late_clock final : clock {
  explicit late_clock(tests::hand_clock& of) : of(of) {}
  instant now() const override { return of.now() + late; }
  timer_id after(span delay, caf::strong_actor_ptr to,
                 caf::message what) override {
    return of.after(delay, std::move(to), std::move(what));
  }
  void cancel(timer_id timer) override { of.cancel(timer); }
  tests::hand_clock& of;
  span late{};
};

struct follower_fixture : peer_fixture {
  late_clock slow{world.time};
  raft::append_entries heartbeat{"b", "a", {1}};
  span timeout = std::chrono::milliseconds(200);
  const raft::core* core = nullptr;

  follower_fixture() {
    time = &slow;
    auto chosen = tests::make_sole_core()->chosen();
    chosen.voters = {"a", "b", "c"};
    chosen.election_timeout = timeout;
    auto made = std::make_unique<raft::core>(chosen, raft::hard_state{},
                                             raft::log{}, log_index{}, prng(1));
    core = made.get();
    start(std::move(made));
    world.tell(peer, heartbeat);
    save_all();
    REQUIRE(readers->raft.current_leadership()->leader == "b");
  }
  /// Lets time pass until the next tick is handled, and returns how much.
  span await_tick() {
    auto began = world.time.now();
    while (world.time.timers() > 0)
      world.time.step(instant::max());
    world.settle();
    return world.time.now() - began;
  }
};

TEST_CASE_FIXTURE(follower_fixture, "whoever stood still reads what the leader "
                                    "has sent before it stands for election") {
  slow.late = 10 * timeout;
  await_tick();
  CHECK(readers->raft.current_leadership()->leader == "b");
  world.tell(peer, heartbeat);
  await_tick();
  CHECK(readers->raft.current_leadership()->leader == "b");
}

TEST_CASE_FIXTURE(follower_fixture, "whoever stood still leaves the leader two "
                                    "heartbeats to speak again, and no more") {
  slow.late = 10 * timeout;
  await_tick();
  slow.late *= 2;
  CHECK(await_tick() >= 2 * core->chosen().heartbeat);
  CHECK(core->current_role() == raft::role::pre_candidate);
}

TEST_CASE_FIXTURE(follower_fixture, "a follower seldom ticks, and still stands "
                                    "for election in time") {
  CHECK(await_tick() > timeout / 2);
  world.tell(peer, heartbeat);
  span silence{};
  while (core->current_role() == raft::role::follower)
    silence += await_tick();
  CHECK(silence >= timeout);
  CHECK(silence < 2 * core->silence_max() + 2 * raft_tick);
}

TEST_CASE_FIXTURE(follower_fixture, "a follower that is made leader ticks as "
                                    "one at once") {
  world.tell(peer, raft::timeout_now{"b", "a", {1}});
  save_all();
  world.tell(peer, raft::request_vote_reply{"c", "a", {2}, false, true});
  REQUIRE(core->is_leader());
  CHECK(world.time.timers() == 1);
  CHECK(await_tick() < 2 * raft_tick);
}

// Leads term 2. Its log has the first entry of that term and one write, and no
// follower has acknowledged either.
struct handover_fixture : follower_fixture {
  reply_ptr<model::outcome> in_flight;
  log_index last;

  handover_fixture() {
    world.tell(peer, raft::timeout_now{"b", "a", {1}});
    save_all();
    world.tell(peer, raft::request_vote_reply{"c", "a", {2}, false, true});
    in_flight = write("in-flight");
    last = core->last_index();
    REQUIRE(last.value == 2);
  }
  reply_ptr<model::outcome> write(const std::string& key) {
    auto reply = post(key);
    world.settle();
    save_all();
    return reply;
  }
  void commit_in_next_term(log_index kept) {
    raft::entry first{kept.next(), {3}, raft::entry_kind::noop, nullptr};
    world.tell(peer, raft::append_entries{
                         "b", "a", {3}, {kept, {2}}, {first}, first.index, {}});
    save_all();
  }
};

TEST_CASE_FIXTURE(handover_fixture, "a write in flight succeeds when the next "
                                    "leader commits it") {
  commit_in_next_term(last);
  REQUIRE(in_flight->value);
  CHECK(in_flight->value->failure.code == errc::ok);
}

TEST_CASE_FIXTURE(handover_fixture, "writes that the next leader overwrites "
                                    "may be repeated") {
  auto later = write("later");
  commit_in_next_term({1});
  for (auto& reply : {in_flight, later}) {
    REQUIRE(reply->value);
    CHECK(reply->value->failure.code == errc::no_leader);
  }
}

TEST_CASE_FIXTURE(handover_fixture, "a write stays in doubt when the next "
                                    "leader commits nothing") {
  world.tell(peer, raft::append_entries{"b", "a", {3}});
  save_all();
  CHECK(!in_flight->value);
  world.pass(undecided_wait + 2 * timeout);
  REQUIRE(in_flight->value);
  CHECK(in_flight->value->failure.code == errc::in_doubt);
}

TEST_CASE_FIXTURE(handover_fixture, "a transfer responds with its result") {
  auto reply = world.ask<error>(peer, at::transfer::value, node_id("b"));
  CHECK(!reply->value);
  auto expected = errc::ok;
  SUBCASE("success") {
    commit_in_next_term(last);
  }
  SUBCASE("timeout") {
    world.pass(std::chrono::seconds(3));
    expected = errc::in_doubt;
  }
  REQUIRE(reply->value);
  CHECK(reply->value->code == expected);
}

TEST_CASE_FIXTURE(handover_fixture, "a write waits for a transfer") {
  world.ask<error>(peer, at::transfer::value, node_id("b"));
  auto deferred = write("deferred");
  CHECK(!deferred->value);
  CHECK(core->last_index() == last);
  SUBCASE("and goes back to its sender if that succeeds") {
    commit_in_next_term(last);
    REQUIRE(deferred->value);
    CHECK(deferred->value->failure.code == errc::no_leader);
  }
  SUBCASE("and enters the log if that fails") {
    world.pass(timeout + 2 * raft_tick);
    CHECK(core->last_index() == last.next());
  }
}

TEST_CASE_FIXTURE(peer_fixture, "a server without a majority says what to do") {
  std::ostringstream text;
  auto before = spdlog::default_logger();
  spdlog::set_default_logger(std::make_shared<spdlog::logger>(
      "kept", std::make_shared<spdlog::sinks::ostream_sink_mt>(text)));
  auto chosen = tests::make_sole_core()->chosen();
  chosen.voters = {"a", "b", "c"};
  start(std::make_unique<raft::core>(chosen, raft::hard_state{}, raft::log{},
                                     log_index{}, prng(1)));
  world.pass(leaderless_patience - std::chrono::seconds(1));
  CHECK(text.str().find("no leader") == std::string::npos);
  world.pass(std::chrono::seconds(2));
  CHECK(text.str().find("2 of these servers must be running and able to reach "
                        "one another: a b c.") != std::string::npos);
  CHECK(text.str().find("raft/peers.info") != std::string::npos);
  spdlog::set_default_logger(before);
}

TEST_CASE_FIXTURE(peer_fixture, "whoever subscribes later hears who leads") {
  start_and_lead();
  leads.clear();
  world.tell(peer, at::subscribe::value,
             tests::record_leadership(world, leads));
  CHECK(leads == std::vector<bool>{true});
}

TEST_CASE_FIXTURE(peer_fixture, "a leader tells how its servers are") {
  start_and_lead();
  world.pass(std::chrono::seconds(2));
  auto seen = world.ask<cluster_view>(peer, at::members::value, false);
  REQUIRE(seen->value);
  CHECK(seen->value->failure.code == errc::ok);
  REQUIRE(seen->value->servers.size() == 1);
  auto& own = seen->value->servers[0];
  CHECK(own.id == "a");
  CHECK(own.address == "10.0.0.1:8300");
  CHECK(own.leads);
  CHECK(own.votes);
  CHECK(own.healthy);
  CHECK(own.stable_for > span{});
  CHECK(own.last_index == log_index{1});
  CHECK(own.last_term == term{1});
}

TEST_CASE_FIXTURE(peer_fixture, "who does not lead tells of servers only when "
                                "that is enough") {
  start(); // its vote is not saved yet
  auto sure = world.ask<cluster_view>(peer, at::members::value, false);
  REQUIRE(sure->value);
  auto stale = world.ask<cluster_view>(peer, at::members::value, true);
  REQUIRE(stale->value);
  CHECK(stale->value->failure.code == errc::ok);
  CHECK(stale->value->servers.size() == 1);
}

TEST_CASE_FIXTURE(peer_fixture, "the last voter cannot be removed, nor can a "
                                "stranger") {
  start_and_lead();
  for (node_id id : {"a", "stranger"}) {
    auto done = world.ask<error>(peer, at::remove::value, id);
    REQUIRE(done->value);
    CHECK(done->value->code != errc::ok);
    CHECK(done->value->code != errc::no_leader);
  }
}

TEST_CASE_FIXTURE(peer_fixture, "proposals of one turn are saved together") {
  start_and_lead();
  auto before = saves.seen;
  std::vector<reply_ptr<model::outcome>> replies;
  for (int i = 0; i < 10; ++i)
    replies.push_back(post("k" + std::to_string(i)));
  world.settle();
  CHECK(saves.seen == before + 1);
  REQUIRE(saves.requests.size() == 1);
  CHECK(saves.requests[0].what.entries.size() == 10);
  for (auto& one : replies)
    CHECK(one->pending());
  save_all();
  for (auto& one : replies) {
    REQUIRE(one->value);
    CHECK(one->value->accepted);
  }
  CHECK(readers->state.newest().shared()->applied == 11);
}

TEST_CASE_FIXTURE(peer_fixture, "only one save is under way; what comes "
                                "meanwhile goes with the next") {
  start_and_lead();
  auto first = post("first");
  world.settle();
  auto second = post("second");
  world.settle();
  auto third = post("third");
  world.pass(std::chrono::seconds(1)); // ticks do not save either
  REQUIRE(saves.requests.size() == 1);
  CHECK(saves.requests[0].what.entries.size() == 1);
  tests::finish_save(world, writer, saves);
  CHECK(first->value);
  CHECK(second->pending());
  REQUIRE(saves.requests.size() == 1);
  CHECK(saves.requests[0].what.entries.size() == 2);
  tests::finish_save(world, writer, saves);
  CHECK(second->value);
  CHECK(third->value);
}

TEST_CASE_FIXTURE(peer_fixture,
                  "a proposal is answered with what became of it") {
  start_and_lead();
  auto cas = set_operation("k", "v");
  cas.verb = model::kv_verb::cas;
  cas.index = 99;
  auto refused =
      world.ask<model::outcome>(peer, at::propose::value, encoded(cas));
  save_all();
  REQUIRE(refused->value);
  CHECK_FALSE(refused->value->accepted);
  CHECK(refused->value->index == 2);
}

TEST_CASE_FIXTURE(peer_fixture, "a proposal beyond the limit is refused") {
  start_and_lead();
  auto reply = world.ask<model::outcome>(
      peer, at::propose::value,
      encoded(set_operation("k", std::string(1u << 17, 'x'))));
  REQUIRE(reply->value);
  CHECK(reply->value->failure.code == errc::too_large);
  CHECK(saves.requests.empty());
}

TEST_CASE_FIXTURE(peer_fixture, "a peer whose log fails stops, fails those "
                                "who wait, and leads no more") {
  start_and_lead();
  auto waiting = post("k");
  world.settle();
  auto later = post("l");
  world.settle();
  auto doomed = saves.requests.front().promise;
  world.inside(writer, [&] {
    doomed.deliver(caf::make_error(caf::sec::runtime_error, "disk"));
  });
  for (auto& one : {waiting, later}) {
    REQUIRE(one->value);
    CHECK(one->value->failure.code == errc::in_doubt);
  }
  CHECK_FALSE(world.is_alive(peer));
  CHECK_FALSE(readers->raft.current_leadership()->is_leader);
  CHECK_FALSE(leads.back());
  auto after = post("m");
  world.settle();
  CHECK(after->failure);
}

TEST_CASE_FIXTURE(peer_fixture,
                  "a full and slow disk gets one retry at a time") {
  start_and_lead();
  post("k");
  world.settle();
  for (int refusals = 0; refusals < 2; ++refusals) {
    auto refused = saves.requests.front().promise;
    saves.requests.clear();
    world.inside(writer, [&] {
      refused.deliver(
          caf::make_error(caf::sec::runtime_error, std::string("full"),
                          static_cast<std::uint8_t>(errc::disk_full)));
    });
    for (int step = 0; step < 100; ++step)
      world.pass(disk_full_retry / 20);
    REQUIRE(saves.requests.size() == 1);
  }
  save_all();
  CHECK_FALSE(readers->disk.is_full());
}

TEST_CASE_FIXTURE(peer_fixture, "a peer whose log writer is gone stops") {
  start_and_lead();
  world.kill(writer);
  auto reply = post("k");
  world.settle();
  REQUIRE(reply->value);
  CHECK(reply->value->failure.code == errc::in_doubt);
  CHECK_FALSE(world.is_alive(peer));
}

TEST_CASE_FIXTURE(peer_fixture, "applied entries do not stay in memory") {
  start_and_lead();
  for (std::uint64_t i = 0; i < 3 * forget_step; ++i) {
    auto reply = post("k");
    world.settle();
    save_all();
    REQUIRE(reply->value);
  }
  auto* self =
      static_cast<raft_peer_ptr>(caf::actor_cast<caf::abstract_actor*>(peer));
  auto& core = *self->state.core;
  CHECK(core.last_index().value - core.entries().base_index().value <=
        forget_step);
  CHECK(self->state.proposers.empty());
  constexpr std::size_t large = forget_bytes / 8;
  for (int i = 0; i < 24; ++i) {
    auto reply = post(std::string(large, 'k'));
    world.settle();
    save_all();
    REQUIRE(reply->value->failure.code == errc::ok);
  }
  CHECK(core.last_index().value - core.entries().base_index().value < 8);
}

// -- the writers
// ---------------------------------------------------------------

save_request request_of(std::uint64_t first, std::uint64_t last,
                        std::uint64_t in_term) {
  save_request made;
  for (auto i = first; i <= last; ++i)
    made.entries.push_back({{i},
                            {in_term},
                            raft::entry_kind::command,
                            std::make_shared<const std::string>("x")});
  return made;
}

TEST_CASE("the writer that keeps nothing answers with the end of what it got") {
  actor_world world;
  auto writer = world.spawn(no_log_writer);
  auto done = world.ask<saved>(writer, at::save::value, request_of(4, 6, 2));
  REQUIRE(done->value);
  CHECK(done->value->upto == log_index{6});
  CHECK(done->value->in_term == term{2});
  auto nothing = world.ask<saved>(writer, at::save::value, save_request{});
  REQUIRE(nothing->value);
  CHECK(nothing->value->upto == log_index{0});
}

struct writer_fixture {
  // Outlives the writer, so that its disk can be looked at.
  std::shared_ptr<log_files> files = std::make_shared<log_files>();
  actor_world world;
  storage::simulated_disk* disk = nullptr;
  log_writer_actor writer;

  writer_fixture() {
    auto made = std::make_unique<storage::simulated_disk>();
    disk = made.get();
    files->disk = std::move(made);
    auto state = storage::hard_state_files::open(*disk, "raft");
    auto log = storage::wal::open(*disk, "raft/log");
    REQUIRE(state);
    REQUIRE(log);
    files->state.emplace(std::move(state->files));
    files->log.emplace(std::move(log->log));
    // As in production, but on the scheduler's one thread.
    writer = world.system().spawn(log_writer, files);
    world.settle();
  }
  ~writer_fixture() { world.kill(writer); }

  std::vector<raft::entry> reopened() {
    disk->crash();
    auto log = storage::wal::open(*disk, "raft/log");
    REQUIRE(log);
    return log->entries;
  }
};

TEST_CASE_FIXTURE(writer_fixture,
                  "what the writer answered for survives a crash") {
  auto what = request_of(1, 3, 1);
  what.state = raft::hard_state{{1}, "a"};
  auto done = world.ask<saved>(writer, at::save::value, what);
  REQUIRE(done->value);
  CHECK(done->value->upto == log_index{3});
  CHECK(reopened() == what.entries);
  auto state = storage::hard_state_files::open(*disk, "raft");
  REQUIRE(state);
  CHECK(state->state == raft::hard_state{{1}, "a"});
}

TEST_CASE_FIXTURE(writer_fixture, "entries of one request share one sync") {
  world.ask<saved>(writer, at::save::value, request_of(1, 1, 1));
  auto before = disk->syncs();
  world.ask<saved>(writer, at::save::value, request_of(2, 100, 1));
  CHECK(disk->syncs() == before + 1);
}

TEST_CASE_FIXTURE(writer_fixture,
                  "newer entries replace those at their places") {
  world.ask<saved>(writer, at::save::value, request_of(1, 5, 1));
  auto newer = request_of(3, 4, 2);
  auto done = world.ask<saved>(writer, at::save::value, newer);
  REQUIRE(done->value);
  auto kept = reopened();
  REQUIRE(kept.size() == 4);
  CHECK(kept[1].in_term == term{1});
  CHECK(kept[2] == newer.entries[0]);
  CHECK(kept[3] == newer.entries[1]);
}

TEST_CASE_FIXTURE(writer_fixture,
                  "a writer whose sync fails says so once and is gone") {
  disk->fail_syncs(true);
  auto done = world.ask<saved>(writer, at::save::value, request_of(1, 1, 1));
  CHECK(done->failure);
  CHECK_FALSE(world.is_alive(writer));
  disk->fail_syncs(false);
  auto again = world.ask<saved>(writer, at::save::value, request_of(1, 1, 1));
  CHECK(again->failure);
}

TEST_CASE_FIXTURE(writer_fixture, "a vote that cannot be saved is not given") {
  disk->fail_call(0, true);
  save_request vote;
  vote.state = raft::hard_state{{2}, "b"};
  auto done = world.ask<saved>(writer, at::save::value, vote);
  CHECK(done->failure);
  CHECK_FALSE(world.is_alive(writer));
}

} // namespace peer_test
} // namespace praetor::actors
