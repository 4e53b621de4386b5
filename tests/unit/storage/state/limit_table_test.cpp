// Keys with a time to live, and sessions that end exactly.

#include "storage/state/codec.hpp"

#include <doctest/doctest.h>

namespace limit_table_test {

using namespace praetor;
using namespace std::chrono_literals;
using model::kv_operation;
using model::kv_verb;
using storage::state;

const std::string id = "00000000-0000-4000-8000-000000000001";

constexpr wall_ns second = span(1s).count();

struct world {
  state now;
  model::change_set changes;

  model::outcome run(const model::command& what) {
    changes = {};
    auto done = apply(now, now.applied + 1, what, changes, {1, nullptr});
    for (auto& shard : now.shards)
      shard.check_invariants();
    now.session_limits.check_invariants();
    return done;
  }
  model::outcome put(const std::string& key, span ttl = {},
                     wall_ns asked_at = 0, const std::string& value = "v",
                     kv_verb verb = kv_verb::set) {
    return run(kv_operation{verb, key, value, 0, 0, "", ttl, asked_at});
  }
  bool renew(const std::string& key, wall_ns asked_at, span ttl = {}) {
    return put(key, ttl, asked_at, "", kv_verb::renew).accepted;
  }
  void end(wall_ns upto) {
    CHECK(run(model::end_overdue{upto}).failure.code == errc::ok);
  }
  model::read_answer
  answer(const std::string& name,
         model::query_kind kind = model::query_kind::kv_get) const {
    return evaluate(now, {.kind = kind, .name = name});
  }
  bool has(const std::string& key) const {
    return !std::get<model::kv_list>(answer(key).records).empty();
  }
  wall_ns end_of(const std::string& name,
                 model::query_kind kind = model::query_kind::kv_get) const {
    auto found = answer(name, kind).limits;
    return found ? found->at(name).end : 0;
  }
};

TEST_CASE_FIXTURE(world, "a key is there until its time is over") {
  put("a", 30s, 100 * second);
  put("b", 10s, 100 * second);
  put("c");
  CHECK(end_of("a") == 130 * second);
  end(110 * second - 1);
  CHECK(has("b"));
  end(110 * second);
  CHECK_FALSE(has("b"));
  CHECK(has("a"));
  end(1'000'000 * second);
  CHECK_FALSE(has("a"));
  CHECK(has("c"));
}

TEST_CASE_FIXTURE(world, "the end of a key is a change like any removal") {
  put("a", 10s);
  auto before = answer("a").index;
  end(10 * second);
  CHECK(changes.keys == std::vector<std::string>{"a"});
  CHECK(answer("a").index > before);
  auto last = now.journal.recent().read_from(now.journal.size() - 1)[0].change;
  CHECK(last.index == now.applied);
  CHECK(last.old<model::kv_entry>()->value == "v");
  CHECK(last.after == nullptr);
}

TEST_CASE_FIXTURE(world, "a renewal that came first wins") {
  put("a", 10s);
  CHECK(renew("a", 9 * second));
  end(10 * second);
  CHECK(has("a"));
  CHECK(end_of("a") == 19 * second);
  CHECK(renew("a", 9 * second, 60s));
  CHECK(renew("a", 20 * second)); // by the same time again
  CHECK(end_of("a") == 80 * second);
}

TEST_CASE_FIXTURE(world, "a renewal changes nothing that a client watches") {
  put("a", 10s);
  auto entry = std::get<model::kv_list>(answer("a").records).front();
  model::read_query all{.kind = model::query_kind::kv_list};
  auto version = version_of(now, all);
  CHECK(renew("a", 5 * second));
  CHECK(changes.empty());
  CHECK(std::get<model::kv_list>(answer("a").records).front() == entry);
  CHECK(version_of(now, all) > version); // kept answers show the old end
}

TEST_CASE_FIXTURE(world, "only a key with an end can be renewed") {
  put("a");
  CHECK_FALSE(renew("a", 0, 10s));
  CHECK_FALSE(renew("b", 0, 10s));
  CHECK(end_of("a") == 0);
}

TEST_CASE_FIXTURE(world, "a write without a time makes the key last") {
  for (auto verb : {kv_verb::set, kv_verb::cas}) {
    put("a", 10s);
    auto entry = std::get<model::kv_list>(answer("a").records).front();
    kv_operation plain{verb, "a", "v", 0, entry->modified, ""};
    CHECK(run(plain).accepted);
    // A watcher of the key should know, though the value is the same.
    CHECK(changes.keys == std::vector<std::string>{"a"});
    end(1'000 * second);
    CHECK(has("a"));
  }
  put("b", 10s);
  CHECK_FALSE(run(kv_operation{kv_verb::cas, "b", "v", 0, 1, ""}).accepted);
  CHECK(end_of("b") == 10 * second);
}

TEST_CASE_FIXTURE(world, "a key that is written again with a time is renewed") {
  put("a", 10s);
  auto index = answer("a").index;
  put("a", 10s, 5 * second);
  CHECK(changes.empty());
  CHECK(answer("a").index == index);
  CHECK(end_of("a") == 15 * second);
}

TEST_CASE_FIXTURE(world, "a key that was removed and made anew has no end") {
  put("a", 10s);
  run(kv_operation{kv_verb::remove, "a"});
  put("a");
  CHECK(end_of("a") == 0);
  put("a/b", 10s);
  run(kv_operation{kv_verb::remove_tree, "a"});
  end(1'000 * second);
  CHECK(now.shards[0].limits().empty());
}

struct with_session : world {
  model::outcome begin(span ttl) {
    model::catalog_register node;
    node.node.name = "n";
    run(node);
    model::session_create made{{}, ttl, 0};
    made.session.id = id;
    made.session.node = "n";
    return run(made);
  }
  bool lives() const { return now.catalog.session(id) != nullptr; }
};

TEST_CASE_FIXTURE(with_session, "a session ends exactly, and frees its locks") {
  CHECK(begin(10s).failure.code == errc::ok);
  run(kv_operation{kv_verb::lock, "a", "", 0, 0, id, 30s, 0});
  CHECK(end_of(id, model::query_kind::session_info) == 10 * second);
  CHECK(run(model::session_renew{id, 5 * second}).failure.code == errc::ok);
  end(10 * second);
  CHECK(lives());
  auto done = run(model::end_overdue{15 * second});
  CHECK(done.ended_sessions == std::vector<session_id>{id});
  CHECK(done.released.size() == 1);
  CHECK_FALSE(lives());
  CHECK(has("a"));
  CHECK(end_of("a") == 30 * second); // nobody has written it
  CHECK(run(model::session_renew{id, 0}).failure.code == errc::not_found);
}

TEST_CASE_FIXTURE(with_session, "other sessions are not ended by the state") {
  begin({});
  end(1'000'000 * second);
  CHECK(lives());
  CHECK(run(model::session_renew{id, 0}).failure.code == errc::not_found);
}

TEST_CASE_FIXTURE(with_session, "a removed session leaves no end behind") {
  begin(10s);
  run(model::session_destroy{id});
  CHECK(now.session_limits.empty());
  begin(10s);
  run(model::catalog_deregister{"n", "", ""});
  CHECK(now.session_limits.empty());
}

std::string encoded(const state& what) {
  storage::state_encoder encoder(what);
  std::string bytes;
  for (auto chunk = encoder.next(); !chunk.empty(); chunk = encoder.next())
    bytes += chunk;
  return bytes;
}

TEST_CASE_FIXTURE(with_session, "a snapshot has the ends") {
  begin(10s);
  for (int i = 0; i < 100; ++i)
    put("k" + std::to_string(i), i % 2 == 0 ? span(30s) : span(), i * second);
  storage::state_decoder decoder(3);
  REQUIRE(decoder.feed(encoded(now)));
  auto found = std::move(decoder).finish();
  REQUIRE(found);
  world again{*std::move(found), {}};
  CHECK(again.end_of(id, model::query_kind::session_info) == 10 * second);
  for (int i = 0; i < 100; ++i) {
    auto key = "k" + std::to_string(i);
    REQUIRE(again.end_of(key) == end_of(key));
  }
  again.end(60 * second);
  CHECK_FALSE(again.has("k30"));
  CHECK(again.has("k31"));
  CHECK(again.has("k32"));
}

} // namespace limit_table_test
