// Service definitions of configuration files, as the agent's API spells them.

#include "http/cli/service_file.hpp"
#include "http/cli/text.hpp"
#include "http/json/hcl.hpp"

#include <doctest/doctest.h>

namespace service_file_test {

using namespace praetor;
using namespace praetor::http;
using namespace praetor::http::cli;

result<std::string> spelled(std::string_view text) {
  auto settings = parse_hcl(text);
  REQUIRE(settings);
  auto found = services_in(*settings);
  if (!found)
    return found.failure();
  std::string out;
  for (auto& one : *found)
    out += compact(one) + "\n";
  return out;
}

TEST_CASE("a check's id is its CheckID, and a single check is the last one") {
  CHECK(*spelled(R"({"service": {"id": "w1", "name": "web",
      "check": {"id": "c1", "ttl": "5s", "token": "t"},
      "checks": [{"id": "c2", "scriptargs": ["x"],
                  "tls_skip_verify": true}]}})") ==
        R"({"ID":"w1","Name":"web","Checks":[{"CheckID":"c2",)"
        R"("ScriptArgs":["x"],)"
        R"("TLSSkipVerify":true},{"CheckID":"c1","TTL":"5s"}]})"
        "\n");
}

TEST_CASE("keys of the user's stay, and blocks of HCL are no lists") {
  CHECK(
      *spelled("service {\n name = \"a\"\n meta { rack_id = \"1\" }\n"
               " tagged_addresses { lan_ipv4 { address = \"::1\" port = 1 } }\n"
               " proxy { config { a_b { c_d = 1 } } upstreams "
               "{ destination_name = \"b\" } }\n"
               " connect { sidecar_service { port = 2 } }\n}\n") ==
      R"({"Name":"a","Meta":{"rack_id":"1"},"TaggedAddresses":{"lan_ipv4":)"
      R"({"Address":"::1","Port":1}},"Proxy":{"Config":{"a_b":{"c_d":1}},)"
      R"("Upstreams":[{"DestinationName":"b"}]},"Connect":{"SidecarService":)"
      R"({"Port":2}}})"
      "\n");
  CHECK(*spelled(R"({"Services": [{"Name": "a"}, {"Name": "b"}]})") ==
        "{\"Name\":\"a\"}\n{\"Name\":\"b\"}\n");
}

TEST_CASE("a key that nobody knows is named with its place") {
  CHECK(spelled(R"({"service": {"name": "a", "prot": 80,
                    "checks": [{"ttl": "1s"}, {"check_id": "c"}]}})")
            .failure()
            .text == "2 errors occurred:\n"
                     "\t* invalid config key service.prot\n"
                     "\t* invalid config key service.checks[1].check_id\n\n");
  CHECK(spelled(R"({"service": [{"name": "a"}, {"name": "b"}]})")
            .failure()
            .text ==
        "1 error occurred:\n"
        "\t* 'service' expected a map, got 'slice'\n\t  Only one \"service\" "
        "block is allowed here. To define several, use \"services\".\n\n");
}

TEST_CASE("a file without a service is refused, unless it has checks only") {
  CHECK(spelled(R"({"ID": "a", "Name": "redis"})")
            .failure()
            .text.starts_with("no service is defined: "));
  CHECK(*spelled(R"({"check": {"id": "c", "ttl": "5s"}})") == "");
  CHECK(*spelled("{}") == "");
}

} // namespace service_file_test
