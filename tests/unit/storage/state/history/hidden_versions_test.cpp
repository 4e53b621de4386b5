#include "storage/state/history/hidden_versions.hpp"

#include "protocol/base/prng.hpp"
#include "storage/state/codec.hpp"
#include "storage/state/history/changes.hpp"
#include "tests/support/change_query.hpp"

#include <doctest/doctest.h>

#include <set>

namespace hidden_versions_test {
namespace {

using namespace praetor;
using model::kv_entry;
using value_set = std::set<std::string>;

constexpr const char* accessor = "11111111-1111-1111-1111-111111111111";
constexpr std::array keys{"a", "b", "c", "d"};

// Each value is written once. Small bounds spread the changes over blocks and
// older versions.
struct site {
  storage::state on;
  prng chance;
  std::size_t writes = 0;

  explicit site(std::uint64_t seed) : chance(seed) {
    on.journal.set_bounds({.bytes = 200'000, .block_weight = 2048});
  }
  model::outcome run(const model::command& what) {
    model::change_set changes;
    return apply(on, on.applied + 1, what, changes, {1000, nullptr});
  }
  model::kv_operation random_write() {
    return {chance.below(4) == 0 ? model::kv_verb::remove : model::kv_verb::set,
            keys.at(chance.below(keys.size())),
            "value " + std::to_string(++writes) + "."};
  }
  void write(std::uint64_t count_max) {
    for (auto count = 1 + chance.below(count_max); count > 0; --count)
      run(model::transaction{{random_write(), random_write()}});
  }
  value_set current() const {
    value_set values;
    for (const auto* key : keys)
      if (auto entry = on.shard_for(key).get(key))
        values.insert(entry->value);
    return values;
  }
  value_set read(const model::read_query& query,
                 const model::authorizer* who = nullptr) const {
    value_set values;
    auto answer = evaluate_journal(on, query, {who});
    if (auto* list = std::get_if<model::kv_list>(&answer.records)) {
      for (const auto& entry : *list)
        values.insert(entry->value);
      return values;
    }
    for (const auto& one :
         std::get<model::change_answer_ptr>(answer.records)->changes)
      for (const auto* entry : {one.old<kv_entry>(), one.now<kv_entry>()})
        if (entry != nullptr && !entry->value.empty())
          values.insert(entry->value);
    return values;
  }
  value_set history(const char* key) const {
    return read({.kind = model::query_kind::key_history, .name = key});
  }
};

storage::state reloaded(const storage::state& from) {
  storage::state_encoder encoder(from);
  storage::state_decoder decoder;
  for (auto chunk = encoder.next(); !chunk.empty(); chunk = encoder.next())
    REQUIRE(decoder.feed(chunk));
  auto made = std::move(decoder).finish();
  REQUIRE(made);
  return *std::move(made);
}

} // namespace

TEST_CASE("a reader gets exactly the values that its token has lived with") {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    CAPTURE(seed);
    site at(seed);
    at.write(400);
    model::acl_token_put put;
    put.token.accessor = accessor;
    put.token.secret = "22222222-2222-2222-2222-222222222222";
    REQUIRE(at.run(model::acl_change{put}).failure.text == "");
    const auto created = at.on.applied;
    const auto alive = at.current();
    const auto writes_before = at.writes;
    at.write(3);
    model::acl_rules rules;
    rules.of(model::resource::key).prefixes[""] = model::access::read;
    const model::authorizer reader(rules, false, accessor);
    auto is_hidden = [&](const std::string& value) {
      return !alive.contains(value) &&
             std::stoull(value.substr(6)) <= writes_before;
    };
    auto queries = std::vector{
        model::change_query({.prefixes = {""}, .last = 30}),
        model::change_query({.prefixes = {""}, .last = 30, .before = created}),
        model::change_query({.prefixes = {"a"}, .before = created})};
    for (const auto* key : keys)
      queries.push_back({.kind = model::query_kind::key_history, .name = key});
    for (const auto& query : queries) {
      auto expected = at.read(query);
      std::erase_if(expected, is_hidden);
      CHECK(at.read(query, &reader) == expected);
    }
    for (auto index = created - 2; index <= at.on.applied; ++index) {
      const model::read_query query{
          .kind = model::query_kind::keys_at, .recurse = true, .at = index};
      auto all = at.read(query);
      CHECK(at.read(query, &reader) ==
            (std::ranges::any_of(all, is_hidden) ? value_set() : all));
    }
  }
}

TEST_CASE("an erasure removes the earlier values of one key, and no more") {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    CAPTURE(seed);
    site at(seed);
    at.write(600);
    at.run(model::kv_operation{model::kv_verb::set, "a", "kept"});
    const auto other = at.history("b");
    const auto size = at.on.journal.size();
    CHECK(at.run(model::history_erase{"a"}).accepted);
    CHECK_FALSE(at.run(model::history_erase{"none"}).accepted);
    at.on.journal.check_invariants();
    CHECK(at.on.journal.size() == size);
    CHECK(at.history("a") == value_set{"kept"});
    CHECK(at.history("b") == other);
    auto copy = at;
    copy.on = reloaded(at.on);
    CHECK(copy.history("a") == value_set{"kept"});
    at.write(600);
    at.on.journal.check_invariants();
  }
}

} // namespace hidden_versions_test
