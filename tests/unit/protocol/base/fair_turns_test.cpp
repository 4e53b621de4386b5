#include "protocol/base/fair/fair_turns.hpp"

#include "protocol/base/fair/client_window.hpp"

#include <doctest/doctest.h>

#include <string>

namespace praetor::fair_turns_test {

struct turns_fixture {
  fair_turns<char> turns;
  std::string order;

  void push(std::string_view tasks) {
    for (const char task : tasks)
      turns.push(static_cast<client_id>(task), task);
  }
  void run(int count) {
    while (count-- > 0)
      turns.run_next([this](char task) {
        order += task;
        return std::chrono::milliseconds(task == 'H' ? 4 : 1);
      });
  }
};

TEST_CASE_FIXTURE(turns_fixture, "clients get equal time, not equal counts") {
  push("HHHllllllll");
  run(11);
  CHECK(order == "HllllHllllH");
  CHECK(turns.empty());
}

TEST_CASE_FIXTURE(turns_fixture, "a new client overtakes a flood") {
  push(std::string(100, 'H'));
  run(2);
  push("l");
  run(2);
  CHECK(order == "HHlH");
}

TEST_CASE_FIXTURE(turns_fixture, "new clients do not starve a waiting one") {
  push("HHa");
  run(1);
  for (char client = 'b'; client <= 'z'; ++client) {
    run(1);
    push({&client, 1});
  }
  CHECK(order.rfind('H') > 0);
}

TEST_CASE("large requests wait only for those of their own client") {
  client_window window(10);
  std::string resumed;
  auto enter = [&](char name, std::size_t bytes) {
    return window.enter(client_id{1}, bytes, [&, name] { resumed += name; });
  };
  auto oversized = enter('a', 50);
  auto canceled = enter('b', 5);
  auto third = enter('c', 6);
  auto fourth = enter('d', 6);
  CHECK(!oversized.must_wait);
  CHECK(third.must_wait);
  CHECK(!window.enter(client_id{2}, 10, {}).must_wait);
  canceled = {};
  oversized = {};
  CHECK(resumed == "c");
  third = {};
  CHECK(resumed == "cd");
}

} // namespace praetor::fair_turns_test
