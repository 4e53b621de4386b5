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
  unsent_answers all;
  std::vector<http::rendered_ptr> waiting;
  while (all.bytes() + size <= unsent_answers_bytes_max) {
    waiting.push_back(all.count(answer_of(size)));
    REQUIRE(waiting.back()->status == 200);
  }
  auto refused = all.count(answer_of(size));
  CHECK(refused->status == 503);
  CHECK(refused->body->find("256 MiB") != std::string::npos);
  CHECK(all.count(answer_of(10))->status == 200);
  CHECK(all.count(answer_of(size / 2), client_id{1})->status == 200);
  waiting.pop_back();
  CHECK(all.count(answer_of(size))->status == 200);
  waiting.clear();
  CHECK(all.bytes() == 0);
}

} // namespace unsent_answers_test
} // namespace praetor::actors
