// The settings `multiple_tags` and `weighted_order`.

#include "dns/recursion.hpp"
#include "dns/selection.hpp"
#include "tests/unit/dns/fake_catalogue.hpp"
#include "tests/unit/dns/packets.hpp"

#include <doctest/doctest.h>

#include <set>

namespace options_test {

using namespace praetor;
using namespace praetor::dns;

/// Instances of the service `db`, identified by the last byte of their address.
struct database : fake_catalogue {
  mutable selection_cache cache;
  settings rules{.multiple_tags = true, .weighted_order = true};
  supplement more;
  prng chance{7};

  database() { add_node("n", "10.9.9.9"); }
  selection_cache* selections() const override { return &cache; }

  model::service& add_host(int host, int weight, const char* status = nullptr) {
    auto& instance =
        add("n", "db", host, "10.0.0." + std::to_string(host), {}, status);
    instance.weights = {.passing = weight, .warning = 0};
    return instance;
  }
  std::string response(const std::string& name, unsigned kind = type::a) {
    return answer(make_query(name + ".consul", kind), transport::udp, rules,
                  *this, chance, more)
        .bytes;
  }
  std::set<int> hosts(const std::string& tags) {
    std::set<int> found;
    for (const auto& address : addresses_in(response(tags + ".db.service")))
      found.insert(address.bytes[3]);
    return found;
  }
  void expect_first(const std::map<int, int>& percentages,
                    const std::string& name = "db.service",
                    unsigned kind = type::a) {
    std::map<int, int> counts;
    for (int i = 0; i < 1000; ++i)
      ++counts[addresses_in(response(name, kind)).at(0).view().back()];
    for (auto [host, percent] : percentages)
      CHECK(std::abs(counts[host] - 10 * percent) <= (percent == 0 ? 0 : 50));
  }
};

TEST_CASE_FIXTURE(database, "a name lists several tags, which may have dots") {
  add_host(1, 1).tags = {"Primary", "eu", "v1", "v1.2"};
  add_host(2, 1).tags = {"replica", "eu", "v1.2", ""};
  add_host(3, 1).tags = {"primary.eu", "e", "u"};
  CHECK(hosts("primary.eu") == std::set{1, 3});
  CHECK(hosts("EU.primary") == std::set{1});
  CHECK(hosts("v1.2.eu") == std::set{1, 2});
  CHECK(hosts("eu.v1.2.replica.eu") == std::set{2});
  CHECK(hosts("eu") == std::set{1, 2});
  CHECK(hosts("2.v1").empty());
  CHECK(hosts("primary.replica").empty());
  rules.multiple_tags = false;
  CHECK(hosts("primary.eu") == std::set{3});
}

TEST_CASE_FIXTURE(database, "weights hold in truncated answers") {
  add_host(1, 120);
  add_host(2, 20);
  add_host(2, 20);
  add_host(3, 1000, "warning");
  add_host(4, 1000, "critical");
  for (int host = 10; host < 50; ++host)
    add_host(host, 1);
  add_host(5, 3000).address = "2001:db8::5";
  add_host(6, 1000).address = "2001:db8::6";
  for (int limit : {0, 1}) {
    rules.a_record_limit = limit;
    expect_first({{1, 60}, {2, 20}, {3, 0}, {4, 0}});
  }
  expect_first({{5, 75}}, "db.service", type::aaaa);
  rules.weighted_order = false;
  expect_first({{1, 2}});
}

TEST_CASE_FIXTURE(database, "instances with weight 0 stay in the answer") {
  add_host(1, 1, "warning");
  add_host(2, 1, "warning");
  expect_first({{1, 50}, {2, 50}});
  CHECK(addresses_in(response("db.service")).size() == 2);
}

TEST_CASE_FIXTURE(database, "weights order the nearest instances of a query") {
  add_host(1, 3);
  add_host(2, 1);
  add_host(3, 6);
  prepared_result prepared{.entries = service("db")};
  more.prepared = &prepared;
  expect_first({{1, 30}, {3, 60}}, "db.query");
  prepared.filter = std::make_shared<instance_filter>(instance_filter{
      "near", [](const auto&) { return true; },
      [](const auto& entry) { return entry.service->port == 3 ? 1.F : 0.F; }});
  expect_first({{1, 75}, {3, 0}}, "db.query");
}

TEST_CASE("weighted draws return each instance once") {
  weight_table table;
  for (int weight : {5, 0, 65535, 1, 2})
    add_weight(table, static_cast<std::uint32_t>(weight), weight);
  prng chance{1};
  for (int round = 0; round < 50; ++round) {
    weighted_draws draws;
    std::multiset<std::uint32_t> drawn;
    while (auto position = draws.next(table, chance))
      drawn.insert(*position);
    CHECK(drawn == std::multiset<std::uint32_t>{1, 2, 5, 65535});
  }
}

} // namespace options_test
