#include "storage/state/restore/generation.hpp"

#include "protocol/model/cluster_identity.hpp"
#include "storage/state/codec.hpp"

#include <doctest/doctest.h>

namespace state_generation_test {

using namespace praetor;
using namespace praetor::storage;

constexpr wall_ns one_second = std::nano::den;
constexpr wall_ns noon = 1'800'000'000 * one_second;

modify_index commit(state& on, const model::command& command) {
  model::change_set changes;
  const auto outcome = apply(on, on.applied + 1, command, changes, {noon});
  REQUIRE(outcome.failure.code == errc::ok);
  return outcome.index;
}

modify_index put(state& on) {
  return commit(on, model::kv_operation{model::kv_verb::set, "key",
                                        std::to_string(on.applied)});
}

state new_cluster(std::uint64_t id) {
  state made;
  commit(made, model::generation_begin{id, id + 1, {}, noon});
  return made;
}

void restore(state& on, state backup, wall_ns now, bool is_gate_open = true) {
  prepare_succession(backup, on, is_gate_open, now);
  state_encoder encoder(std::move(backup));
  std::string bytes;
  for (auto chunk = encoder.next(); !chunk.empty(); chunk = encoder.next())
    bytes += chunk;
  commit(on, model::restore_part{"id", 0, true, compress_state(bytes)});
}

TEST_CASE("the first ID of a cluster stays, and moves no index") {
  auto cluster = new_cluster(10);
  commit(cluster, model::generation_begin{20, 11, {}, noon});
  CHECK(cluster.identity->id == model::generation_id{10, 11});
  CHECK(put(cluster) == 3);
}

TEST_CASE("a recovery skips the lost indexes, and keeps the change history") {
  auto survivor = new_cluster(10);
  put(survivor);
  auto lost = survivor;
  for (int i = 0; i < 200; ++i)
    put(lost);
  const auto begins_after = survivor.journal.begins_after();
  auto expected = model::recovered(*lost.identity, 12);
  expected.recovered_at = 3;
  commit(survivor, model::generation_begin{20, 12, 11, noon});
  CHECK(*survivor.identity == expected);
  CHECK(put(survivor) > put(lost));
  CHECK(survivor.journal.begins_after() == begins_after);
}

TEST_CASE("a recovery of data without an ID descends from generation zero") {
  state survivor;
  commit(survivor, model::generation_begin{20, 12, 0, noon});
  CHECK(survivor.identity->id == model::generation_id{20, 12});
  CHECK(survivor.identity->recovered_from ==
        std::vector<model::generation_id>{{0, 0}});
}

TEST_CASE("indexes rise through repeated restores of one backup") {
  auto cluster = new_cluster(10);
  const auto backup = cluster;
  auto last = put(cluster);
  for (std::uint64_t disaster = 1; disaster <= 3; ++disaster) {
    cluster = new_cluster(10 + (10 * disaster));
    restore(cluster, backup,
            noon + (static_cast<wall_ns>(disaster) * one_second));
    CHECK(cluster.identity->id.cluster == 10 + (10 * disaster));
    CHECK(cluster.identity->descends_from(backup.identity->id));
    CHECK(put(cluster) > last);
    CHECK(put(cluster) < 1'000'000); // the jump follows the age of the data
    for (int i = 0; i < 200; ++i)
      last = put(cluster);
  }
}

TEST_CASE("indexes rise even if the clock is behind them") {
  const auto first = model::index_after_loss(5, noon);
  CHECK(model::index_after_loss(first, 0) > first + 1'000'000'000);
  CHECK(model::index_after_loss(5, noon + (one_second * 86400 * 366 * 40)) <
        100'000'000'000'000);
}

TEST_CASE("a restore of the cluster's own backup changes only its history") {
  auto cluster = new_cluster(10);
  const auto backup = cluster;
  restore(cluster, backup, noon);
  CHECK(*cluster.identity == *backup.identity);
  CHECK(cluster.restored == 2);
}

TEST_CASE("behind a closed gate, a restore stores no identity") {
  state upgraded;
  auto backup = new_cluster(10);
  prepare_succession(backup, upgraded, false, noon);
  CHECK_FALSE(backup.identity);
}

} // namespace state_generation_test
