#include "actors/dns/dns_cache.hpp"

#include "dns/recursion.hpp"
#include "tests/unit/dns/fake_catalogue.hpp"

#include <doctest/doctest.h>

namespace dns_cache_test {

using namespace praetor;

TEST_CASE("a repeated partial answer favours none of equal instances") {
  constexpr auto udp = dns::transport::udp;
  dns::fake_catalogue catalog;
  catalog.add_node("n", "10.9.9.9");
  for (int host = 0; host < 10; ++host)
    catalog.add("n", "db", host, "10.0.0." + std::to_string(host));
  auto query = dns::make_address_query("db.service.consul");
  actors::dns_cache cache;
  prng chance{1};
  for (int i = 0; i < 200; ++i)
    cache.keep("", query, udp,
               dns::answer(query, udp, {}, catalog, chance).bytes, {}, {},
               true);
  std::map<int, int> first_hosts;
  for (int i = 0; i < 100; ++i) {
    auto reply = cache.find("", query, udp, {}, {}).value_or("");
    ++first_hosts[dns::addresses_in(reply).at(0).bytes[3]];
  }
  CHECK(first_hosts.size() == 3);
  for (auto counted : first_hosts)
    CHECK(counted.second < 60);
}

} // namespace dns_cache_test
