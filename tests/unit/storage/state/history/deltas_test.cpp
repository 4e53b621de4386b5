#include "storage/state/history/deltas.hpp"

#include "protocol/model/change.hpp"
#include "tests/support/seed.hpp"
#include "tests/support/state_world.hpp"

#include <doctest/doctest.h>

namespace deltas_test {

using namespace praetor;
using model::query_kind;
using storage::state;

void run_random(prng& random, state& on, modify_index at) {
  model::change_set changes;
  apply(on, at, test::random_command(random, on, at), changes,
        {1'700'000'000'000'000'000 + static_cast<wall_ns>(at)});
}

using key_map = std::map<std::string, model::kv_entry>;

void take_keys(const model::read_answer& told, key_map& known) {
  if (!told.delta)
    known.clear();
  else
    for (auto& one : told.delta->touched)
      known.erase(name_of(one));
  for (auto& one : std::get<model::kv_list>(told.records))
    known[one->key] = *one;
}

// By node and id: the node, the service and the checks.
using instance_map = std::map<
    std::pair<std::string, std::string>,
    std::tuple<model::node, model::service, std::vector<model::check>>>;

void take_instances(const model::read_answer& told, instance_map& known) {
  auto key_of = [](const model::service& one) {
    return std::pair(model::fold(one.node), one.id);
  };
  if (!told.delta)
    known.clear();
  else
    for (auto& one : told.delta->touched)
      known.erase(key_of(one.any<model::service>()));
  for (auto& one : std::get<model::entry_list>(told.records)) {
    std::vector<model::check> checks;
    for (auto& each : one.checks)
      checks.push_back(*each);
    known[key_of(*one.service)] = {*one.node, *one.service, checks};
  }
}

// A client that asks now and then, and one that asks for everything, agree.
template <class Known>
void follow(model::read_query query, std::uint64_t seed,
            void (*take)(const model::read_answer&, Known&)) {
  prng random(tests::seed() + seed);
  state on;
  Known known;
  modify_index seen = 0;
  std::size_t parts = 0, most = 0;
  for (modify_index at = 1; at <= 1500; ++at) {
    run_random(random, on, at);
    if (random.below(5) != 0)
      continue;
    auto part = query;
    part.delta_after = seen;
    auto told = evaluate(on, part);
    take(told, known);
    parts += told.delta ? 1 : 0;
    most = std::max(most, known.size());
    seen = told.index;
    Known whole;
    take(evaluate(on, query), whole);
    REQUIRE(known == whole);
  }
  CHECK(parts > 100);
  CHECK(most > 0);
}

TEST_CASE("the differences of a prefix add up to its keys") {
  follow<key_map>({.kind = query_kind::kv_list}, 7401, take_keys);
}

TEST_CASE("the differences of a service add up to its instances") {
  follow<instance_map>({.kind = query_kind::health_service, .name = "web"},
                       7402, take_instances);
}

TEST_CASE("an index that the journal does not have gets the whole answer") {
  prng random(tests::seed() + 7403);
  state on;
  on.journal.set_bounds({.bytes = 10'000, .versions = 0});
  for (modify_index at = 1; at <= 500; ++at)
    run_random(random, on, at);
  auto has = [&](modify_index after) {
    return has_delta(on, {.kind = query_kind::kv_list, .delta_after = after});
  };
  REQUIRE(on.journal.begins_after() > 1);
  CHECK(has(on.journal.begins_after()));
  CHECK(!has(on.journal.begins_after() - 1));
  CHECK(!has(0));
  CHECK(!has(501));
}

} // namespace deltas_test
