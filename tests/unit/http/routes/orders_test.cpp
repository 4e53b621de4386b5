#include "http/routes/orders.hpp"

#include "tests/unit/http/routing.hpp"

namespace orders_routes_test {

using namespace praetor::http;

TEST_CASE("an agent reads an order as its server was given it") {
  tests::site here;
  for (std::string target :
       {"/v1/operator/node/deregister?node=a%26b",
        "/v1/operator/node/weights?if-passing=3&if-warning=0&"
        "service-id=web%2F1&node=a",
        "/v1/operator/node/maintenance?reason=x%3Dy&enable=true&node=a"})
    CHECK(routes::target_of(here.agent<agent::order>("PUT", target)) == target);
}

TEST_CASE("an order that lacks a part is refused by its name") {
  auto reply = [](const std::string& rest) {
    return tests::site().reply("PUT", "/v1/operator/node/" + rest);
  };
  CHECK(reply("deregister") == "400 Missing node");
  CHECK(reply("deregister?node=a&service-id=") == "400 Missing service-id");
  CHECK(reply("weights?node=a&if-passing=1&if-warning=1") ==
        "400 Missing service-id");
  CHECK(reply("weights?node=a&service-id=b&if-passing=x") ==
        "400 Invalid value for if-passing: must be an integer");
  CHECK(reply("maintenance?node=a") ==
        "400 Invalid value for enable: must be true or false");
}

} // namespace orders_routes_test
