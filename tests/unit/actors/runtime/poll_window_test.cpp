#include "actors/runtime/poll_window.hpp"

#include <doctest/doctest.h>

namespace praetor::actors {
namespace poll_window_test {

using namespace std::chrono_literals;
using io::poll_window;
using enum poll_window::awaited;

struct poll_fixture {
  poll_window window;
  instant now{1h};

  // The next work comes after the gap. Returns how long the loop has polled.
  span work_and_wait(poll_window::awaited what, span gap) {
    window.on_work(now, what);
    span polled{};
    for (; polled < gap && window.is_open(); polled += 5us)
      window.on_yield(now + polled, now + polled + 5us);
    now += gap;
    return polled;
  }
  span polled_in(int rounds, poll_window::awaited what, span gap) {
    span sum{};
    for (int i = 0; i < rounds; ++i)
      sum += work_and_wait(what, gap);
    return sum;
  }
};

TEST_CASE_FIXTURE(poll_fixture, "a loop does not sleep while work comes soon") {
  CHECK(polled_in(100, anything, 30us) == 100 * 30us);
  CHECK(polled_in(100, answer, 200us) == 100 * 200us);
}

TEST_CASE_FIXTURE(poll_fixture, "a loop hardly polls beside a slow disk, and "
                                "does again when that is fast") {
  CHECK(polled_in(6400, answer, 2ms) < 6400 * 6us);
  polled_in(poll_window::skips_max + 1, answer, 200us);
  CHECK(polled_in(100, answer, 200us) == 100 * 200us);
}

TEST_CASE_FIXTURE(poll_fixture, "rare clients do not keep a loop from polling "
                                "for the answers of other threads") {
  span for_clients{};
  for (int i = 0; i < 1000; ++i) {
    CHECK(work_and_wait(answer, 200us) == 200us);
    for_clients += work_and_wait(anything, 1s);
  }
  CHECK(for_clients < 1000 * 2us);
}

TEST_CASE_FIXTURE(poll_fixture, "a loop stops polling for a while when others "
                                "need its core") {
  window.on_work(now, answer);
  window.on_yield(now, now + 3ms);
  CHECK_FALSE(window.is_open());
  now += 3ms;
  CHECK(polled_in(1500, answer, 200us) == span{});
  CHECK(polled_in(100, answer, 200us) == 100 * 200us);
}

} // namespace poll_window_test
} // namespace praetor::actors
