#include "actors/transport/handshake_pool.hpp"

#include <doctest/doctest.h>

#include <string>

namespace praetor::actors::io::handshake_pool_test {
namespace {

TEST_CASE(
    "handshakes run on a worker: servers, started ones, then the newest") {
  std::mutex mutex;
  std::condition_variable changed;
  std::deque<std::function<void()>> posted;
  handshake_pool pool(1, [&](std::function<void()> work) {
    const std::scoped_lock lock(mutex);
    posted.push_back(std::move(work));
    changed.notify_one();
  });
  std::string order;
  std::size_t started = 0;
  std::size_t finished = 0;
  auto owner = std::this_thread::get_id();
  auto add = [&](handshake_rank rank, char name) {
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
  add(handshake_rank::fresh, 'e');
  add(handshake_rank::fresh, 'd');
  add(handshake_rank::fresh, 'x');
  add(handshake_rank::started, 'b');
  add(handshake_rank::started, 'c');
  add(handshake_rank::server, 'a');
  pool.cancel(add(handshake_rank::server, 'y'));
  pool.dispatch();
  CHECK(started == handshake_pool::steps_per_worker);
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
} // namespace praetor::actors::io::handshake_pool_test
