// A change history with files must read like one that stays in memory.

#include "storage/disk/recovery.hpp"
#include "storage/disk/simulated_disk.hpp"
#include "storage/disk/snapshot_state.hpp"
#include "storage/state/history/changes.hpp"
#include "tests/support/change_query.hpp"
#include "tests/support/seed.hpp"
#include "tests/support/state_world.hpp"

#include <doctest/doctest.h>

namespace history_store_test {

using namespace praetor;
using namespace praetor::storage;
using model::query_kind;

constexpr journal_bounds small_bounds{
    .bytes = 400'000, .versions = 3, .has_disk = true, .block_weight = 4000};

std::string stream_of(state_encoder encoder) {
  std::string bytes;
  for (auto chunk = encoder.next(); !chunk.empty(); chunk = encoder.next())
    bytes += chunk;
  REQUIRE(encoder.check());
  return bytes;
}

struct server {
  simulated_disk disk;
  std::vector<std::string> damage;
  std::optional<history_store> store;
  journal_bounds bounds;
  state current;
  state in_memory; // gets the same commands

  explicit server(const journal_bounds& chosen = small_bounds)
      : bounds(chosen) {
    in_memory.journal.set_bounds(bounds);
    restart();
  }

  void restart() {
    disk.crash();
    store.emplace(disk, "history",
                  [this](const error& found) { damage.push_back(found.text); });
    auto recovered = recover_state(disk, "snapshots", {}, &*store);
    REQUIRE(recovered);
    current = std::move(recovered->state);
    current.journal.set_bounds(bounds);
    current.journal.check_invariants();
  }
  void run(const model::command& command) {
    auto index = current.applied + 1;
    auto author = std::make_shared<const model::author>(
        model::author{"token", "node", std::to_string(index % 3)});
    for (auto* target : {&current, &in_memory}) {
      model::change_set changes;
      apply(*target, index, command, changes,
            {static_cast<wall_ns>(index), author});
    }
    (void)store->store_blocks(current.journal);
  }
  void overwrite(int count, std::size_t value_bytes = 900, int keys = 20) {
    for (int i = 0; i < count; ++i)
      run(model::kv_operation{.key = "key" + std::to_string(i % keys),
                              .value = std::to_string(current.applied + 1) +
                                       std::string(value_bytes, '\xf0')});
  }
  // Returns the size of the snapshot.
  result<std::uint64_t> snapshot() {
    log_index index{current.applied};
    auto references = store->prepare_snapshot(index, current.journal);
    if (!references)
      return references.failure();
    auto writer = snapshot_writer::create(disk, "snapshots", {index, {1}, ""});
    if (!writer)
      return writer.failure();
    state_encoder encoder(current, *references);
    for (auto chunk = encoder.next(); !chunk.empty(); chunk = encoder.next())
      (void)writer->append(chunk); // `commit` reports a failure
    auto size = writer->commit();
    if (auto names = list_snapshots(disk, "snapshots"))
      (void)store->remove_unused(*names);
    return size;
  }
  bool equals(const state& expected) const {
    return stream_of(state_encoder(current)) ==
           stream_of(state_encoder(expected));
  }
  std::size_t file_bytes() const {
    std::size_t bytes = 0;
    for (const auto& path : disk.paths())
      if (path.starts_with("history/"))
        bytes += disk.contents(path).size();
    return bytes;
  }
  // Corrupts a block in the middle, and returns its last index.
  modify_index corrupt_block() {
    const auto& log = current.journal.recent();
    const auto& block = log.block(log.block_count() / 2);
    auto reference = block.stored()->reference();
    byte_reader in(reference);
    auto path = "history/" + std::to_string(in.varint()) + ".history";
    disk.flip_bit({path, in.varint()});
    return block.header().last_index;
  }
  model::change_answer read(const model::read_query& query) const {
    return *std::get<model::change_answer_ptr>(
        evaluate(current, query).records);
  }
};

TEST_SUITE("history store") {
  TEST_CASE_FIXTURE(server, "all kinds of changes survive restarts") {
    prng random(tests::seed() + 7310);
    for (int round = 0; round < 8; ++round) {
      for (int i = 0; i < 150; ++i) {
        run(test::random_command(random, current, current.applied + 1));
        overwrite(1, random.below(i % 10 == 0 ? 9000 : 600));
      }
      REQUIRE(snapshot());
      if (round % 3 != 0)
        restart();
      REQUIRE(equals(in_memory));
    }
    CHECK(current.journal.begins_after() > 0);
    CHECK(damage.empty());
  }

  TEST_CASE("the default size limit is reached within 64 MiB of memory") {
    server large({.has_disk = true});
    for (int round = 0; round < 12; ++round) {
      large.overwrite(60, 300'000);
      REQUIRE(large.current.journal.memory() <= 64 << 20);
    }
    CHECK(large.current.journal.bytes() > 198 << 20);
  }

  TEST_CASE_FIXTURE(server, "snapshots and files do not keep growing") {
    for (int round = 0; round < 20; ++round) {
      overwrite(100);
      CHECK(*snapshot() < bounds.bytes / 6);
      CHECK(file_bytes() < bounds.bytes * 3);
    }
    CHECK(stream_of(state_encoder(current)).size() > bounds.bytes / 2);
    run(model::journal_note{{}, false});
    for (std::size_t i = 0; i < snapshots_kept; ++i) {
      run(model::journal_note{{}, false});
      REQUIRE(snapshot());
    }
    CHECK(file_bytes() == 0);
  }

  TEST_CASE_FIXTURE(server, "a snapshot writes only changed key versions") {
    overwrite(100);
    overwrite(400, 900, 1);
    REQUIRE(snapshot());
    overwrite(10, 900, 1);
    auto bytes_before = file_bytes();
    REQUIRE(snapshot());
    CHECK(file_bytes() < bytes_before + current.journal.older().bytes() / 10);
    restart();
    CHECK(equals(in_memory));
  }

  TEST_CASE_FIXTURE(server, "the older snapshot retains its files") {
    overwrite(400);
    REQUIRE(snapshot());
    auto earlier = in_memory;
    overwrite(400);
    REQUIRE(snapshot());
    REQUIRE(disk.remove("snapshots/" + to_text({{current.applied}, {1}})));
    REQUIRE(disk.sync_directory("snapshots"));
    REQUIRE(disk.sync_directory("history"));
    restart();
    CHECK(equals(earlier));
  }

  TEST_CASE("a crash during a snapshot leaves it or the previous one") {
    bool succeeded = false;
    for (std::size_t call = 0; !succeeded; ++call) {
      server failing;
      failing.overwrite(260);
      REQUIRE(failing.snapshot());
      auto earlier = failing.in_memory;
      failing.disk.set_room(0);
      failing.overwrite(6);
      failing.disk.set_room(std::nullopt);
      failing.disk.fail_call(call, true);
      succeeded = static_cast<bool>(failing.snapshot());
      failing.restart();
      CHECK((failing.equals(failing.in_memory) ||
             (!succeeded && failing.equals(earlier))));
    }
  }

  TEST_CASE_FIXTURE(server, "changes stay in memory while writes fail") {
    overwrite(100);
    SUBCASE("on a full disk") {
      disk.set_room(5000);
    }
    SUBCASE("in syncs") {
      disk.fail_syncs(true);
    }
    overwrite(150);
    CHECK_FALSE(snapshot());
    CHECK(equals(in_memory));
    disk.set_room(std::nullopt);
    disk.fail_syncs(false);
    REQUIRE(snapshot());
    restart();
    CHECK(equals(in_memory));
  }

  TEST_CASE_FIXTURE(server, "a corrupt block shortens the history") {
    overwrite(400);
    REQUIRE(snapshot());
    auto since = current.journal.begins_after();
    auto lost = corrupt_block();
    SUBCASE("when changes are read") {
      CHECK(read(model::change_query({.since = since})).is_cut);
    }
    SUBCASE("when keys are read at an index") {
      CHECK(read({.kind = query_kind::keys_at, .recurse = true, .at = since})
                .is_cut);
    }
    SUBCASE("when a delta is read") {
      CHECK_FALSE(
          evaluate(current, {.kind = query_kind::kv_list, .delta_after = since})
              .delta);
    }
    SUBCASE("when it is encoded for another server") {
      CHECK_FALSE(write_state(disk, "sent", {{400}, {1}, ""}, current));
    }
    SUBCASE("when it becomes the oldest") {
      while (current.journal.begins_after() < lost)
        overwrite(1);
    }
    SUBCASE("when the server starts") {
      restart();
    }
    CHECK(damage.size() == 1);
    auto rest = read({.kind = query_kind::changes});
    CHECK(rest.begins_after == lost);
    CHECK(rest.changes.size() == current.applied - lost);
    auto versions = read({.kind = query_kind::key_history, .name = "key1"});
    CHECK(versions.changes.front().index > lost);
    overwrite(400);
    REQUIRE(snapshot());
    restart();
    CHECK(equals(in_memory));
  }

  TEST_CASE_FIXTURE(server, "the state is complete without history files") {
    overwrite(400);
    REQUIRE(snapshot());
    for (const auto& path : disk.paths())
      if (path.starts_with("history/"))
        REQUIRE(disk.remove(path));
    REQUIRE(disk.sync_directory("history"));
    restart();
    CHECK(damage.at(0).ends_with("the file is missing"));
    CHECK(current.journal.size() == 400 - current.journal.begins_after());
    current.journal = in_memory.journal;
    CHECK(equals(in_memory));
  }

  TEST_CASE_FIXTURE(server, "a change in a stored block supersedes an output") {
    model::catalog_register update{.node = {.name = "n", .address = "10.0.0.1"},
                                   .checks = {{.node = "n", .id = "c"}}};
    overwrite(30);
    run(update);
    update.checks[0].output = "new";
    run(update);
    update.checks[0].notes = "new";
    run(update);
    overwrite(60);
    REQUIRE(snapshot());
    restart();
    CHECK(current.journal.outputs().memory() > 0);
    CHECK(equals(in_memory));
  }

  TEST_CASE_FIXTURE(server, "only the server's own snapshots refer to files") {
    overwrite(100);
    REQUIRE(snapshot());
    auto reader = snapshot_reader::open(disk, "snapshots", {{100}, {1}});
    REQUIRE(reader);
    CHECK(decode_snapshot(*reader, state_decoder(), &*store).failure().code ==
          errc::unsupported);
  }
}

} // namespace history_store_test
