#include "tests/support/gossip_world.hpp"
#include "tests/support/seed.hpp"

#include <doctest/doctest.h>

namespace praetor::gossip::reconnecting_test {

using namespace std::chrono_literals;

// The servers 0 and 1 with the clients 2 and 3, and a server of another pool.
struct two_pools : tests::gossip_world {
  static constexpr std::size_t client = 3;
  static constexpr std::size_t other_server = 4;
  std::map<std::string, member> remembered;

  explicit two_pools(std::uint64_t run = 0, settings chosen = lan_settings())
      : gossip_world(std::move(chosen), tests::seed() + 9400 + run) {
    for (const char* role : {"consul", "consul", "node", "node", "consul"})
      add({{"role", role}, {"id", std::to_string(size())}});
    for (std::size_t i = 1; i <= client; ++i)
      join(i, 0);
    this->run(10s);
    remembered = core(client).members();
    remembered.erase(name(client));
  }
  std::size_t replace(std::size_t dead, bool keeps_name = true) {
    const auto former = core(dead).self();
    crash(dead);
    return add_as({keeps_name ? former.name : "newcomer", former.at,
                   merge_tags(former.tags, {{"id", std::to_string(size())}}),
                   100});
  }
  void restart_client() {
    crash(client);
    restart(client);
    for (const auto& [name, known] : remembered)
      rejoin(client, known);
  }
};

TEST_CASE("a reused address never merges two pools") {
  for (unsigned run = 0; run < 48; ++run) {
    CAPTURE(run);
    two_pools pools(run);
    const std::size_t dead = 1 + (run & 1U);
    pools.power_off(dead);
    pools.run(20s * (run / 16));
    const auto newcomer = pools.replace(dead, (run & 2U) != 0);
    // Its own server may be late.
    pools.put_on_side(two_pools::other_server, (run & 4U) != 0 ? 1 : 0);
    pools.join(newcomer, two_pools::other_server);
    if ((run & 8U) != 0)
      pools.restart_client();
    REQUIRE(pools.core(0).set_tags(
        merge_tags(pools.core(0).self().tags, {{"rumour", "1"}}), pools.now()));
    pools.run(2min);
    pools.heal();
    pools.join(newcomer, two_pools::other_server);
    pools.run(2min);
    pools.check_invariants();
    CHECK(pools.core(newcomer).members().size() == 2);
    CHECK(pools.core(0).members().size() == 4);
    CHECK(pools.core(two_pools::client).present() == 3);
  }
}

TEST_CASE_FIXTURE(two_pools, "a rebuilt host without join addresses returns") {
  const auto rebuilt = replace(0);
  CHECK(run_until([&] { return core(rebuilt).present() == 4; }, 10min));
}

TEST_CASE_FIXTURE(two_pools, "clients find servers that were all rebuilt") {
  const auto first = replace(0);
  join(replace(1), first);
  crash(2);
  span limit = 10min;
  SUBCASE("by a reconnect") {}
  SUBCASE("after a restart") {
    restart_client();
    limit = 1s;
  }
  CHECK(run_until([&] { return core(first).find(name(client)) != nullptr; },
                  limit));
}

TEST_CASE_FIXTURE(two_pools, "hosts rejoin at each other's addresses") {
  const auto first = core(0).self();
  const auto second = core(1).self();
  const auto third = core(2).self();
  for (std::size_t i = 0; i <= client; ++i)
    crash(i);
  add_as({second.name, first.at, merge_tags(second.tags, {}), 100});
  const auto moved =
      add_as({third.name, second.at, merge_tags(third.tags, {}), 100});
  rejoin(moved, first);
  rejoin(moved, second);
  CHECK(run_until([&] { return core(moved).present() == 2; }, 1s));
}

TEST_CASE("a rebuilt host that has yet to find its servers is not pulled in") {
  auto chosen = lan_settings();
  chosen.has_join_addresses = true;
  two_pools pools(0, chosen);
  const auto rebuilt = pools.replace(2);
  pools.run(10min);
  CHECK(pools.core(rebuilt).members().size() == 1);
}

TEST_CASE_FIXTURE(two_pools, "an explicit join merges two pools") {
  join(other_server, client);
  CHECK(run_until([&] { return is_converged(); }, 1min));
}

} // namespace praetor::gossip::reconnecting_test
