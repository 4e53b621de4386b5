#include "storage/state/codec.hpp"
#include "storage/state/history/change_records.hpp"
#include "storage/state/history/changes.hpp"
#include "tests/support/change_query.hpp"
#include "tests/support/seed.hpp"
#include "tests/support/state_world.hpp"

#include <doctest/doctest.h>

#include <set>

namespace journal_test {

using namespace praetor;
using model::change_kind;
using storage::journal;
using storage::state;

constexpr wall_ns begin_of_time = 1'700'000'000'000'000'000;

model::outcome run(state& on, const model::command& what, modify_index at) {
  model::change_set changes;
  auto by = std::make_shared<const model::author>(
      model::author{"accessor", "node" + std::to_string(at % 3), "10.0.0.1"});
  return apply(on, at, what, changes,
               {begin_of_time + static_cast<wall_ns>(at), by});
}

model::kv_operation put(std::string key, std::string value) {
  model::kv_operation made;
  made.key = std::move(key);
  made.value = std::move(value);
  return made;
}

std::vector<std::string> told(const state& from,
                              model::change_filter options = {}) {
  auto answer = evaluate(from, model::change_query(std::move(options)));
  std::vector<std::string> out;
  for (auto& one : std::get<model::change_answer_ptr>(answer.records)->changes)
    out.push_back(std::string(name_of(one.kind)) + " " + name_of(one) + " " +
                  std::to_string(one.index));
  return out;
}

std::string encoded(const state& what) {
  storage::state_encoder encoder(what);
  std::string bytes;
  for (auto chunk = encoder.next(); !chunk.empty(); chunk = encoder.next())
    bytes += chunk;
  return bytes;
}

state decoded(const std::string& bytes) {
  storage::state_decoder decoder;
  REQUIRE(decoder.feed(bytes));
  auto made = std::move(decoder).finish();
  REQUIRE(made);
  return *std::move(made);
}

std::vector<model::change> all_changes(const state& from,
                                       const model::change_filter& filter = {},
                                       modify_index after = 0) {
  std::vector<model::change> changes;
  from.journal.each_after(after, filter, [&](const model::change& change) {
    changes.push_back(change);
    return true;
  });
  return changes;
}

// Everything that the changes contain.
std::string contents(const std::vector<model::change>& changes) {
  return model::archive::written([&](model::archive::writer& out) {
    for (const auto& change : changes) {
      out.number(change.index);
      out.wide(change.at);
      storage::encode_author(out, *change.by);
      for (const auto* record : {change.before.get(), change.after.get()}) {
        out.flag(record != nullptr);
        if (record != nullptr)
          storage::encode_record(out, change.kind, record);
      }
    }
  });
}

model::catalog_register check_with(std::string id, std::string output) {
  return {.node = {.name = "n", .address = "10.0.0.1"},
          .checks = {
              {.node = "n", .id = std::move(id), .output = std::move(output)}}};
}

TEST_SUITE("journal") {
  TEST_CASE("compressed changes read as they were recorded") {
    prng random(tests::seed() + 7304);
    state on;
    std::vector<model::change> recorded;
    for (modify_index at = 1; on.journal.size() < 7000; ++at) {
      auto value = std::string(random.below(1300), at % 3 == 0 ? '\xf0' : 'x');
      auto key =
          "dir" + std::to_string(at / 300) + "/" + std::to_string(at % 7);
      run(on,
          at % 2 == 0 && at < 3000 ? test::random_command(random, on, at)
                                   : put(key, value),
          at);
      std::ranges::copy(all_changes(on, {}, at - 1), back_inserter(recorded));
    }
    CHECK(on.journal.memory() < on.journal.bytes());
    auto snapshot = encoded(on);
    auto reloaded = decoded(snapshot);
    CHECK((encoded(reloaded) == snapshot));
    std::vector<model::change_filter> filters = {
        {},
        {.kinds = {change_kind::session}},
        {.prefixes = {"dir5/", "dir7/3"}},
        {.prefixes = {"dir6"}},
        {.before = 1500},
        {.key = "dir5/2"}};
    auto service =
        std::ranges::find(recorded, change_kind::service, &model::change::kind)
            ->any<model::service>();
    filters.push_back({.services = {model::fold(service.name)}});
    filters.push_back({.nodes = {model::fold(service.node)}});
    for (const auto& filter : filters) {
      auto since = random.below(1500);
      auto expected = recorded;
      std::erase_if(expected, [&](const auto& change) {
        return change.index <= since || !matches(filter, change);
      });
      CHECK((contents(all_changes(reloaded, filter, since)) ==
             contents(expected)));
      std::vector<model::change> backwards;
      on.journal.each_newest_first(since, filter, [&](const auto& change) {
        backwards.push_back(change);
        return true;
      });
      std::ranges::reverse(backwards);
      CHECK((contents(backwards) == contents(expected)));
    }
    for (std::size_t i = 0; i < recorded.size(); i += 97)
      CHECK(on.journal.index_before(recorded[i].at + 1) == recorded[i].index);
    // Dropping passes through all blocks.
    on.journal.set_bounds({.bytes = 2 << 20});
    for (int i = 0; i < 100; ++i)
      run(on, put("more", std::to_string(i)), on.applied + 1);
    on.journal.check_invariants();
    CHECK(on.journal.bytes() <= 2 << 20);
  }

  TEST_CASE("large values stay within 54 MiB of memory") {
    state on;
    for (modify_index at = 1; at < 400; ++at) {
      run(on, put(std::to_string(at % 9), std::string(300'000 + at, 'x')), at);
      REQUIRE(on.journal.memory() <= 54 << 20);
    }
    CHECK(on.journal.memory() > 46 << 20);
  }

  TEST_CASE("incompressible values take no more memory in blocks") {
    state on;
    for (modify_index at = 1; at < 7000; ++at) {
      auto value = std::string(900, '\xf0') + std::to_string(at);
      run(on, put(std::to_string(at % 300), value), at);
    }
    CHECK(on.journal.memory() < on.journal.bytes() / 100 * 105);
  }

  TEST_CASE("check output evicts neither changes nor another check's output") {
    state on;
    on.journal.set_bounds({.bytes = 200'000});
    run(on, check_with("quiet", "first"), 1);
    run(on, check_with("quiet", "second"), 2);
    auto reloaded = on;
    for (modify_index at = 3; at <= 500; ++at) {
      for (auto* server : {&on, &reloaded})
        run(*server, check_with("noisy", std::string(at, 'x')), at);
      if (at % 83 == 0) {
        reloaded = decoded(encoded(reloaded));
        reloaded.journal.set_bounds(on.journal.bounds());
      }
    }
    CHECK((encoded(reloaded) == encoded(on)));
    CHECK(told(on, {.hides_check_output = true}) ==
          std::vector<std::string>{"node n 1", "check n/quiet 1",
                                   "check n/noisy 3"});
    auto all = told(on, {.since = 1});
    CHECK(all.front() == "check n/quiet 2");
    CHECK(all.back() == "check n/noisy 500");
    CHECK(all.size() < 10);
  }

  TEST_CASE("it has every change of every record once, in order") {
    prng random(tests::seed() + 7301);
    state on;
    for (modify_index at = 1; at <= 1500; ++at)
      run(on, test::random_command(random, on, at), at);
    on.journal.check_invariants();
    // Following the changes from the start gives what there is now.
    std::set<const void*> known;
    for (auto& one : all_changes(on)) {
      CHECK((one.kind == change_kind::autopilot || !one.before ||
             known.erase(one.before.get()) == 1));
      if (one.after && one.kind != change_kind::autopilot)
        known.insert(one.after.get());
    }
    auto now = evaluate(on, model::change_query({.snapshot = true}));
    std::set<const void*> there;
    for (auto& one : std::get<model::change_answer_ptr>(now.records)->changes)
      there.insert(one.after.get());
    CHECK(there.size() > 20);
    CHECK(known == there);
  }

  TEST_CASE("keys can be read as they were at any index") {
    prng random(tests::seed() + 7302);
    state on;
    std::map<modify_index, model::kv_list> then;
    model::read_query all{.kind = model::query_kind::kv_list};
    for (modify_index at = 1; at <= 600; ++at) {
      run(on, test::random_command(random, on, at), at);
      if (at % 50 == 0)
        then[at] = std::get<model::kv_list>(evaluate(on, all).records);
    }
    for (auto& [at, keys] : then)
      CHECK(storage::keys_at(on, "", at) == keys);
  }

  TEST_CASE("a command may change more than there is room for") {
    state on;
    on.journal.set_bounds({.bytes = 100'000, .versions = 0});
    modify_index at = 0;
    for (int i = 0; i < 2000; ++i)
      run(on, put(std::to_string(i), std::string(100, 'x')), ++at);
    model::kv_operation all;
    all.verb = model::kv_verb::remove_tree;
    CHECK(run(on, all, ++at).accepted);
    on.journal.check_invariants();
    CHECK(on.journal.begins_after() == at);
    CHECK(told(on, {.since = at}).empty());
    run(on, put("next", "1"), ++at);
    CHECK(told(on, {.since = at - 1}).size() == 1);
  }

  TEST_CASE("a delete far beyond the bounds leaves no outdated version") {
    state on;
    on.journal.set_bounds({.bytes = 20'000});
    // The keys that are deleted first have the newest versions.
    for (modify_index at = 1; at <= 600; ++at)
      run(on, put(std::to_string(999 - at), "value"), at);
    run(on, model::kv_operation{.verb = model::kv_verb::remove_tree}, 601);
    on.journal.check_invariants();
    CHECK(on.journal.begins_after() == 601);
    CHECK(on.journal.bytes() > 15'000);
    on.journal.older().each_key([&](const std::string& key, const auto&) {
      CHECK(on.journal.older().find(key).back().index == 601);
    });
  }

  TEST_CASE("followers are told what comes after an index") {
    state on;
    run(on, put("a/x", "1"), 5);
    run(on, put("b", "1"), 6);
    run(on, put("a/x", "2"), 7);
    CHECK(told(on) ==
          std::vector<std::string>{"key a/x 5", "key b 6", "key a/x 7"});
    CHECK(told(on, {.since = 5, .prefixes = {"a/"}}) ==
          std::vector<std::string>{"key a/x 7"});
    CHECK(told(on, {.kinds = {change_kind::service}}).empty());
    CHECK(told(on, {.since_time = begin_of_time + 6}) ==
          std::vector<std::string>{"key b 6", "key a/x 7"});
    model::read_query query =
        model::change_query({.since = 5, .prefixes = {"b"}});
    CHECK(index_of(on, query) == 6);
    query.changes.set({.since = 6, .prefixes = {"b"}});
    CHECK(index_of(on, query) == 6);
  }

  TEST_CASE("a state without stamps has no journal, and no record of one") {
    state on;
    model::change_set changes;
    apply(on, 1, put("a", "1"), changes);
    CHECK(!on.journal.is_kept());
    CHECK(changes.entries.empty());
    auto answer = evaluate(on, {.kind = model::query_kind::changes});
    CHECK(!std::get<model::change_answer_ptr>(answer.records)->is_kept);
    // A later entry without a stamp is remembered all the same.
    run(on, put("b", "1"), 2);
    apply(on, 3, put("c", "1"), changes);
    CHECK(told(on) == std::vector<std::string>{"key b 2", "key c 3"});
  }

  TEST_CASE("a snapshot has the journal, and shares its records") {
    prng random(tests::seed() + 7303);
    state on;
    on.journal.set_bounds({1 << 20, std::chrono::hours(1), 3});
    for (modify_index at = 1; at <= 2500; ++at)
      run(on, test::random_command(random, on, at), at);
    for (modify_index at = 2501; at <= 2800; ++at)
      run(on, put("k" + std::to_string(at % 3), std::string(5000, 'x')), at);
    auto bytes = encoded(on);
    auto again = decoded(bytes);
    again.journal.check_invariants();
    CHECK(again.journal.size() == on.journal.size());
    CHECK(again.journal.begins_after() == on.journal.begins_after());
    CHECK(told(again, {.since = on.journal.begins_after()}) ==
          told(on, {.since = on.journal.begins_after()}));
    CHECK(encoded(again) == bytes);
    auto last = all_changes(again).back();
    REQUIRE(last.kind == change_kind::key);
    auto& key = last.any<model::kv_entry>().key;
    CHECK(again.shards[storage::shard_of(key, 4)].get(key).get() ==
          last.after.get());
  }

  TEST_CASE("the oldest changes go first, the last versions of keys stay") {
    state on;
    on.journal.set_bounds({1 << 20, std::chrono::hours(1), 2});
    modify_index at = 1;
    for (auto* value : {"1", "2", "3"})
      run(on, put("rare", value), at++);
    while (on.journal.begins_after() < 1000) {
      run(on, put("often", std::string(1000, 'x') + std::to_string(at)), at);
      ++at;
    }
    on.journal.check_invariants();
    CHECK(on.journal.bytes() <= 1 << 20);
    auto answer =
        evaluate(on, {.kind = model::query_kind::key_history, .name = "rare"});
    auto& versions =
        std::get<model::change_answer_ptr>(answer.records)->changes;
    REQUIRE(versions.size() == 2);
    CHECK(versions[0].now<model::kv_entry>()->value == "2");
    CHECK(versions[1].now<model::kv_entry>()->value == "3");
    auto lost = evaluate(on, model::change_query({.since = 1}));
    CHECK(std::get<model::change_answer_ptr>(lost.records)->is_cut);
    CHECK(!storage::keys_at(on, "", 1));
  }

  TEST_CASE("a small journal is never overfull and never nearly empty") {
    constexpr std::uint64_t room = 32 * 1024;
    state on;
    on.journal.set_bounds({room, std::chrono::hours(1), 0});
    for (modify_index at = 1; at < 1000; ++at) {
      run(on, put("key", std::to_string(at)), at);
      REQUIRE(on.journal.bytes() <= room);
      REQUIRE((at < 100 || on.journal.bytes() >= room / 3));
      REQUIRE(on.journal.recent().oldest(0).change.index ==
              on.journal.begins_after() + 1);
    }
    on.journal.check_invariants();
    CHECK(told(decoded(encoded(on))) == told(on));
  }

  TEST_CASE("copies that both go on do not see each other's changes") {
    state first;
    run(first, put("a", "1"), 1);
    auto second = first;
    run(first, put("b", "1"), 2);
    run(second, put("c", "1"), 2);
    run(first, put("d", "1"), 3);
    CHECK(told(first) ==
          std::vector<std::string>{"key a 1", "key b 2", "key d 3"});
    CHECK(told(second) == std::vector<std::string>{"key a 1", "key c 2"});
  }

  TEST_CASE("a restore of the whole state begins the journal anew") {
    state archived;
    model::change_set changes;
    apply(archived, 900, put("old", "1"), changes);
    state on;
    run(on, put("a", "1"), 1);
    auto bytes = storage::compress_state(encoded(archived));
    auto done = run(on, model::restore_part{"id", 0, true, bytes}, 2);
    REQUIRE(done.failure.code == errc::ok);
    REQUIRE(on.journal.size() == 1);
    CHECK(on.journal.recent().oldest(0).change.kind == change_kind::restore);
    CHECK(on.journal.recent().oldest(0).change.index == on.restored);
    run(on, put("old", "2"), 3);
    auto last = all_changes(on).at(1);
    CHECK(last.old<model::kv_entry>()->value == "1");
    CHECK(last.index == on.restored + 1);
    on.journal.check_invariants();
  }

  TEST_CASE("a refused transaction leaves no change behind") {
    state on;
    run(on, put("a", "1"), 1);
    auto wrong = put("a", "2");
    wrong.verb = model::kv_verb::cas;
    wrong.index = 77;
    model::transaction both;
    both.operations = {put("b", "1"), wrong};
    CHECK(!run(on, both, 2).accepted);
    CHECK(told(on) == std::vector<std::string>{"key a 1"});
  }

  TEST_CASE("elections and members are told once, also after a snapshot") {
    model::raft_server a{"1", "a", "a:1", true}, b{"2", "b", "b:1", true};
    auto led_by = [](model::raft_server leader, std::uint64_t in_term,
                     std::vector<model::raft_server> all) {
      leader.in_term = in_term;
      return model::journal_note{{leader, std::move(all)}};
    };
    state on;
    run(on, led_by(a, 2, {a, b}), 1);
    on = decoded(encoded(on));
    run(on, led_by(a, 2, {a, b}), 2);
    run(on, led_by(b, 3, {b}), 3);
    CHECK(told(on) == std::vector<std::string>{"server a 1", "server b 1",
                                               "leader a 1", "server a 3",
                                               "leader b 3"});
    run(on, model::journal_note{{}, false}, 4);
    CHECK(!on.journal.is_kept());
  }
}

} // namespace journal_test
