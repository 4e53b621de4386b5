#include "actors/serving/cache/unsent_answers.hpp"

#include "http/replies.hpp"

#include <doctest/doctest.h>

#include <vector>

namespace praetor::actors {
namespace unsent_answers_test {

http::rendered_ptr answer_of(std::size_t size) {
  return http::text_reply(std::string(size, 'x'));
}

TEST_CASE("large answers are refused while too many wait to be read") {
  constexpr std::size_t size = 32u << 20;
  memory_ledger ledger(client_memory_limits({.total_bytes = 1U << 30}));
  unsent_answers all(ledger);
  std::vector<http::rendered_ptr> waiting;
  while (ledger.total() + size <= pending_response_bytes_max) {
    waiting.push_back(all.count(answer_of(size)));
    REQUIRE(waiting.back()->status == 200);
  }
  auto refused = all.count(answer_of(size));
  CHECK(refused->status == 503);
  CHECK(refused->body->find("limits.client_memory_mb") != std::string::npos);
  CHECK(all.count(answer_of(10))->status == 200);
  CHECK(all.count(answer_of(size / 2), client_id{1})->status == 200);
  release_body_charge(waiting.back()->body);
  CHECK(all.count(answer_of(size))->status == 200);
  waiting.clear();
  CHECK(ledger.total() == 0);
}

} // namespace unsent_answers_test
} // namespace praetor::actors
