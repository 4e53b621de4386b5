#include "actors/runtime/turn.hpp"

#include "tests/unit/actors/carrier_world.hpp"

#include <doctest/doctest.h>

#include <sys/socket.h>
#include <unistd.h>

namespace praetor::actors {
namespace fair_poll_test {

// Reads the one byte that its client has sent, and notes when.
struct reader final : io::fair_poll::guest {
  reader(io::loop& on, std::vector<std::uint64_t>& turns)
      : on(on), turns(turns) {
    REQUIRE(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, ends) == 0);
    REQUIRE(::write(ends[1], "x", 1) == 1);
  }
  ~reader() override {
    ::close(ends[0]);
    ::close(ends[1]);
  }
  void on_ready(std::uint32_t events) override {
    char byte = 0;
    CHECK(events == EPOLLIN);
    CHECK(::read(ends[0], &byte, 1) == 1);
    turns.push_back(io::turns_of(on).number);
    if (left && --*left == 0)
      done->set_value();
  }
  io::loop& on;
  std::vector<std::uint64_t>& turns;
  int ends[2]{};
  int* left = nullptr;
  std::promise<void>* done = nullptr;
};

struct poll_fixture {
  tests::carrier_config config;
  caf::actor_system system{config};
  io::loop on{system};
  std::vector<std::unique_ptr<reader>> crowd;
  std::vector<std::uint64_t> turns; // of the crowd, in its order
  int left = 0;
  std::promise<void> done;

  void gather(int count) {
    left = count;
    for (int i = 0; i < count; ++i) {
      crowd.push_back(std::make_unique<reader>(on, turns));
      crowd.back()->left = &left;
      crowd.back()->done = &done;
    }
  }
  // All speak before anybody is served.
  void serve(const std::function<void()>& others = [] {}) {
    on.post([&] {
      for (auto& one : crowd)
        io::turns_of(on).watchers->change(one->ends[0], one.get(), 0, EPOLLIN);
      others();
    });
    on.start();
    tests::wait_for(done.get_future());
    on.stop();
  }
};

constexpr int many = 20 * io::fair_poll::sockets_per_turn_max;

TEST_CASE_FIXTURE(poll_fixture, "a turn serves some of a crowd, and the next "
                                "ones the others") {
  gather(many);
  serve();
  REQUIRE(turns.size() == many);
  std::map<std::uint64_t, int> per_turn;
  for (auto turn : turns)
    ++per_turn[turn];
  for (auto& [turn, count] : per_turn)
    CHECK(count <= io::fair_poll::sockets_per_turn_max);
}

TEST_CASE_FIXTURE(poll_fixture, "whoever asks for something at once does not "
                                "wait for a crowd of watchers") {
  gather(many);
  std::vector<std::uint64_t> turn;
  reader one(on, turn);
  serve(
      [&] { io::turns_of(on).clients->change(one.ends[0], &one, 0, EPOLLIN); });
  REQUIRE(turn.size() == 1);
  CHECK(turn[0] <= turns[0] + 1);
  CHECK(turn[0] < turns.back());
}

struct busy_state {
  busy_state() = default;
  static inline const char* name = "busy";
};
using busy_ptr =
    caf::stateful_actor<busy_state, io::pinned<caf::event_based_actor>>*;

// Has a message for itself until it is told to stop.
caf::behavior busy(busy_ptr self, std::function<bool()> goes_on) {
  self->send(self, 1);
  return {[=](int) {
    if (goes_on())
      self->send(self, 1);
  }};
}

TEST_CASE_FIXTURE(poll_fixture, "watchers wait for actors that are behind, but "
                                "not for ever") {
  gather(1);
  std::optional<instant> since;
  instant served{};
  std::promise<void> rests;
  caf::actor worker;
  std::function<bool()> goes_on = [&] {
    auto& loop = io::turns_of(on);
    if (!since && (since = loop.behind_since))
      loop.watchers->change(crowd[0]->ends[0], crowd[0].get(), 0, EPOLLIN);
    if (turns.empty())
      return true;
    served = on.now();
    rests.set_value();
    return false;
  };
  system.await_actors_before_shutdown(false);
  on.post([&] { worker = io::spawn_on(system, &on, busy, goes_on); });
  on.start();
  tests::wait_for(rests.get_future());
  on.stop();
  CHECK(served >= *since + io::watchers_wait_max);
}

TEST_CASE_FIXTURE(poll_fixture, "who leaves while it waits is not served") {
  gather(2);
  left = 1;
  auto& leaves = *crowd.back();
  struct host final : io::fair_poll::guest {
    void on_ready(std::uint32_t) override { act(); }
    std::function<void()> act;
  } first;
  // The first one that is served sends the last one away.
  reader door(on, turns);
  first.act = [&] {
    io::turns_of(on).watchers->change(door.ends[0], &first, EPOLLIN, 0);
    io::turns_of(on).watchers->change(leaves.ends[0], &leaves, EPOLLIN, 0);
  };
  on.post([&] {
    io::turns_of(on).watchers->change(door.ends[0], &first, 0, EPOLLIN);
    for (auto& one : crowd)
      io::turns_of(on).watchers->change(one->ends[0], one.get(), 0, EPOLLIN);
  });
  on.start();
  tests::wait_for(done.get_future());
  std::promise<void> later;
  on.post([&] { on.post([&] { later.set_value(); }); });
  tests::wait_for(later.get_future());
  on.stop();
  CHECK(turns.size() == 1);
}

} // namespace fair_poll_test
} // namespace praetor::actors
