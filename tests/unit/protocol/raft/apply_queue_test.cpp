#include "protocol/raft/apply_queue.hpp"

#include <doctest/doctest.h>

namespace apply_queue_test {

using namespace praetor;
using namespace std::chrono_literals;

std::vector<raft::entry> entries(std::size_t count, std::size_t bytes) {
  raft::entry entry;
  entry.data = std::make_shared<const std::string>(bytes, 'x');
  return {count, entry};
}

TEST_CASE("entries that arrive while a batch is applied share the next one") {
  raft::apply_queue queue;
  queue.push(entries(1, 10), instant{1s});
  CHECK(queue.take().size() == 1);
  queue.push(entries(2, 10), instant{2s});
  queue.push(entries(3, 10), instant{3s});
  CHECK(queue.take().empty());
  CHECK(queue.lag(instant{5s}) == 4s);
  queue.finish();
  CHECK(queue.lag(instant{5s}) == 3s);
  CHECK(queue.take().size() == 5);
  queue.finish();
  CHECK(queue.lag(instant{5s}) == 0s);
  CHECK(queue.bytes() == 0);
}

TEST_CASE("batches are bounded, and clearing leaves the one in progress") {
  raft::apply_queue queue;
  queue.push(entries(5, raft::apply_batch_bytes / 2), {});
  CHECK(queue.batch_count() == 3);
  CHECK(queue.take().size() == 2);
  queue.clear();
  CHECK(queue.bytes() > raft::apply_batch_bytes);
  queue.finish();
  CHECK(queue.bytes() == 0);
  CHECK(queue.take().empty());
}

} // namespace apply_queue_test
