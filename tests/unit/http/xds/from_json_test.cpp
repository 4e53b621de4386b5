#include "http/xds/from_json.hpp"

#include "http/json/read.hpp"
#include "http/xds/schema.hpp"

#include <doctest/doctest.h>

#include <set>

namespace xds_from_json_test {

using namespace praetor::http;
using praetor::protobuf::message;

std::string cluster_of(std::string_view text) {
  auto given = parse_json(text);
  REQUIRE(given);
  auto made = xds::from_json("Cluster", *given);
  return made ? made->bytes() : made.failure().text;
}

TEST_CASE("fields of Envoy are known in both spellings of protobuf's JSON") {
  auto wanted =
      message().string(1, "a").explicit_varint(2, 1).duration_ms(4, 1500);
  CHECK(cluster_of(R"({"name":"a","type":"STRICT_DNS",
    "connect_timeout":"1.5s"})") == wanted.bytes());
  CHECK(cluster_of(R"({"name":"a","type":"STRICT_DNS",
    "connectTimeout":"1.5s"})") == wanted.bytes());
}

TEST_CASE("an error in an escape hatch names the way to its field") {
  CHECK(cluster_of(R"({"load_assignment":{"cluster_name":1}})") ==
        "load_assignment: cluster_name: the value has the wrong type");
  CHECK(cluster_of(R"({"type":"ODD"})") ==
        "type: must be an enum name such as STATIC");
  CHECK(cluster_of(R"({"transport_socket":{"typed_config":[1]}})") ==
        "transport_socket: typed_config: @type is missing");
}

TEST_CASE("the schema has every type that one of its fields names") {
  std::set<std::string> seen;
  std::vector<std::string> open = {"Listener", "Cluster", "Tracing"};
  while (!open.empty()) {
    auto type = open.back();
    open.pop_back();
    for (auto& one : xds::schema_of(type)) {
      auto name = one.type.substr(one.type.starts_with('*') ? 1 : 0);
      if (name >= "A" && name < "a" && seen.insert(name).second)
        open.push_back(name);
    }
  }
  CHECK(seen.size() > 50);
}

} // namespace xds_from_json_test
