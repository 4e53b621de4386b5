#include "protocol/agent/core.hpp"

#include "tests/support/seed.hpp"

#include <doctest/doctest.h>

namespace praetor::agent {
namespace aliases_test {

// The core looks only at the aliases that a change may concern. Its invariants
// look at all of them.
TEST_CASE("no change leaves an alias out of date, however they are linked") {
  prng chance(tests::seed());
  auto pick = [&](const char* kind, std::uint64_t among) {
    return kind + std::to_string(chance.below(among));
  };
  auto service = [&] { return pick("s", 6); };
  auto service_or_node = [&] { return chance.below(12) ? service() : ""; };
  constexpr const char* statuses[] = {"passing", "passing", "warning",
                                      "critical"};
  settings rules;
  rules.node.name = "n";
  core own(rules);
  std::set<std::string> seen;
  for (int step = 0; step < 2000; ++step) {
    model::service_definition made;
    made.service.name = service();
    model::check_definition check;
    check.name = pick("c", 10);
    check.service_id = service_or_node();
    if (chance.below(2) == 0)
      check.ttl = std::chrono::hours(1);
    else if (check.alias_service = service_or_node();
             check.alias_service.empty())
      check.alias_node = "n";
    auto what = chance.below(12);
    if (what < 2)
      CHECK(own.add_service(made, chance.below(4) == 0));
    else if (what < 3)
      own.remove_service(service());
    else if (what < 6)
      (void)own.add_check(check, {}); // its service may be missing
    else if (what < 7)
      own.remove_check(check.name);
    else
      own.on_status(check.name, statuses[chance.below(4)], {});
    own.check_invariants();
    own.take_output();
    for (auto& id : own.local().aliases)
      seen.insert(own.local().checks.at(id).record.status);
  }
  CHECK(seen.size() == 3);
}

} // namespace aliases_test
} // namespace praetor::agent
