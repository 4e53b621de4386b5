#include "http/records/mesh/encode_stored.hpp"

#include "http/records/mesh/permissions.hpp"

#include <doctest/doctest.h>

namespace encode_stored_test {

using namespace praetor;
using namespace praetor::http;

TEST_CASE("an upstream is stored with the bytes of earlier releases") {
  const std::vector<model::upstream> upstreams = {{"service",
                                                   "n",
                                                   "p",
                                                   "east",
                                                   "a<b",
                                                   "dc",
                                                   "::1",
                                                   5,
                                                   "/s",
                                                   "600",
                                                   {R"({"k":1})"},
                                                   {"local"}}};
  auto stored = to_stored(upstreams);
  CHECK(stored.text ==
        R"([{"DestinationType":"service","DestinationNamespace":"n",)"
        R"("DestinationPartition":"p","DestinationPeer":"east",)"
        R"("DestinationName":"a\u003cb","Datacenter":"dc",)"
        R"("LocalBindAddress":"::1","LocalBindPort":5,)"
        R"("LocalBindSocketPath":"/s","LocalBindSocketMode":"600",)"
        R"("Config":{"k":1},"MeshGateway":{"Mode":"local"}}])");
  CHECK(stored.decode() == upstreams);
}

TEST_CASE("an empty value has no stored text, except a JWT requirement") {
  CHECK(to_stored(model::exposure{}).empty());
  CHECK(to_stored(std::vector<model::upstream>()).empty());
  CHECK(stored_requirement(model::jwt_requirement{}).text == "{}");
}

TEST_CASE("a stored JWT requirement that cannot be parsed fails closed") {
  CHECK(requires_jwt({R"({"Providers":[{"Name":"a"}]})"}));
  CHECK(requires_jwt({R"({"Provi)"}));
  CHECK_FALSE(requires_jwt({"{}"}));
  CHECK_FALSE(requires_jwt({}));
}

} // namespace encode_stored_test
