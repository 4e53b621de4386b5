#include "http/auth/key_cache.hpp"

#include <doctest/doctest.h>

namespace key_cache_test {

using namespace praetor;
using namespace praetor::http;

const api_answer key_set{200, R"({"keys":[]})"};
const instant start{};

api_call call_with(cache_mode mode, std::string url = "http://keys.test") {
  return {.url = std::move(url), .cache = mode};
}

TEST_CASE("cached keys are fresh for a while, and for their CA only") {
  key_cache cache;
  auto call = call_with(cache_mode::prefer);
  CHECK_FALSE(cache.find(call, start));
  CHECK_FALSE(cache.on_response(call, key_set, start).is_cached);
  CHECK(cache.find(call, start + key_fresh_time / 2).has_value());
  CHECK_FALSE(cache.find(call_with(cache_mode::replace), start));
  auto with_ca = call;
  with_ca.authority = "another CA";
  CHECK_FALSE(cache.find(with_ca, start));
  CHECK_FALSE(cache.find(call, start + key_fresh_time));
}

TEST_CASE("refetches of keys are rate-limited") {
  key_cache cache;
  auto call = call_with(cache_mode::refetch);
  cache.on_response(call, key_set, start);
  CHECK_FALSE(cache.find(call, start));
  cache.on_response(call, key_set, start);
  CHECK(cache.find(call, start + key_refetch_interval / 2).has_value());
  CHECK_FALSE(cache.find(call, start + key_refetch_interval));
}

TEST_CASE("cached keys outlast a failing server for a limited time") {
  key_cache cache;
  auto call = call_with(cache_mode::prefer);
  cache.on_response(call, key_set, start);
  auto later = start + key_stale_time_max / 2;
  CHECK(cache.on_response(call, {503}, later).body == key_set.body);
  CHECK(cache.on_response(call, {200, "<html>"}, later).body == key_set.body);
  auto too_late = start + key_stale_time_max;
  CHECK(cache.on_response(call, {503}, too_late).status == 503);
}

TEST_CASE("a full key cache evicts its oldest document") {
  key_cache cache;
  for (std::size_t i = 0; i <= key_documents_max; ++i)
    cache.on_response(call_with(cache_mode::prefer, std::to_string(i)), key_set,
                      start + span(i));
  auto now = start + key_fresh_time / 2;
  CHECK_FALSE(cache.find(call_with(cache_mode::prefer, "0"), now));
  CHECK(cache.find(call_with(cache_mode::prefer, "1"), now).has_value());
}

} // namespace key_cache_test
