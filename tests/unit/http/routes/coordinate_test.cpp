#include "tests/unit/http/routing.hpp"

namespace coordinate_test {

using namespace praetor;
using namespace praetor::http;

using http::tests::site;

std::string body_with(const std::string& coordinate) {
  return R"({"Node":"n","Segment":"s","Coord":)" + coordinate + "}";
}

TEST_CASE("a coordinate is read with all it has") {
  auto where = site()
                   .agent<agent::update_coordinate>(
                       "PUT", "/v1/coordinate/update",
                       body_with(R"({"Vec":[1,2,3,4,5,6,7,8.5],"Error":1.25,)"
                                 R"("Adjustment":-0.5,"Height":0.01})"))
                   .where;
  CHECK(where.node == "n");
  CHECK(where.segment == "s");
  CHECK(where.place.vector[0] == 1);
  CHECK(where.place.vector[7] == 8.5);
  CHECK(where.place.error == 1.25);
  CHECK(where.place.adjustment == -0.5);
  CHECK(where.place.height == 0.01);
}

TEST_CASE("a coordinate that is none is refused in Go's words") {
  site here;
  auto put = [&](const std::string& body) {
    return here.reply("PUT", "/v1/coordinate/update", body);
  };
  CHECK(put("") == "400 Request decode failed: EOF");
  CHECK(put(R"({"Bogus":1})") ==
        "400 Request decode failed: json: unknown field \"Bogus\"");
  CHECK(put(R"({"Node":5})") ==
        "400 Request decode failed: json: cannot unmarshal number into Go "
        "struct field CoordinateUpdateRequest.Node of type string");
  CHECK(put(body_with(R"({"Vec":[1,"x"]})")) ==
        "400 Request decode failed: json: cannot unmarshal string into Go "
        "struct field Coordinate.Coord.Vec of type float64");
  CHECK(put(body_with(R"({"Vec":[1,2]})")) == "500 incompatible coordinate");
  CHECK(put(body_with("null")) == "500 incompatible coordinate");
  CHECK(put(body_with(R"({"Vec":[1,2,3,4,5,6,7,8,9]})")) ==
        "500 incompatible coordinate");
  CHECK(put(R"({"Datacenter":"nowhere"})") == "500 No path to datacenter");
}

TEST_CASE("coordinates are read of all nodes or of one, in any segment") {
  site here;
  auto all = here.wanted<read_action>("GET", "/v1/coordinate/nodes?ns=x");
  CHECK(all.query.kind == model::query_kind::coordinate_list);
  CHECK(!all.query.segment);
  CHECK(!all.tells_consistency);
  auto one = here.wanted<read_action>("GET", "/v1/coordinate/node/a?segment=");
  CHECK(one.query.kind == model::query_kind::coordinate_node);
  CHECK(one.query.name == "a");
  CHECK(one.query.segment == "");
  here.agent<agent::datacenter_coordinates>("GET",
                                            "/v1/coordinate/datacenters");
}

TEST_CASE("what is near to the agent is near to its node") {
  site here;
  auto near = [&](const std::string& target) {
    return here.wanted<read_action>("GET", target).query.near;
  };
  CHECK(near("/v1/catalog/nodes") == "");
  CHECK(near("/v1/catalog/nodes?near=a") == "a");
  CHECK(near("/v1/catalog/service/web?near=_agent") == "n1");
  CHECK(near("/v1/health/service/web?near=_agent") == "n1");
  CHECK(near("/v1/health/state/any?near=b") == "b");
}

} // namespace coordinate_test
