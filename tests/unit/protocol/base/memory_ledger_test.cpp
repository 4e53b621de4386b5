#include "protocol/base/fair/memory_ledger.hpp"

#include "protocol/base/prng.hpp"

#include <doctest/doctest.h>

#include <map>
#include <string>

namespace praetor::memory_ledger_test {

constexpr std::size_t mib = 1U << 20;
constexpr client_id noisy{1};
constexpr client_id quiet{2};

struct ledger_fixture {
  memory_limits limits{.total_bytes = 100 * mib};
  memory_ledger ledger{limits};
  memory_use use = memory_use::request;
  std::map<char, memory_charge> charges;
  std::string evicted;

  void limit_clients(memory_limits::of_use limit) {
    limits[use] = limit;
    ledger.set_limits(limits);
  }
  void hold(std::string_view names, const memory_holding& holding) {
    for (const char name : names)
      charges.try_emplace(name, ledger, use, [=, this] { evicted += name; })
          .first->second.update(holding);
  }
};

TEST_CASE_FIXTURE(ledger_fixture, "the client that holds the most loses") {
  hold("abc", {noisy, 30 * mib});
  hold("x", {.client = quiet, .bytes = 40 * mib, .awaits_client = true});
  CHECK(evicted == "c");
  CHECK(!charges['c'].update({noisy, 1}));
  CHECK(ledger.held_by(noisy) == 60 * mib);
  CHECK(ledger.rejections() == 1);
}

TEST_CASE_FIXTURE(ledger_fixture, "a stalled reader loses before its token's "
                                  "other clients") {
  const memory_holding unread{noisy, 24 * mib, {}, true};
  hold("s", {noisy, 1024});
  hold("ab", unread);
  hold("c", {noisy, 24 * mib});
  hold("ade", unread); // `a` has read something
  CHECK(evicted == "b");
}

struct connections_fixture : ledger_fixture {
  using enum connection_activity;

  connections_fixture() { ledger.set_limits({.connections = 6}); }
  void connect(std::string_view names, client_id client,
               connection_activity activity) {
    for (const char name : names) {
      charges[name] = {ledger, use, [=, this] { evicted += name; }};
      charges[name].set_activity(activity);
      charges[name].update({client, 1});
    }
  }
};

TEST_CASE_FIXTURE(
    connections_fixture,
    "the client with the most connections loses the one that it needs least") {
  connect("x", quiet, idle);
  connect("a", noisy, busy);
  connect("bc", noisy, watching);
  connect("d", noisy, idle);
  connect("efghi", noisy, busy);
  CHECK(evicted == "dcba");
  charges.erase('i');
  connect("y", quiet, idle);
  CHECK(evicted == "dcba");
}

TEST_CASE_FIXTURE(connections_fixture,
                  "silent connections do not displace a new one") {
  connect("abcdefgh", noisy, opening);
  CHECK(evicted == "ab");
}

TEST_CASE_FIXTURE(connections_fixture, "a connection moves to its token") {
  connect("xyabcd", quiet, idle);
  hold("abcd", {noisy, 1});
  connect("z", quiet, opening);
  CHECK(evicted == "a");
}

TEST_CASE_FIXTURE(ledger_fixture, "a shared body counts once") {
  hold("abcdef", {noisy, 0, {{this, 60 * mib}}});
  hold("x", {quiet, 0, {{this, 60 * mib}}});
  CHECK(evicted.empty());
  CHECK(ledger.total() == 60 * mib);
  CHECK(ledger.held_by(quiet) == 60 * mib);
}

TEST_CASE_FIXTURE(ledger_fixture, "one response may exceed the total limit") {
  hold("a", {noisy, 0, {{&limits, 500 * mib}}, true});
  CHECK(evicted.empty());
  hold("b", {noisy, 0, {{&charges, 500 * mib}}, true});
  CHECK(evicted == "a");
}

TEST_CASE_FIXTURE(ledger_fixture, "a client's own limit spares small requests "
                                  "and a few large ones") {
  limit_clients({.client_bytes = mib});
  hold("mnopqrstuvwxyz", {noisy, large_charge_bytes - 1});
  hold("abcdef", {noisy, 2 * mib});
  CHECK(evicted == "ef");
}

TEST_CASE_FIXTURE(ledger_fixture, "a small probe displaces a large one") {
  use = memory_use::probe;
  limit_clients({.client_bytes = 2 * mib, .client_charges = 3});
  hold("ab", {noisy, mib});
  hold("cde", {noisy, 1024});
  hold("f", {noisy, 1024});
  CHECK(evicted == "baf");
}

TEST_CASE_FIXTURE(ledger_fixture, "registrations leave a reserve, and at least "
                                  "half for connections") {
  limits[memory_use::registration].total_bytes = 80 * mib;
  ledger.set_limits(limits);
  memory_charge registered(ledger, memory_use::registration);
  registered.update({noisy, 80 * mib});
  CHECK(!ledger.admits(memory_use::registration, noisy, 1));
  CHECK(ledger.admits(memory_use::registration, quiet, 10 * mib));
  hold("abc", {quiet, 25 * mib});
  CHECK(evicted == "c");
}

TEST_CASE_FIXTURE(ledger_fixture, "random updates stay within the limit") {
  prng rng(1);
  for (int step = 0; step < 5000; ++step) {
    const auto name = static_cast<char>(rng.below(64));
    use = static_cast<memory_use>(rng.below(3));
    if (rng.below(3) == 0)
      charges.erase(name);
    hold({&name, 1}, {client_id{rng.below(5)},
                      rng.below(32 * mib) >> (step % 12),
                      {{this, rng.below(3) * mib}},
                      rng.below(2) == 0});
    REQUIRE(ledger.total() <= limits.total_bytes);
  }
  CHECK(!evicted.empty());
  charges.clear();
  CHECK(ledger.total() == 0);
}

} // namespace praetor::memory_ledger_test
