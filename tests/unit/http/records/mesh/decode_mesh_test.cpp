#include "http/records/mesh/decode_mesh.hpp"

#include "http/records/mesh/encode_mesh.hpp"

#include <doctest/doctest.h>

namespace decode_mesh_test {

using namespace praetor;
using namespace praetor::http;

// The entry as clients are shown it, without its indexes; or its fault.
std::string shown(const std::string& fields) {
  auto entry = read_config_entry("{" + fields + "}");
  if (!entry)
    return entry.failure().text;
  std::string text;
  json_writer json(text);
  write(json, *entry);
  constexpr std::string_view indexes = ",\"CreateIndex\":0,\"ModifyIndex\":0}";
  REQUIRE(text.ends_with(indexes));
  return text.substr(0, text.size() - indexes.size()) + "}";
}

const std::string defaults = R"("Kind":"service-defaults","Name":"x",)";

TEST_CASE("names are read with underscores and without") {
  CHECK(shown(R"("kind":"service-defaults","name":"a","protocol":"HTTP",
      "mesh_gateway":{"mode":"local"},"external_sni":"x","expose":{
      "checks":true,"paths":[{"listener_port":1,"path":"/"}]})") ==
        R"({"Kind":"service-defaults","Name":"a","Protocol":"http",)"
        R"("TransparentProxy":{},)"
        R"("MeshGateway":{"Mode":"local"},"Expose":{"Checks":true,"Paths":[)"
        R"({"ListenerPort":1,"Path":"/","ParsedFromCheck":false}]},)"
        R"("ExternalSNI":"x"})");
  CHECK(shown(R"("Kind":"terminating-gateway","Name":"t","services":[)"
              R"({"name":"a","ca_file":"c"}])") ==
        R"({"Kind":"terminating-gateway","Name":"t","Services":[)"
        R"({"Name":"a","CAFile":"c"}]})");
}

TEST_CASE("values become what they should be, if they can") {
  auto expose = [](const char* value) {
    return shown(defaults + "\"Expose\":" + value);
  };
  auto with = [](const std::string& inner) {
    return R"({"Kind":"service-defaults","Name":"x","Protocol":"",)"
           R"("TransparentProxy":{},"MeshGateway":{},"Expose":)" +
           inner + "}";
  };
  CHECK(expose(R"({"Checks":"T"})") == with(R"({"Checks":true})"));
  CHECK(expose(R"({"Checks":""})") == with("{}"));
  CHECK(expose(R"([{"Checks":1}])") == with(R"({"Checks":true})"));
  CHECK(expose(R"({"Paths":{"LocalPathPort":"5"}})") ==
        with(R"({"Paths":[{"LocalPathPort":5,"ParsedFromCheck":false}]})"));
  auto sni = [](const char* value) {
    auto entry =
        read_config_entry("{" + defaults + "\"ExternalSNI\":" + value + "}");
    REQUIRE(entry);
    return std::get<model::service_defaults>(entry->body).external_sni;
  };
  CHECK(sni("true") == "1");
  CHECK(sni("1.5") == "1.5");
  CHECK(sni("1e21") == "1000000000000000000000");
}

TEST_CASE("what cannot be is told at once, in order") {
  const std::string begins = "1 error(s) decoding:\n\n* ";
  CHECK(shown(defaults + R"("MeshGateway":"zap")") ==
        begins + "'MeshGateway' expected a map, got 'string'");
  CHECK(shown(defaults + R"("ExternalSNI":[1,2])") ==
        begins + "'ExternalSNI' expected type 'string', got unconvertible type "
                 "'[]interface {}'");
  CHECK(shown(defaults + R"("Expose":{"Checks":"zz","Paths":[
      {"ListenerPort":"q","LocalPathPort":{}}]})") ==
        "3 error(s) decoding:\n\n* 'Expose.Paths[0].LocalPathPort' expected "
        "type 'int', got unconvertible type 'map[string]interface {}'\n* "
        "cannot parse 'Expose.Checks' as bool: strconv.ParseBool: parsing "
        "\"zz\": invalid syntax\n* cannot parse 'Expose.Paths[0].ListenerPort' "
        "as int: strconv.ParseInt: parsing \"q\": invalid syntax");
  CHECK(shown(R"("Kind":"service-resolver","ConnectTimeout":"zz")") ==
        begins + "error decoding 'ConnectTimeout': time: invalid duration "
                 "\"zz\"");
}

TEST_CASE("unknown names are told with their places") {
  CHECK(shown(defaults + R"("Bogus":1)") ==
        "1 error occurred:\n\t* invalid config key \"Bogus\"\n\n");
  CHECK(shown(defaults + R"("MeshGateway":{"X":1})") ==
        "1 error occurred:\n\t* invalid config key \"MeshGateway.X\"\n\n");
  CHECK(shown(defaults + R"("Namespace":"x")") ==
        "1 error occurred:\n\t* invalid config key \"Namespace\", namespaces "
        "are a consul enterprise feature\n\n");
  CHECK(shown(defaults + R"("CreateIndex":1,"ModifyIndex":2)")
            .starts_with("{\"Kind\""));
}

TEST_CASE("lists that were given empty are shown so") {
  const std::string router = R"("Kind":"service-router","Name":"x")";
  CHECK(shown(router) == "{" + router + R"(,"Routes":null})");
  CHECK(shown(router + R"(,"Routes":[])") == "{" + router + R"(,"Routes":[]})");
  CHECK(shown(router + R"(,"Routes":[{"Destination":{"RequestTimeout":)"
                       R"(5000000000,"NumRetries":-1}},{}])") ==
        "{" + router +
            R"(,"Routes":[{"Destination":{"RequestTimeout":"5s",)"
            R"("NumRetries":4294967295}},{}]})");
}

TEST_CASE("weights have two digits behind the point") {
  CHECK(shown(R"("Kind":"service-splitter","Name":"x","Splits":[)"
              R"({"Weight":33.333},{"Weight":"66.667"}])") ==
        R"({"Kind":"service-splitter","Name":"x","Splits":[)"
        R"({"Weight":33.33},{"Weight":66.67}]})");
}

TEST_CASE("the configuration of proxies is free") {
  const std::string proxy = R"("Kind":"proxy-defaults","Name":"global",)";
  auto with = [&](const char* config) {
    return "{" + proxy + "\"Config\":" + config +
           R"(,"TransparentProxy":{},"MeshGateway":{},"Expose":{},)"
           R"("AccessLogs":{}})";
  };
  CHECK(shown(proxy + R"("Config":{"b":{"c":[1.5]},"a":1})") ==
        with(R"({"a":1,"b":{"c":[1.5]}})"));
  CHECK(shown(proxy + R"("Config":[{"a":1},{"b":2}])") ==
        with(R"({"a":1,"b":2})"));
  CHECK(shown(R"("Kind":"proxy-defaults")") == with("null"));
}

TEST_CASE("an intention is read as strictly as Go reads it") {
  auto made = read_intention(R"({"SourceNS":"x","SourceName":"a",
      "DestinationName":"b","Action":"allow","Meta":{"k":"v"},
      "Precedence":3})");
  REQUIRE(made);
  CHECK(made->source == model::intention_end{"x", "a"});
  CHECK(made->meta.at("k") == "v");
  CHECK(read_intention(R"({"Bogus":1})").failure().text ==
        "json: unknown field \"Bogus\"");
  CHECK(read_intention(R"({"SourceName":5})").failure().text ==
        "json: cannot unmarshal number into Go struct field .SourceName of "
        "type string");
}

} // namespace decode_mesh_test
