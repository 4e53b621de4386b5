#include "storage/state/catalog/instance_lists.hpp"

#include "tests/support/seed.hpp"
#include "tests/support/state_world.hpp"

#include <doctest/doctest.h>

namespace instance_lists_test {

using namespace praetor;

bool has_same_status(const model::service_entry& a,
                     const model::service_entry& b) {
  return a.node == b.node && a.service == b.service &&
         std::ranges::equal(a.checks, b.checks, [](auto& x, auto& y) {
           return x->id == y->id && x->status == y->status;
         });
}

TEST_CASE("a list that is refreshed from the journal equals a new one") {
  for (bool is_mesh : {false, true}) {
    const storage::instance_source source{"web", "", is_mesh};
    prng random(tests::seed());
    storage::state state;
    model::entry_list entries;
    int refreshes = 0;
    for (modify_index at = 1; at <= 900; ++at) {
      model::change_set changes;
      apply(state, at, test::random_command(random, state, at), changes,
            {static_cast<wall_ns>(at)});
      if (at % 3 != 0)
        continue;
      auto expected = list_instances(state, source);
      auto nodes = changed_nodes(state, source, at - 3, 1000);
      if (!nodes) {
        entries = expected;
        continue;
      }
      model::subset_censuses zones;
      for (const auto& node : *nodes)
        refresh_node(state, source, node, entries, zones);
      ++refreshes;
      REQUIRE(std::ranges::equal(entries, expected, has_same_status));
    }
    CHECK(refreshes > 100);
  }
}

} // namespace instance_lists_test
