#include "dns/stale_mark.hpp"

#include "dns/recursion.hpp"
#include "tests/unit/dns/fake_catalogue.hpp"
#include "tests/unit/dns/packets.hpp"

namespace praetor::dns::stale_mark_test {

using namespace std::string_literals;

std::string response_to(const std::string& query) {
  fake_catalogue catalog;
  catalog.add_node("n", "10.9.9.9");
  for (int host = 1; host <= 50; ++host)
    catalog.add("n", "db", host, "10.0.0." + std::to_string(host));
  prng chance{1};
  return answer(query, transport::udp, {}, catalog, chance).bytes;
}

std::string marked(std::string response, const std::string& query,
                   transport via = transport::udp) {
  mark_stale(response, query, via);
  return response;
}

TEST_CASE("a stale response gets one extended error after its other options") {
  const auto subnet = "\0\x08\0\x05\0\1\x08\0\x0a"s;
  for (auto [name, info] : {std::pair{"db.service.consul", '\3'},
                            std::pair{"no.service.consul", '\x13'}}) {
    auto query =
        make_query(name, type::a, {.udp_size = 1232, .options = subnet});
    auto response = marked(response_to(query), query);
    CHECK(read(response).options == subnet + "\0\x0f\0\2\0"s + info);
    CHECK(read(response).answers == read(response_to(query)).answers);
    CHECK(marked(response, query) == response);
  }
}

TEST_CASE("failures and responses without EDNS are not marked as stale") {
  auto plain = make_query("db.service.consul", type::a);
  CHECK(marked(response_to(plain), plain) == response_to(plain));
  auto query = make_query("db.service.consul", type::a, {.udp_size = 1232});
  for (const auto& response :
       {server_failure(query, false), ""s, response_to(query).substr(0, 40)})
    CHECK(marked(response, query) == response);
}

TEST_CASE("the stale mark never exceeds the client's size limit") {
  for (unsigned limit = 600; limit < 616; ++limit) {
    auto query = make_query("db.service.consul", type::a, {.udp_size = limit});
    auto response = response_to(query);
    const auto longer = response.size() + 6;
    CHECK(marked(response, query).size() ==
          (longer <= limit ? longer : response.size()));
    CHECK(marked(response, query, transport::tcp).size() == longer);
  }
}

} // namespace praetor::dns::stale_mark_test
