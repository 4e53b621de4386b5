#include "protocol/base/fair/fair_rate.hpp"
#include "protocol/base/fair/usage_table.hpp"

#include <doctest/doctest.h>

namespace praetor::client_shares_test {
namespace {

using namespace std::chrono_literals;

constexpr instant start{1h};
constexpr client_id heavy{1};
constexpr client_id second{2};
constexpr client_id light{3};

TEST_CASE("a single client gets exactly the burst and the rate") {
  fair_rate rate(10, 100);
  auto drain = [&](instant now) {
    int admitted = 0;
    while (rate.take(heavy, now))
      ++admitted;
    return admitted;
  };
  CHECK(drain(start) == 100);
  CHECK(drain(start + 2s) == 20);
  CHECK_FALSE(fair_rate(0, 0).take(light, start));
}

TEST_CASE("two floods share equally what a light client leaves of a rate") {
  fair_rate rate(100, 100);
  std::array<int, 4> admitted{};
  for (int ms = 0; ms < 60'000; ++ms)
    for (auto [client, period] :
         {std::pair(heavy, 1), {second, 5}, {light, 100}})
      if (ms % period == 0 && rate.take(client, start + ms * 1ms))
        ++admitted.at(static_cast<std::size_t>(client));
  CHECK(admitted[3] == 600);
  CHECK(admitted[1] == doctest::Approx(2750).epsilon(0.05));
  CHECK(admitted[2] == doctest::Approx(2750).epsilon(0.05));
}

TEST_CASE("any number of clients overdraw a rate by a quarter of its burst") {
  fair_rate rate(100, 100);
  int admitted = 0;
  for (std::uint64_t client = 0; client < 10'000; ++client)
    admitted += rate.take(client_id{client}, start) ? 1 : 0;
  CHECK(admitted == 125);
}

TEST_CASE("shedding spares a light client, but at most half of all requests") {
  fair_shedding shedding;
  int spared = 0;
  for (int round = 0; round < 100; ++round) {
    for (int i = 0; i < 50; ++i)
      spared += shedding.spares(heavy) ? 1 : 0;
    CHECK(shedding.spares(light));
  }
  CHECK(spared == 0);
  for (std::uint64_t client = 10; client < 10'010; ++client)
    spared += shedding.spares(client_id{client}) ? 1 : 0;
  CHECK(spared <= 5000 + 256);
}

TEST_CASE("a heavy client keeps its exact count among 100,000 others") {
  usage_table table(64);
  for (std::uint64_t client = 10; client < 100'010; ++client) {
    table.add({client_id{client}, {}, {.requests = 1}}, start);
    if (client % 10 == 0 && client >= 50'010)
      table.add({heavy, {.node = "heavy"}, {.requests = 1}}, start);
  }
  CHECK(table.rows(start).size() == 64);
  auto merged = merge_usage(table.rows(start));
  REQUIRE(merged.size() == 2);
  CHECK(merged[0].counts.requests == 63);
  CHECK(merged[1].counts.requests == 5000);
}

TEST_CASE("usage covers five minutes, and reported memory two") {
  usage_table table(8);
  for (int minute = 0; minute < 7; ++minute)
    table.add({heavy, {}, {.bytes = 1}, 9}, start + minute * 1min);
  CHECK(table.rows(start + 6min)[0].counts.bytes == 5);
  CHECK(table.rows(start + 7min)[0].memory_bytes == 9);
  CHECK(table.rows(start + 10min)[0].counts.bytes == 1);
  CHECK(merge_usage(table.rows(start + 11min)).empty());
  table.add(heavy, {.bytes = 2}, start + 1h);
  CHECK(table.rows(start + 1h)[0].counts.bytes == 2);
  table.reset_counts();
  CHECK(table.rows(start + 1h)[0].counts == usage_counts{});
}

} // namespace
} // namespace praetor::client_shares_test
