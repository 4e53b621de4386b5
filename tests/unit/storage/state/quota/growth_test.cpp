#include "storage/state/quota/growth.hpp"

#include "protocol/model/mesh/mesh_change.hpp"
#include "storage/state/codec.hpp"
#include "storage/state/quota/owners.hpp"

#include <doctest/doctest.h>

namespace praetor::storage::growth_test {

using model::kv_operation;
using model::kv_verb;

constexpr const char* uuid = "11111111-2222-3333-4444-555555555555";

void run(state& current, const model::command& command) {
  model::change_set changes;
  auto outcome = apply(current, current.applied + 1, command, changes);
  REQUIRE(outcome.failure.text == "");
}

model::catalog_register web() {
  return {{.name = "n"},
          false,
          model::service{.id = "web", .name = "web", .tags = {"a", "b"}},
          {{.id = "c", .status = "passing", .service_id = "web"}}};
}

model::command mesh(const model::mesh_change& change) {
  return model::mesh_command{encode_change(change)};
}

TEST_CASE("the stored size follows writes, snapshots and deletions") {
  state current;
  const std::string text(1000, 'x');
  for (const auto& command : std::vector<model::command>{
           web(),
           model::session_create{{.id = uuid, .name = text, .node = "n"}},
           kv_operation{
               .key = "a", .ttl = std::chrono::seconds(5), .asked_at = 1},
           kv_operation{.verb = kv_verb::lock, .key = "b", .session = uuid},
           model::transaction{{kv_operation{.key = "b", .value = text}}},
           model::query_put{
               {.id = uuid, .name = "q", .wanted = {.service = text}}},
           mesh(model::config_put{{.name = "web", .meta = {{"a", "b"}}}})}) {
    auto before = state_memory(current);
    auto expected = growth_of(current, command).bytes;
    run(current, command);
    CHECK(expected > 0);
    CHECK(state_memory(current) - before ==
          doctest::Approx(static_cast<double>(expected)).epsilon(0.05));
  }
  state_encoder encoder(current);
  state_decoder decoder;
  REQUIRE(decoder.feed(encoder.next()));
  CHECK(state_memory(decoder.partial()) == state_memory(current));
  for (const auto& command : std::vector<model::command>{
           model::catalog_deregister{"n", "", ""}, model::query_remove{uuid},
           mesh(model::config_remove{.name = "web"}),
           kv_operation{.verb = kv_verb::remove_tree},
           model::reap_tombstones{100}}) {
    CHECK(growth_of(current, command).bytes == 0);
    CHECK(state_memory(current) > 0);
    run(current, command);
  }
  CHECK(state_memory(current) == 0);
  CHECK(largest_owners(current, 1).empty());
}

TEST_CASE("a health change needs no space once its output is truncated") {
  state current;
  run(current, web());
  model::command update = web();
  auto& check = std::get<model::catalog_register>(update).checks[0];
  check.status = "critical";
  check.output.assign(guaranteed_output_bytes, 'x');
  CHECK(growth_of(current, update).bytes == 0);
  check.output.assign(4096, 'x');
  CHECK(growth_of(current, update).kind == growth_kind::upkeep);
  CHECK(truncate_outputs(current, update));
  CHECK(growth_of(current, update).bytes == 0);
}

TEST_CASE("only large commands with many fields are slow to decode") {
  const kv_operation large{.key = "a", .value = std::string(100'000, 'x')};
  for (const wall_ns time : {0, 1}) {
    auto is_slow = [&](const model::command& command) {
      return model::is_slow_to_decode(
          time == 0 ? model::encode(command)
                    : model::encode(model::stamp{time}, command));
    };
    CHECK(is_slow(model::transaction{{large}}));
    CHECK_FALSE(is_slow(large));
    CHECK_FALSE(is_slow(web()));
  }
}

TEST_CASE("only small writes may use the reserves") {
  kv_operation release{.verb = kv_verb::unlock, .key = "a"};
  CHECK(growth_of(state(), release).kind == growth_kind::essential);
  release.value.assign(10'000, 'x');
  CHECK(growth_of(state(), release).kind == growth_kind::ordinary);
}

TEST_CASE("writes count against the quota until they are applied") {
  quota_ledger ledger;
  ledger.set_quota(800);
  ledger.charge({5}, 700);
  ledger.settle({4}, 100);
  CHECK_FALSE(ledger.admits({1}));
  CHECK_FALSE(ledger.rough_growth(1));
  ledger.settle({5}, 100);
  CHECK(ledger.admits({700}));
}

TEST_CASE("even the smallest owner stops at the hard limit") {
  quota_ledger ledger;
  ledger.set_quota(800);
  ledger.settle({1}, 800);
  CHECK(ledger.admits({100}));
  CHECK_FALSE(ledger.admits({101, growth_kind::upkeep}));
  CHECK(ledger.admits({200, growth_kind::essential}));
  CHECK_FALSE(ledger.admits({201, growth_kind::essential}));
}

TEST_CASE("data above a new quota gets the reserves once") {
  quota_ledger ledger;
  ledger.settle({1}, 5000);
  ledger.set_quota(800);
  CHECK(ledger.admits({0}));
  CHECK_FALSE(ledger.admits({1}));
  CHECK(ledger.admits({100, growth_kind::upkeep}));
  ledger.settle({2}, 5100);
  ledger.set_quota(800);
  CHECK_FALSE(ledger.admits({1, growth_kind::upkeep}));
}

} // namespace praetor::storage::growth_test
