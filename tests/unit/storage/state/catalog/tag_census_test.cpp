#include "protocol/base/prng.hpp"
#include "storage/state/store.hpp"
#include "tests/support/seed.hpp"

#include <doctest/doctest.h>

namespace tag_census_test {

using namespace praetor;

model::command random_change(prng& random) {
  auto one_of = [&](std::initializer_list<const char*> all) -> std::string {
    return all.begin()[random.below(all.size())];
  };
  auto node = one_of({"n1", "n2", "n3"});
  if (random.below(3) == 0)
    return model::catalog_deregister{node, one_of({"", "x", "y"}), {}};
  model::catalog_register out;
  out.node.name = node;
  out.node.address = "10.0.0.1";
  out.service.emplace();
  out.service->id = one_of({"x", "y"});
  out.service->name = one_of({"web", "Web", "webs"});
  for (auto count = random.below(4); count > 0; --count)
    out.service->tags.push_back(one_of({"", "b", "a", "ab"}));
  return out;
}

TEST_CASE("the list of services has the tags of all instances, in order") {
  prng random(tests::seed() + 4173);
  storage::state state;
  for (modify_index at = 1; at < 1000; ++at) {
    model::change_set changes;
    REQUIRE(storage::apply(state, at, random_change(random), changes)
                .failure.code == errc::ok);
    model::tags_by_service expected;
    state.catalog.each_service_from("", [&](auto&, auto& instance) {
      auto& tags = expected[instance->name];
      for (auto& tag : instance->tags)
        if (std::ranges::count(tags, tag) == 0)
          tags.push_back(tag);
      return true;
    });
    REQUIRE(state.catalog.service_tags({}) == expected);
  }
}

TEST_CASE(
    "the list of services walks only through the services that have changed") {
  storage::state state;
  auto add = [&](const char* name, const char* tag) {
    model::catalog_register command;
    command.node.name = "n";
    command.node.address = "10.0.0.1";
    command.service.emplace().tags = {tag};
    command.service->id = command.service->name = name;
    model::change_set changes;
    REQUIRE(storage::apply(state, state.applied + 1, command, changes)
                .failure.code == errc::ok);
  };
  add("db", "a");
  add("web", "b");
  const auto earlier = state.catalog;
  const auto listed = earlier.service_tags({});
  add("web", "c");
  const auto totals = state.catalog.instance_counts().totals();
  CHECK(totals.at("db").tag_order->tags == listed.at("db"));
  CHECK(state.catalog.service_tags({}).at("web").front() == "c");
  CHECK(earlier.service_tags({}) == listed);
}

} // namespace tag_census_test
