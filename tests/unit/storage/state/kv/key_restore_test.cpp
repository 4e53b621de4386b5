#include "storage/state/kv/key_restore.hpp"

#include "protocol/base/prng.hpp"
#include "protocol/model/acl/acl_rules.hpp"
#include "storage/state/kv/key_restorer.hpp"
#include "tests/support/seed.hpp"

#include <doctest/doctest.h>

#include <functional>

namespace key_restore_test {

using namespace praetor;
using model::keys_restore;
using model::kv_operation;
using model::kv_verb;

constexpr const char* session = "11111111-1111-1111-1111-111111111111";

struct site {
  storage::state on;

  model::outcome run(const model::command& what) {
    model::change_set changes;
    return apply(on, on.applied + 1, what, changes, {1000, nullptr});
  }
  modify_index put(std::string key, std::string value,
                   std::uint64_t flags = 0) {
    REQUIRE(
        run(kv_operation{kv_verb::set, std::move(key), std::move(value), flags})
            .accepted);
    return on.applied;
  }
  void remove(std::string key) {
    run(kv_operation{kv_verb::remove, std::move(key)});
  }
  void lock(std::string key) {
    model::catalog_register made;
    made.node.name = "n";
    made.node.address = "10.0.0.1";
    run(made);
    model::session_create begun;
    begun.session.id = session;
    begun.session.node = "n";
    run(begun);
    REQUIRE(
        run(kv_operation{kv_verb::lock, std::move(key), "held", 0, 0, session})
            .accepted);
  }

  model::kv_list keys(const std::string& prefix = "") const {
    auto found =
        evaluate(on, {.kind = model::query_kind::kv_list, .name = prefix});
    return std::get<model::kv_list>(found.records);
  }
  /// "a=1 b=2"
  std::string shown() const {
    std::string out;
    for (auto& one : keys())
      out += (out.empty() ? "" : " ") + one->key + "=" + one->value;
    return out;
  }

  keys_restore back_to(modify_index at, const keys_restore& what) const {
    auto then = keys_then(on, what, at);
    REQUIRE(then);
    return storage::differing_keys(on, what, *then);
  }
  keys_restore wholly_to(modify_index at, const keys_restore& what) const {
    auto then = keys_then(on, what, at);
    REQUIRE(then);
    return storage::all_keys(what, *then);
  }
};

/// "a/x@3 a/y@0": the keys, and the versions that gave way.
std::string gave_way(const model::outcome& out) {
  std::string text;
  for (auto& one : out.results) {
    auto& old = std::get<model::kv_entry>(one);
    text += (text.empty() ? "" : " ") + old.key + "@" +
            std::to_string(old.modified);
    CHECK(old.value.empty());
  }
  return text;
}

const keys_restore tree{"a/", true};

TEST_CASE_FIXTURE(site, "a tree becomes what it was, and only what differs is "
                        "written") {
  put("a/same", "1");
  put("a/gone", "1");
  put("a/new", "1", 7);
  auto then = put("b", "1");
  auto same = keys("a/same")[0];
  put("a/new", "2");
  remove("a/gone");
  put("a/late", "1");
  put("b", "2");
  auto command = back_to(then, tree);
  CHECK(command.there.size() == 2);
  CHECK(command.gone == std::vector<std::string>{"a/late"});
  CHECK(gave_way(run(command)) == "a/gone@0 a/late@7 a/new@5");
  CHECK(shown() == "a/gone=1 a/new=1 a/same=1 b=2");
  CHECK(keys("a/new")[0]->flags == 7);
  CHECK(keys("a/same")[0] == same);
  // The journal knows what it was, so this can be undone as well.
  run(back_to(then + 4, tree));
  CHECK(shown() == "a/late=1 a/new=2 a/same=1 b=2");
}

TEST_CASE_FIXTURE(site, "one key is restored without those that begin so") {
  put("a", "1");
  auto then = put("ab", "1");
  put("a", "2");
  put("ab", "2");
  run(back_to(then, {"a"}));
  CHECK(shown() == "a=1 ab=2");
  run(wholly_to(then + 1, {"a"}));
  CHECK(shown() == "a=2 ab=2");
  run(wholly_to(1, {"ab"}));
  CHECK(shown() == "a=2");
}

TEST_CASE_FIXTURE(site, "whoever writes meanwhile refuses what rests on the "
                        "state before") {
  auto then = put("a/x", "1");
  put("a/x", "2");
  auto command = back_to(then, tree);
  SUBCASE("by a key that would stay") {
    put("a/y", "1");
  }
  SUBCASE("by a key that would change") {
    put("a/x", "3");
  }
  SUBCASE("by removing it") {
    remove("a/x");
  }
  auto before = shown();
  auto out = run(command);
  CHECK_FALSE(out.accepted);
  CHECK(out.results.empty());
  CHECK(shown() == before);
  // Keys elsewhere do not matter.
  command = back_to(then, tree);
  put("b", "1");
  CHECK(run(command).accepted);
  CHECK(shown() == "a/x=1 b=1");
}

TEST_CASE_FIXTURE(site, "with all keys, a restore passes whoever writes") {
  put("a/x", "1");
  auto then = put("a/y", "1");
  auto command = wholly_to(then, tree);
  put("a/x", "2");
  put("a/z", "2");
  put("b", "2");
  CHECK(gave_way(run(command)) == "a/x@3 a/z@4");
  CHECK(shown() == "a/x=1 a/y=1 b=2");
}

TEST_CASE_FIXTURE(site, "a locked key refuses all, or stays as it is") {
  put("a/lock", "1");
  auto then = put("a/x", "1");
  lock("a/lock");
  put("a/x", "2");
  auto out = run(back_to(then, tree));
  CHECK(out.failure.text ==
        "key \"a/lock\" is locked by session " + std::string(session));
  CHECK(shown() == "a/lock=held a/x=2");
  auto kept = tree;
  kept.keeps_locked = true;
  out = run(back_to(then, kept));
  CHECK(shown() == "a/lock=held a/x=1");
  REQUIRE(out.results.size() == 2);
  CHECK(std::get<model::kv_entry>(out.results[0]).session == session);
  CHECK(keys("a/lock")[0]->session == session);
}

TEST_CASE_FIXTURE(site, "both forms restore any state at random") {
  prng random(tests::seed() + 7401);
  std::vector<std::string> seen = {shown()};
  for (int i = 0; i < 400; ++i) {
    auto key = "a/" + std::to_string(random.below(12));
    if (random.below(3) == 0)
      remove(key);
    else
      put(key, std::to_string(random.below(3)));
    seen.push_back(shown());
    if (i % 10 != 9)
      continue;
    auto at = 1 + random.below(seen.size() - 1);
    auto command = i % 20 == 9 ? back_to(at, tree) : wholly_to(at, tree);
    CHECK(run(command).accepted);
    CHECK(shown() == seen[at]);
    seen.push_back(shown());
    for (auto& shard : on.shards)
      shard.check_invariants();
  }
}

// -- which command is sent ----------------------------------------------------

storage::key_restorer restorer(modify_index at, model::rights who = {},
                               std::optional<modify_index> since = {}) {
  return {{tree, at, since}, std::move(who), {1000, nullptr}};
}

/// Proposes what comes next. Nothing if it was not accepted.
std::optional<model::outcome> attempt(site& at, storage::key_restorer& plan,
                                      const std::function<void()>& meanwhile) {
  auto step = plan.next(at.on);
  if (auto* known = std::get_if<model::outcome>(&step))
    return *known;
  meanwhile();
  return plan.answer_to(at.run(std::get<model::command>(step)));
}

TEST_CASE_FIXTURE(site, "a restore passes at the second attempt while others "
                        "write") {
  auto then = put("a/x", "1");
  put("a/x", "2");
  auto plan = restorer(then);
  int writes = 0;
  auto write = [&] {
    put("a/new" + std::to_string(++writes), "w");
    put("a/x", "w" + std::to_string(writes));
  };
  CHECK_FALSE(attempt(*this, plan, write));
  auto done = attempt(*this, plan, write);
  REQUIRE(done);
  CHECK(done->accepted);
  CHECK(gave_way(*done) == "a/new1@3 a/new2@6 a/x@7");
  CHECK(shown() == "a/x=1");
}

TEST_CASE_FIXTURE(site, "who may write some keys alone restores them when "
                        "nobody else writes") {
  put("a/other", "1");
  auto then = put("a/x", "1");
  put("a/x", "2");
  auto who = std::make_shared<const model::authorizer>(
      *model::parse_acl_rules(R"(key "a/x" { policy = "write" })"), false);
  auto plan = restorer(then, who);
  int writes = 0;
  auto write = [&] { put("a/other", "w" + std::to_string(++writes)); };
  CHECK_FALSE(attempt(*this, plan, write));
  // Now the other key differs, too.
  auto done = attempt(*this, plan, [] {});
  REQUIRE(done);
  CHECK(done->failure.code == errc::denied);
  put("a/other", "1");
  done = attempt(*this, plan, [] {});
  REQUIRE(done);
  CHECK(done->accepted);
  CHECK(shown() == "a/other=1 a/x=1");
}

TEST_CASE_FIXTURE(site, "whoever names an index restores only what has not "
                        "changed since") {
  auto then = put("a/x", "1");
  auto seen = put("a/x", "2");
  auto late = restorer(then, {}, then);
  auto done = attempt(*this, late, [] {});
  REQUIRE(done);
  CHECK(done->failure.text ==
        "the keys with the prefix \"a/\" changed at index 2");
  auto beaten = restorer(then, {}, seen);
  done = attempt(*this, beaten, [&] { put("a/y", "1"); });
  REQUIRE(done);
  CHECK(done->failure.code == errc::conflict);
  CHECK(shown() == "a/x=2 a/y=1");
  auto in_time = restorer(then, {}, on.applied);
  done = attempt(*this, in_time, [] {});
  REQUIRE(done);
  CHECK(done->accepted);
  CHECK(shown() == "a/x=1");
}

TEST_CASE_FIXTURE(site, "an index that nobody knows is refused") {
  put("a/x", "1");
  auto early = restorer(5);
  auto done = attempt(*this, early, [] {});
  REQUIRE(done);
  CHECK(done->failure.code == errc::bad_input);
  on.journal.begin(1);
  put("a/x", "2");
  auto lost = restorer(0);
  done = attempt(*this, lost, [] {});
  REQUIRE(done);
  CHECK(done->failure.code == errc::not_found);
}

} // namespace key_restore_test
