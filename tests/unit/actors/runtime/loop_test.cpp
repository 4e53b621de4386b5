#include "actors/runtime/turn.hpp"

#include "actors/raft/kv_shard.hpp"
#include "actors/runtime/disposer.hpp"
#include "tests/unit/actors/carrier_world.hpp"

#include <doctest/doctest.h>

namespace praetor::actors {
namespace loop_test {

TEST_CASE("a loop tells what its main actors have before them and have done") {
  tests::carrier_config config;
  caf::actor_system system{config};
  system.await_actors_before_shutdown(false);
  io::loop on{system};
  on.start();
  using found = std::map<std::string, io::actor_load>;
  std::promise<found> before;
  std::vector<kv_shard_actor> shards;
  on.post([&] {
    // Nothing else runs until this function has ended.
    for (int i = 0; i < 2; ++i) {
      shards.push_back(io::spawn_main(system, &on, kv_shard));
      caf::anon_send(shards[i], at::adopt::value, storage::kv_table{});
      caf::anon_send(shards[i], at::adopt::value, storage::kv_table{});
    }
    io::spawn_on(system, &on, kv_shard);
    before.set_value(on.loads());
  });
  auto first = tests::wait_for(before.get_future());
  REQUIRE(first.size() == 1);
  CHECK(first["kv_shard"].waiting == 4);
  CHECK(first["kv_shard"].busy == span{});
  // A slow machine needs several turns for the messages.
  auto settled = [&] {
    for (;;) {
      std::promise<found> now;
      on.post([&] { now.set_value(on.loads()); });
      auto seen = tests::wait_for(now.get_future());
      if (seen["kv_shard"].waiting == 0)
        return seen;
    }
  };
  auto idle = settled();
  CHECK(idle["kv_shard"].busy > span{});
  // Whom somebody looked at still wakes up.
  std::promise<void> answered;
  on.post([&] {
    caf::anon_send(shards[0], at::adopt::value, storage::kv_table{});
    on.post([&] { answered.set_value(); });
  });
  tests::wait_for(answered.get_future());
  auto then = settled();
  CHECK(then["kv_shard"].busy > idle["kv_shard"].busy);
  on.stop();
  shards.clear();
}

TEST_CASE("a main actor that has ended has nothing before it") {
  tests::carrier_config config;
  caf::actor_system system{config};
  system.await_actors_before_shutdown(false);
  io::loop on{system};
  on.start();
  std::promise<io::actor_load> seen;
  kv_shard_actor shard;
  on.post([&] {
    shard = io::spawn_main(system, &on, kv_shard);
    caf::anon_send_exit(shard, caf::exit_reason::user_shutdown);
    // In the turn after that in which it ends.
    on.post([&] { on.post([&] { seen.set_value(on.loads()["kv_shard"]); }); });
  });
  CHECK(tests::wait_for(seen.get_future()).waiting == 0);
  on.stop();
  shard = nullptr;
}

TEST_CASE("a loop tells how long its longest turn was, and not how long it "
          "waited") {
  tests::carrier_config config;
  caf::actor_system system{config};
  io::loop on{system};
  on.start();
  constexpr span work = std::chrono::milliseconds(5);
  span took{};
  // A turn is known when the loop goes on to the next one.
  for (int turn = 0; turn < 3; ++turn) {
    std::promise<void> done;
    on.post([&] {
      auto began = io::steady_now();
      while (turn == 1 && (took = io::steady_now() - began) < work) {
      }
      done.set_value();
    });
    tests::wait_for(done.get_future());
  }
  on.stop();
  CHECK(on.longest_turn() >= work);
  CHECK(took >= work);
}

TEST_CASE("turns whose work waits for a busy actor starve no other client") {
  constexpr int flood_size = 5000;
  tests::carrier_config config;
  caf::actor_system system{config};
  system.await_actors_before_shutdown(false);
  io::loop on{system};
  auto shard = io::spawn_on(system, &on, kv_shard);
  std::shared_ptr<int> unfinished_work;
  int flood_turns = 0;
  std::promise<int> turns_before_newcomer;
  auto flood = [&] {
    ++flood_turns;
    unfinished_work = std::make_shared<int>();
    io::client_turns::current->note_release(unfinished_work);
    on.post([&] { unfinished_work = nullptr; });
  };
  auto newcomer = [&] { turns_before_newcomer.set_value(flood_turns); };
  // It advances the virtual time, at which the newcomer enters the queue.
  auto long_turn = [&] {
    const auto end = io::steady_now() + (4 * io::turn_part);
    while (io::steady_now() < end) {
    }
    caf::anon_send(shard, at::adopt::value, storage::kv_table{});
    on.post([&] { io::queue_turn(client_id{3}, newcomer); });
  };
  on.post([&] {
    for (int i = 0; i < flood_size; ++i)
      io::queue_turn(client_id{1}, flood);
    io::queue_turn(client_id{2}, long_turn);
  });
  on.start();
  CHECK(tests::wait_for(turns_before_newcomer.get_future()) < flood_size);
  on.stop();
}

TEST_CASE("a disposer destroys values on its loop until it is closed") {
  tests::carrier_config config;
  caf::actor_system system{config};
  io::loop on{system};
  on.start();
  auto disposer = std::make_shared<io::disposer>(&on);
  auto is_destroyed_on_loop = [&] {
    auto on_loop = std::make_shared<std::promise<bool>>();
    auto future = on_loop->get_future();
    disposer->share(std::shared_ptr<void>(nullptr, [on_loop, &on](void*) {
      on_loop->set_value(on.on_thread());
    }));
    return tests::wait_for(std::move(future));
  };
  CHECK(is_destroyed_on_loop());
  disposer->close();
  CHECK(!is_destroyed_on_loop());
}

TEST_CASE("a turn runs some of what other threads want, in their order") {
  constexpr int wanted = 10 * io::posts_per_turn_max;
  tests::carrier_config config;
  caf::actor_system system{config};
  io::loop on{system};
  std::map<std::uint64_t, int> per_turn;
  std::vector<int> order;
  std::promise<void> done;
  for (int i = 0; i < wanted; ++i)
    on.post([&, i] {
      ++per_turn[io::turns_of(on).number];
      order.push_back(i);
      if (i + 1 == wanted)
        done.set_value();
    });
  on.start();
  tests::wait_for(done.get_future());
  on.stop();
  CHECK(std::is_sorted(order.begin(), order.end()));
  for (auto& [turn, count] : per_turn)
    CHECK(count <= io::posts_per_turn_max);
}

struct busy_state {
  busy_state() = default;
  static inline const char* name = "busy";
  int handled = 0;
};
using busy_ptr =
    caf::stateful_actor<busy_state, io::pinned<caf::event_based_actor>>*;

// Sends itself messages that take their time, and lets others in at the first.
caf::behavior busy(busy_ptr self, io::loop* on, std::promise<int>* others) {
  return {[=](int left) {
    if (++self->state.handled == 1)
      on->post([=] { others->set_value(self->state.handled); });
    constexpr span work = io::turn_part / 4;
    for (auto began = io::steady_now(); io::steady_now() - began < work;) {
    }
    if (left > 0)
      self->send(self, left - 1);
  }};
}

TEST_CASE("a loop that is stopped amid a turn does what it was given before") {
  tests::carrier_config config;
  caf::actor_system system{config};
  system.await_actors_before_shutdown(false);
  // Nothing shows when `stop` has begun, so the race is run many times.
  int missed = 0;
  for (int round = 0; round < 100; ++round) {
    io::loop on{system};
    on.start();
    std::promise<void> begun;
    std::atomic<bool> is_given = false;
    bool is_done = false;
    on.post([&] {
      begun.set_value();
      while (!is_given)
        std::this_thread::yield();
      for (int count = 0; count < round; ++count)
        std::this_thread::yield();
    });
    tests::wait_for(begun.get_future());
    on.post([&] { is_done = true; });
    is_given = true;
    on.stop();
    missed += is_done ? 0 : 1;
  }
  CHECK(missed == 0);
}

TEST_CASE("others have their turn before an actor has nothing left to do") {
  constexpr int messages = 2000;
  tests::carrier_config config;
  caf::actor_system system{config};
  system.await_actors_before_shutdown(false);
  io::loop on{system};
  on.start();
  std::promise<int> others;
  auto one = io::spawn_on(system, &on, busy, &on, &others);
  caf::anon_send(one, messages);
  CHECK(tests::wait_for(others.get_future()) < messages);
  on.stop();
}

} // namespace loop_test
} // namespace praetor::actors
