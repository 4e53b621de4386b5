#include "actors/runtime/caf/mailbox.hpp"

#include "actors/runtime/caf/ask.hpp"
#include "tests/support/actor_world.hpp"

#include <doctest/doctest.h>

#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <exception>

namespace praetor::actors {
namespace mailbox_test {

using numbers = std::vector<int>;

struct noting_state {
  noting_state() = default;
  bool puts_off = true;
};
using noting_ptr =
    caf::stateful_actor<noting_state, io::pinned<caf::event_based_actor>>*;

struct mailbox_fixture {
  numbers heard;
  tests::actor_world world;
  caf::actor one = spawn();

  caf::actor spawn() {
    auto made = world.spawn([this](noting_ptr self) { return handlers(self); });
    world.settle(); // its first turn is CAF's
    return made;
  }
  caf::behavior handlers(noting_ptr self) {
    return {
        [this](at::add, int x) { heard.push_back(x); },
        [this](at::remove, int x) { heard.push_back(-x); },
        [](at::read, int x) { return 2 * x; },
        [](at::update, saved& mine) { return ++mine.upto.value; },
        [](at::check) { return caf::make_error(caf::sec::invalid_argument); },
        [](at::fire) { return numbers().at(1); },
        [=](at::stop) { self->quit(); },
        [=](at::flush) { self->state.puts_off = false; },
        [=, this](at::lock, int x) -> caf::result<void> {
          if (self->state.puts_off)
            return caf::skip();
          heard.push_back(x);
          return caf::unit;
        },
        [=, this](at::call, const caf::actor& whom, const caf::message& what) {
          request_kept<int>(self, whom, what)
              .then([this](int x) { heard.push_back(x); },
                    [this](caf::error& why) { heard.push_back(-why.code()); });
        },
    };
  }
  // What an actor hears that asks `one`.
  template <class... Ts>
  int answer_to(Ts... what) {
    heard.clear();
    world.tell(spawn(), at::call::value, one, caf::make_message(what...));
    REQUIRE(heard.size() == 1);
    return heard[0];
  }
  static int failure(caf::sec why) { return -static_cast<int>(why); }
};

TEST_CASE_FIXTURE(mailbox_fixture, "messages reach the handlers of their "
                                   "atoms, in their order") {
  world.post(one, at::add::value, 1);
  world.post(one, at::remove::value, 2);
  world.tell(one, at::add::value, 3);
  CHECK(heard == numbers{1, -2, 3});
}

TEST_CASE_FIXTURE(mailbox_fixture, "every request is answered") {
  CHECK(answer_to(at::read::value, 21) == 42);
  CHECK(answer_to(at::check::value) == failure(caf::sec::invalid_argument));
  CHECK(answer_to(at::flush::value) == failure(caf::sec::unexpected_response));
  CHECK(answer_to(at::update::value, term{1}) ==
        failure(caf::sec::unexpected_message));
  world.tell(one, at::stop::value);
  CHECK_FALSE(world.is_alive(one));
  CHECK(answer_to(at::read::value, 21) ==
        failure(caf::sec::request_receiver_down));
}

// Runs the work in a child process. `noexcept` keeps doctest from catching.
template <class Work>
bool aborts(Work work) noexcept {
  auto child = ::fork();
  if (child == 0) {
    std::signal(SIGABRT, SIG_DFL);
    std::set_terminate([] { std::abort(); }); // without a message
    work();
    ::_exit(0);
  }
  int state = 0;
  return child > 0 && ::waitpid(child, &state, 0) == child &&
         WIFSIGNALED(state) && WTERMSIG(state) == SIGABRT;
}

TEST_CASE_FIXTURE(mailbox_fixture, "an exception ends the process") {
  CHECK(aborts([&] { world.tell(one, at::fire::value); }));
  // CAF itself dispatches urgent messages.
  CHECK(aborts([&] {
    caf::anon_send<caf::message_priority::high>(one, at::fire::value);
    world.settle();
  }));
  CHECK_FALSE(aborts([&] { world.tell(one, at::add::value, 1); }));
}

TEST_CASE_FIXTURE(mailbox_fixture, "a handler changes its own copy of a shared "
                                   "message") {
  auto shared = caf::make_message(at::update::value, saved{{7}, {1}});
  CHECK(world.ask<std::uint64_t>(one, shared)->value == 8u);
  CHECK(shared.get_as<saved>(1).upto == log_index{7});
}

TEST_CASE_FIXTURE(mailbox_fixture, "urgent messages, those that are put off "
                                   "and orders to end work as in CAF") {
  world.post(one, at::lock::value, 1);
  world.post(one, at::add::value, 2);
  caf::anon_send<caf::message_priority::high>(one, at::add::value, 3);
  world.settle();
  CHECK(heard == numbers{3, 2});
  world.tell(one, at::flush::value);
  CHECK(heard == numbers{3, 2, 1});
  world.kill(one);
  CHECK_FALSE(world.is_alive(one));
}

} // namespace mailbox_test
} // namespace praetor::actors
