#include "storage/state/clients/largest.hpp"
#include "storage/state/clients/limits.hpp"
#include "storage/state/codec.hpp"

#include <doctest/doctest.h>

namespace praetor::storage::clients_test {
namespace {

using model::client_limit_set;

model::outcome commit(state& on, const model::command& command) {
  auto decoded = model::decode_command(encode(command));
  REQUIRE(decoded);
  model::change_set changes;
  return apply(on, on.applied + 1, *decoded, changes, {.at = 5, .by = {}});
}

state through_snapshot(const state& saved) {
  state_encoder encoder(saved);
  state_decoder decoder;
  for (auto chunk = encoder.next(); !chunk.empty(); chunk = encoder.next())
    REQUIRE(decoder.feed(chunk));
  auto restored = std::move(decoder).finish();
  REQUIRE(restored);
  return *restored;
}

TEST_CASE("a rate limit and its history survive a snapshot, and it expires") {
  state current;
  commit(current, client_limit_set{"host/a", 5, span(10), 100});
  commit(current, client_limit_set{"host/a", 7, span(10), 105});
  current = through_snapshot(current);
  commit(current, model::end_overdue{114});
  REQUIRE(current.client_limits);
  CHECK(current.client_limits->find("host/a")->rate == 7);
  commit(current, model::end_overdue{115});
  current = through_snapshot(current);
  CHECK_FALSE(current.client_limits);
  std::vector<std::string> changed;
  current.journal.each_after(0, {}, [&](const model::change& change) {
    changed.push_back(name_of(change));
    return true;
  });
  CHECK(changed == std::vector<std::string>(3, "host/a"));
}

TEST_CASE("a full table of rate limits accepts only updates and removals") {
  state current;
  auto set = [&](std::size_t host) {
    return commit(current,
                  client_limit_set{"host/" + std::to_string(host), 1, span(1)})
        .failure.code;
  };
  for (std::size_t host = 0; host < model::client_limits_max; ++host)
    REQUIRE(set(host) == errc::ok);
  current = through_snapshot(current);
  CHECK(set(999) == errc::too_large);
  CHECK(set(0) == errc::ok);
  CHECK(commit(current, client_limit_set{"host/0"}).accepted);
  CHECK_FALSE(commit(current, client_limit_set{"host/0"}).accepted);
  CHECK(set(999) == errc::ok);
}

TEST_CASE("the largest prefixes have one or two segments and no repetitions") {
  state current;
  std::size_t bytes = 100'000;
  for (const auto* key : {"a/b/c/d", "x/y/1", "x/z", "top"}) {
    model::kv_operation put;
    put.key = key;
    put.value.assign(bytes /= 4, 'v');
    commit(current, put);
  }
  std::string listed;
  for (const auto& group : find_largest(current, {.limit = 10}).prefixes)
    listed += group.name + "=" + std::to_string(group.count) + " ";
  CHECK(listed == "a/b/=1 x/=2 x/y/=1 =1 ");
}

} // namespace
} // namespace praetor::storage::clients_test
