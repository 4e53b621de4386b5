#include "dns/replay.hpp"

#include "dns/recursion.hpp"
#include "tests/unit/dns/fake_catalogue.hpp"

#include <doctest/doctest.h>
#include <set>

namespace dns_replay_test {

using namespace praetor;
using enum dns::transport;

TEST_CASE("a replay equals the server's response to the new query") {
  dns::fake_catalogue catalog;
  catalog.add_node("n", "10.9.9.9");
  catalog.add("n", "db", 80, "10.0.0.1");
  prng chance{1};
  for (const auto* name :
       {"db.service.consul", "n.node.consul", "absent.service.consul"})
    for (auto type : {dns::type::a, dns::type::aaaa, dns::type::srv}) {
      auto first = dns::make_address_query(name, type);
      auto second = first;
      dns::set_id(second, 77);
      second[dns::header_size + 1] ^= 0x20; // another letter case
      auto key_of = [](std::string_view packet) {
        dns::query_message query;
        REQUIRE(decode_query(packet, query) == dns::decoded::query);
        return dns::question_key(query);
      };
      CHECK(key_of(first) == key_of(second));
      CHECK(key_of(dns::query_for_key(key_of(first))) == key_of(first));
      auto response = dns::answer(first, udp, {}, catalog, chance).bytes;
      CHECK(dns::replay(second, tcp, {}, response, chance) ==
            dns::answer(second, tcp, {}, catalog, chance).bytes);
      response.pop_back();
      CHECK(dns::replay(second, tcp, {}, response, chance).empty());
    }
}

TEST_CASE(
    "replays over UDP take turns with all instances and their addresses") {
  dns::fake_catalogue catalog;
  catalog.add_node("n", "10.9.9.9");
  for (int host = 1; host <= 20; ++host)
    catalog.add("n", "db", host, "10.0.0." + std::to_string(host));
  prng chance{1};
  auto query = dns::make_address_query("db.service.consul", dns::type::srv);
  auto response = dns::answer(query, tcp, {}, catalog, chance).bytes;
  std::set<int> ports;
  for (int i = 0; i < 200; ++i) {
    auto packet = dns::replay(query, udp, {}, response, chance);
    REQUIRE(packet.size() <= dns::plain_udp_size_max);
    for (const auto& target : dns::decode_srv_response(packet).targets) {
      REQUIRE(target.address == "10.0.0." + std::to_string(target.port));
      ports.insert(target.port);
    }
  }
  CHECK(ports.size() == 20);
}

} // namespace dns_replay_test
