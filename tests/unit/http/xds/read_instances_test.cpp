#include "http/xds/responses.hpp"

#include <doctest/doctest.h>

namespace praetor::http::xds::read_instances_test {

TEST_CASE("an endpoint's WAN address may lack its host or its port") {
  auto dialed = [](const std::string& wan) {
    auto endpoints = read_instances(
        R"([{"Node":{"Address":"lan","TaggedAddresses":{"wan":"node"}},)"
        R"("Service":{"Port":1,"TaggedAddresses":{"wan":)" +
            wan + "}}}]",
        false, true);
    REQUIRE(endpoints);
    return endpoints->at(0).address + ":" +
           std::to_string(endpoints->at(0).port);
  };
  CHECK(dialed(R"({"Address":"wan","Port":0})") == "wan:1");
  CHECK(dialed(R"({"Address":"","Port":2})") == "node:2");
}

} // namespace praetor::http::xds::read_instances_test
