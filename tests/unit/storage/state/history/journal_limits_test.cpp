// The journal's bounds in bytes, and how it reports what it has dropped.

#include "storage/state/codec.hpp"
#include "storage/state/history/changes.hpp"
#include "tests/support/change_query.hpp"

#include <doctest/doctest.h>

namespace journal_limits_test {

using namespace praetor;
using namespace praetor::model;
using storage::state;

constexpr wall_ns second = 1'000'000'000;

struct cluster {
  state on;
  wall_ns now = 1000 * second;

  cluster() { on.applied = 2; } // Raft's own entries come first

  void run(const command& what) {
    change_set changes;
    now += second;
    auto outcome = apply(on, on.applied + 1, what, changes, {now, nullptr});
    REQUIRE(outcome.failure.code == errc::ok);
  }
  void put(const std::string& key, std::size_t bytes = 1) {
    run(kv_operation{.key = key,
                     .value = std::to_string(now) + std::string(bytes, 'v')});
  }
  std::string encoded() const {
    storage::state_encoder encoder(on);
    std::string bytes;
    for (auto chunk = encoder.next(); !chunk.empty(); chunk = encoder.next())
      bytes += chunk;
    return bytes;
  }
  // As after a restart, or on a server that installs a snapshot.
  void reload() {
    storage::state_decoder decoder;
    REQUIRE(decoder.feed(encoded()));
    auto decoded = std::move(decoder).finish();
    REQUIRE(decoded);
    on = *std::move(decoded);
  }
  read_answer read(model::change_filter options, bool is_stream = false) const {
    return evaluate_journal(on, model::change_query(std::move(options)),
                            {.is_stream = is_stream});
  }
  change_answer changes(model::change_filter options) const {
    return *std::get<change_answer_ptr>(read(std::move(options)).records);
  }
  bool has_gap_since(wall_ns time) const {
    return changes({.since_time = time}).is_cut;
  }
  bool has_gap_since_0() const { return changes({.since = 0}).is_cut; }
};

TEST_SUITE("journal limits") {
  TEST_CASE_FIXTURE(cluster, "a new cluster has all changes since index 0") {
    put("a");
    for (int i = 0; i < 2; ++i, reload()) {
      CHECK(changes({.since = 0}).changes.size() == 1);
      CHECK_FALSE(has_gap_since(1));
    }
  }

  TEST_CASE_FIXTURE(cluster, "changes before the journal began are a gap") {
    change_set ignored;
    apply(on, 3, kv_operation{.key = "unstamped"}, ignored);
    reload();
    put("a");
    CHECK(has_gap_since_0());
    CHECK(has_gap_since(1));
    CHECK_FALSE(has_gap_since(now + 1));
  }

  TEST_CASE_FIXTURE(cluster, "a time is a gap once its changes are dropped") {
    on.journal.set_bounds({.bytes = 100'000});
    auto began = now;
    for (int i = 0; i < 50; ++i)
      put("a", 10'000);
    for (int i = 0; i < 2; ++i, reload()) {
      CHECK(has_gap_since_0());
      CHECK(has_gap_since(began));
      auto recent = changes({.since_time = now - second});
      CHECK(recent.changes.size() == 2);
    }
  }

  TEST_CASE_FIXTURE(cluster, "expiry leaves no gap within the maximum age") {
    on.journal.set_bounds({.bytes = 64u << 10, .age = std::chrono::hours(1)});
    for (int burst = 1; burst < 150; ++burst) {
      for (int i = 0; i < burst; ++i)
        put("a");
      now += 7200 * second;
      put("b");
      REQUIRE_FALSE(has_gap_since(now - 3600 * second));
    }
    CHECK(has_gap_since_0());
  }

  TEST_CASE_FIXTURE(cluster,
                    "an index before a restore is a gap, a time is not") {
    put("a");
    run(restore_part{"id", 0, true, storage::compress_state(encoded())});
    put("b");
    for (int i = 0; i < 2; ++i, reload()) {
      CHECK(has_gap_since_0());
      CHECK_FALSE(has_gap_since(now - 2 * second));
      CHECK_FALSE(has_gap_since(now));
    }
  }

  TEST_CASE_FIXTURE(cluster, "dropped versions of a key leave the memory") {
    constexpr std::size_t room = 2'000'000, value_bytes = 200'000;
    on.journal.set_bounds({.bytes = room});
    std::vector<std::weak_ptr<const void>> versions;
    for (int i = 0; i < 300; ++i) {
      put("image", value_bytes);
      versions.push_back(
          on.journal.recent().oldest(on.journal.size() - 1).change.after);
      REQUIRE(on.journal.bytes() <= room);
      auto alive = std::ranges::count_if(
          versions, [](auto& version) { return !version.expired(); });
      REQUIRE(static_cast<std::size_t>(alive) <= room / value_bytes + 1);
    }
    on.journal.check_invariants();
  }

  TEST_CASE_FIXTURE(cluster, "long policies count with their size") {
    on.journal.set_bounds({.bytes = 1'000'000});
    for (int i = 0; i < 40; ++i) {
      acl_policy policy;
      policy.id = "00000000-0000-4000-8000-000000000001";
      policy.name = "long";
      policy.rules = "#" + std::to_string(i) + std::string(100'000, 'x');
      run(acl_change{acl_policy_put{policy, i > 0}});
    }
    CHECK(on.journal.size() < 10);
  }

  TEST_CASE_FIXTURE(cluster, "pages are cut by bytes and skip nothing") {
    constexpr std::size_t value_bytes = 400'000, count = 60;
    for (std::size_t i = 0; i < count; ++i)
      put("image", value_bytes);
    for (bool is_stream : {false, true}) {
      auto limit = is_stream ? round_change_bytes_max : answer_change_bytes_max;
      modify_index since = 2;
      for (bool has_more = true; has_more;) {
        auto response = read({.since = since}, is_stream);
        auto& page = *std::get<change_answer_ptr>(response.records);
        CHECK(page.changes.size() <= limit / (2 * value_bytes) + 2);
        for (auto& one : page.changes)
          REQUIRE(one.index == ++since);
        REQUIRE(response.index == since);
        has_more = page.is_truncated;
      }
      CHECK(since == on.applied);
    }
    auto history = std::get<change_answer_ptr>(
        evaluate(on, {.kind = query_kind::key_history, .name = "image"})
            .records);
    for (auto& newest : {changes({.last = 1000}), *history}) {
      CHECK(newest.is_truncated);
      CHECK(newest.changes.size() < count);
      CHECK(newest.changes.back().index == on.applied);
    }
  }
}

} // namespace journal_limits_test
