#include "actors/leader/time_limits.hpp"

#include "tests/support/stand_ins.hpp"

#include <doctest/doctest.h>

namespace praetor::actors {
namespace time_limits_test {

using namespace std::chrono_literals;
using tests::actor_world;
using tests::create_session;
using tests::encoded;
using tests::register_node;
using tests::set_operation;

const session_id one = tests::uuid_of('1');

/// Timers fire up to a tick late, and the log takes no time here.
constexpr span late = 8ms;

struct limits_fixture {
  actor_world world;
  tests::fake_raft raft{world};
  span wall_ahead = 24h * 365; // of the monotonic clock
  std::function<wall_ns()> wall = [this] {
    return (world.time.now().time_since_epoch() + wall_ahead).count();
  };
  session_expirer_actor keeper = spawn_keeper();

  limits_fixture() {
    raft.put(register_node("n"));
    world.tell(keeper, at::lead::value, true);
  }

  session_expirer_actor spawn_keeper() {
    auto made = world.spawn(session_expirer, raft.handle, raft.readers,
                            static_cast<clock*>(&world.time), wall,
                            std::string(), log_index{});
    raft.listeners.push_back(caf::actor_cast<state_listener_actor>(made));
    return made;
  }
  model::outcome propose(const model::command& command) {
    auto reply =
        world.ask<model::outcome>(keeper, at::propose::value, encoded(command));
    REQUIRE(reply->value);
    return *reply->value;
  }
  void put(const std::string& key, span ttl) {
    auto what = set_operation(key, "v");
    what.ttl = ttl;
    CHECK(propose(what).accepted);
  }
  bool renew(const std::string& key) {
    model::kv_operation what{model::kv_verb::renew, key};
    return propose(what).accepted;
  }
  bool renew_session() {
    auto reply = world.ask<read_index_reply>(keeper, at::renew::value, one);
    REQUIRE(reply->value);
    return reply->value->failure.code == errc::ok;
  }
  bool has(const std::string& key) const {
    auto& all = raft.state().shards;
    return all[storage::shard_of(key, all.size())].get(key) != nullptr;
  }
  bool lives() const { return raft.state().catalog.session(one) != nullptr; }
};

TEST_CASE_FIXTURE(limits_fixture, "a key ends when its time is over") {
  put("a", 30s);
  put("b", 10s);
  world.pass(10s - late);
  CHECK(has("b"));
  world.pass(2 * late);
  CHECK_FALSE(has("b"));
  world.pass(20s - 2 * late);
  CHECK(has("a"));
  world.pass(2 * late);
  CHECK_FALSE(has("a"));
}

TEST_CASE_FIXTURE(limits_fixture, "a key lives as long as it is renewed") {
  put("a", 10s);
  for (int i = 0; i < 5; ++i) {
    world.pass(9s);
    REQUIRE(renew("a"));
  }
  world.pass(10s + late);
  CHECK_FALSE(has("a"));
  CHECK_FALSE(renew("a"));
}

TEST_CASE_FIXTURE(limits_fixture, "the next leader goes on counting") {
  put("a", 30s);
  world.pass(20s);
  world.tell(keeper, at::lead::value, false);
  auto next = spawn_keeper();
  world.pass(5s);
  world.tell(next, at::lead::value, true);
  world.pass(5s - late);
  CHECK(has("a"));
  world.pass(2 * late);
  CHECK_FALSE(has("a"));
}

TEST_CASE_FIXTURE(limits_fixture, "a key that was over before there was a "
                                  "leader ends at once") {
  put("a", 10s);
  world.tell(keeper, at::lead::value, false);
  world.pass(1min);
  CHECK(has("a"));
  world.tell(keeper, at::lead::value, true);
  world.pass(late);
  CHECK_FALSE(has("a"));
}

TEST_CASE_FIXTURE(limits_fixture, "a jump of the clock ends nothing") {
  put("a", 30s);
  world.pass(1s);
  wall_ahead += 24h;
  put("b", 30s);
  world.pass(28s);
  CHECK(has("a"));
  CHECK(has("b"));
  world.pass(3s);
  CHECK_FALSE(has("a"));
  CHECK_FALSE(has("b"));
}

TEST_CASE_FIXTURE(limits_fixture, "a jump of the clock ends nothing when a "
                                  "server joins or another one leads") {
  auto next = spawn_keeper();
  put("a", 10min);
  wall_ahead += 24h;
  world.tell(keeper, at::lead::value, true);
  world.pass(1min);
  world.tell(keeper, at::lead::value, false);
  world.tell(next, at::lead::value, true);
  world.pass(9min - 1s);
  CHECK(has("a"));
  world.pass(2s);
  CHECK_FALSE(has("a"));
}

TEST_CASE_FIXTURE(limits_fixture, "a crowd of keys ends in steps") {
  for (std::size_t i = 0; i < 2 * ends_at_once + 1; ++i)
    put("k" + std::to_string(i), 10s + span(i));
  raft.commands.clear();
  world.pass(10s + late);
  CHECK(raft.commands.size() == 3);
  CHECK_FALSE(has("k0"));
  CHECK_FALSE(has("k2000"));
}

TEST_CASE_FIXTURE(limits_fixture, "what the log refuses is tried again") {
  put("a", 10s);
  raft.refusal = fail(errc::unavailable, "the disk is full");
  world.pass(11s);
  CHECK(has("a"));
  raft.refusal.reset();
  world.pass(end_retry + late);
  CHECK_FALSE(has("a"));
}

TEST_CASE_FIXTURE(limits_fixture, "a session may end exactly") {
  auto exact = create_session(one, "10s");
  exact.ttl = 10s;
  CHECK(propose(exact).failure.code == errc::ok);
  world.pass(9s);
  CHECK(renew_session());
  world.pass(10s - late);
  CHECK(lives());
  world.pass(2 * late);
  CHECK_FALSE(lives());
  CHECK_FALSE(renew_session());
}

TEST_CASE_FIXTURE(limits_fixture, "without such keys there is no timer, and "
                                  "nothing is proposed") {
  raft.set_key("a", "v");
  raft.commands.clear();
  world.pass(1h);
  CHECK(raft.commands.empty());
}

} // namespace time_limits_test
} // namespace praetor::actors
