#include "http/json/write.hpp"
#include "http/records/decode.hpp"
#include "http/records/definitions/later_records.hpp"

#include <doctest/doctest.h>

namespace later_records_test {

using namespace praetor;
using namespace praetor::http;

bool has(const std::string& text, std::string_view part) {
  CAPTURE(text);
  return text.find(part) != std::string::npos;
}

template <class Write>
std::string written(Write write) {
  std::string text;
  json_writer json(text);
  write(json);
  return text;
}

TEST_CASE("an agent cannot add members to the JSON of its records") {
  model::catalog_register command;
  auto& service = command.service.emplace();
  auto& check = command.checks.emplace_back();
  service.later_json.text = R"({"Locality":{"Region":"r"}})";
  check.definition.edit()->later_json.text = R"({"Interval":"1s"})";
  CHECK(check_later_fields(command));
  auto proxy = service.proxy.edit();
  auto definition = check.definition.edit();
  for (auto* json : {&command.node.later_json.text, &service.later_json.text,
                     &proxy->later_json.text, &definition->later_json.text})
    for (auto* invalid :
         {R"({"Address":"a"})", R"({"Locality":1})", "[", "1"}) {
      auto valid = std::exchange(*json, invalid);
      CHECK_FALSE(check_later_fields(command));
      *json = valid;
    }
}

TEST_CASE("a registration keeps the fields that later releases know") {
  auto read = read_catalog_registration(R"({"Node":"a","Address":"10.0.0.1",
      "Locality":{"Region":"r","Zone":"z"},
      "Service":{"Service":"web","Locality":{"Region":"s"},"Kind":
        "connect-proxy","Proxy":{"Mode":"transparent","TransparentProxy":{
        "OutboundListenerPort":808},"DestinationServiceName":"w"}},
      "Check":{"CheckID":"c","Definition":{"UDP":"10.0.0.1:53",
        "Interval":"5s"}}})");
  REQUIRE(read);
  CHECK(has(written([&](auto& json) { write(json, read->node); }),
            R"("Locality":{"Region":"r","Zone":"z"},"CreateIndex")"));
  auto service =
      written([&](auto& json) { write_node_service(json, *read->service); });
  CHECK(has(service, R"("Locality":{"Region":"s"},"CreateIndex")"));
  CHECK(has(service, R"("Expose":{},"Mode":"transparent",)"
                     R"("TransparentProxy":{"OutboundListenerPort":808}})"));
  CHECK(has(written([&](auto& json) {
              write_catalog_service(json, read->node, *read->service);
            }),
            R"("ServiceLocality":{"Region":"s"})"));
  auto check = written([&](auto& json) { write(json, read->checks[0]); });
  CHECK(has(check, R"("Type":"udp")"));
  CHECK(has(check, R"("UDP":"10.0.0.1:53"})"));
}

TEST_CASE("later fields with a fault are refused with its place") {
  auto read = read_catalog_registration(
      R"({"Node":"a","Locality":{"Region":"r","Planet":"x"}})");
  REQUIRE(!read);
  CHECK(has(read.failure().text, R"(invalid config key "Locality.Planet")"));
  CHECK(!read_catalog_registration(R"({"Node":"a","Zap":1})"));
}

// A server of the first release passes on what a client called so.
TEST_CASE("a record whose later fields are nonsense is written without them") {
  model::node one;
  one.later_json.text = "nonsense";
  CHECK(!has(written([&](auto& json) { write(json, one); }), "nonsense"));
  model::service service;
  service.later_json.text = "[1]";
  CHECK(!has(
      written([&](auto& json) { write_catalog_service(json, one, service); }),
      "[1]"));
}

TEST_CASE("an agent's proxy keeps them as well") {
  auto read = read_agent_service(R"({"Name":"web","Locality":{"Region":"r"},
      "Proxy":{"Mode":"direct","LocalServiceSocketPath":"/run/web"}})");
  REQUIRE(read);
  CHECK(read->service.later_json.text == R"({"Locality":{"Region":"r"}})");
  CHECK(read->service.proxy->later_json.text ==
        R"({"Mode":"direct","LocalServiceSocketPath":"/run/web"})");
}

TEST_CASE("of several ports the default one is that of the service") {
  auto ports = [](const std::string& all) {
    return read_agent_service(R"({"Name":"web","Ports":)" + all + "}");
  };
  auto read = ports(R"([{"Name":"http","Port":80,"Default":true},
                        {"Name":"metrics","Port":90}])");
  REQUIRE(read);
  CHECK(read->service.port == 80);
  CHECK(has(written([&](auto& json) {
              write_agent_service(json, read->service, "");
            }),
            R"("Ports":[{"Default":true,"Name":"http","Port":80},)"));
  for (auto* all : {R"([{"Name":"a","Port":80}])",
                    R"([{"Name":"","Port":80,"Default":true}])",
                    R"([{"Name":"a","Port":70000,"Default":true}])",
                    R"([{"Name":"a","Port":1,"Default":true},
                        {"Name":"a","Port":2}])",
                    R"([{"Name":"a","Port":1,"Default":true},
                        {"Name":"b","Port":2,"Default":true}])"})
    CHECK(!ports(all));
}

} // namespace later_records_test
