#include "dns/drawer.hpp"

#include "tests/unit/dns/fake_catalogue.hpp"
#include "tests/unit/dns/packets.hpp"

#include <doctest/doctest.h>

#include <set>

namespace drawer_test {

using namespace praetor;
using namespace praetor::dns;

/// Counts the instances that queries examine, and hides the one on port 0.
struct large_service : fake_catalogue {
  mutable selection_cache cache;
  int examined = 0;
  instance_filter filter{"", [this](const model::service_entry& entry) {
                           ++examined;
                           return entry.service->port != 0;
                         }};
  prng chance{7};

  large_service() {
    for (int i = 0; i < 250; ++i) {
      auto name = "n" + std::to_string(i);
      add_node(name, "10.0.0." + std::to_string(i));
      add(name, "web", i, "", {i < 6 ? "rare" : "usual"});
      add(name, "failing", i, "", {}, i < 3 ? "passing" : "critical");
      add(name, "hosts", i, name + ".example.com");
      add(name, "shared", i, "10.1.0.1");
    }
  }
  const instance_filter* visibility() const override { return &filter; }
  selection_cache* selections() const override { return &cache; }

  read_reply ask(const std::string& name, unsigned type = type::a) {
    examined = 0;
    return read(answer(make_query(name + ".service.consul", type),
                       transport::udp, {}, *this, chance)
                    .bytes);
  }
};

TEST_CASE("a lazy shuffle draws each number once, and respects its bound") {
  prng chance{1};
  lazy_shuffle order(40);
  std::set<std::size_t> drawn;
  for (std::size_t end : {5u, 30u, 40u}) {
    while (order.drawn() < end)
      drawn.insert(order.draw(end, chance));
    CHECK(drawn.size() == end);
    CHECK(*drawn.rbegin() == end - 1);
  }
}

TEST_CASE_FIXTURE(large_service, "a repeated query examines few instances") {
  auto expect = [&](const std::string& name, unsigned type,
                    std::size_t answers) {
    CAPTURE(name);
    CHECK(ask(name, type).answers.size() == answers);
    auto repeated = ask(name, type);
    CHECK(repeated.code == 0);
    CHECK(repeated.answers.size() == answers);
    CHECK(examined < 20);
  };
  expect("web", type::a, 3);
  expect("web", type::aaaa, 0);
  expect("failing", type::a, 2);
  expect("failing", type::srv, 2);
  expect("hosts", type::a, 1);
  expect("shared", type::a, 1);
}

TEST_CASE_FIXTURE(large_service,
                  "a cached selection is still drawn at random") {
  std::set<std::string> first_answers;
  for (int i = 0; i < 50; ++i)
    first_answers.insert(ask("rare.web").answers.at(0));
  CHECK(first_answers.size() == 5);
  CHECK_FALSE(first_answers.contains("rare.web.service.consul 0 A 10.0.0.0"));
  CHECK(ask("absent.web").code == static_cast<unsigned>(rcode::name_error));
  filter = {"another token", [](const auto&) { return false; }};
  CHECK(ask("rare.web").code == static_cast<unsigned>(rcode::name_error));
}

TEST_CASE_FIXTURE(large_service, "hidden servers are not name servers") {
  add("n0", "consul", 0);
  add("n1", "consul", 1);
  auto response =
      answer(make_query("consul", type::ns), transport::udp, {}, *this, chance);
  CHECK(read(response.bytes).answers.size() == 1);
}

} // namespace drawer_test
