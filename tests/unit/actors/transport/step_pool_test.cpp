#include "actors/transport/step_pool.hpp"

#include <doctest/doctest.h>

#include <string>

namespace praetor::actors::io::step_pool_test {
namespace {

TEST_CASE(
    "handshakes run on a worker: servers, started ones, then the newest") {
  std::mutex mutex;
  std::condition_variable changed;
  std::deque<std::function<void()>> posted;
  step_pool pool(1, [&](std::function<void()> work) {
    const std::scoped_lock lock(mutex);
    posted.push_back(std::move(work));
    changed.notify_one();
  });
  std::string order;
  std::size_t started = 0;
  std::size_t finished = 0;
  auto owner = std::this_thread::get_id();
  auto add = [&](step_rank rank, char name) {
    return pool.add(rank, {[&, name] {
                             ++started;
                             return name != 'x';
                           },
                           [&, name] {
                             order += std::this_thread::get_id() == owner
                                          ? '!'
                                          : name;
                           },
                           [&] { ++finished; }});
  };
  add(step_rank::fresh, 'e');
  add(step_rank::fresh, 'd');
  add(step_rank::fresh, 'x');
  add(step_rank::started, 'b');
  add(step_rank::started, 'c');
  add(step_rank::server, 'a');
  pool.cancel(add(step_rank::server, 'y'));
  pool.dispatch();
  CHECK(started == step_pool::steps_per_worker);
  while (finished < 5) {
    pool.dispatch();
    std::unique_lock lock(mutex);
    changed.wait(lock, [&] { return !posted.empty(); });
    posted.front()();
    posted.pop_front();
  }
  pool.stop();
  CHECK(order == "abcde");
}

} // namespace
} // namespace praetor::actors::io::step_pool_test
