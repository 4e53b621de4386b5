#include "http/cli/records.hpp"
#include "http/cli/text.hpp"

#include <boost/json.hpp>
#include <doctest/doctest.h>

namespace record_layout_test {

using namespace praetor;
using namespace praetor::http::cli;
using praetor::http::compact;
using praetor::http::member_of;

boost::json::value json_of(const char* text) {
  auto value = parse_json(text);
  REQUIRE(value);
  return *value;
}

/// What a config entry of that kind would be sent as, or the error.
std::string sent(const char* kind, const char* settings) {
  auto looks = entry_layout(kind);
  REQUIRE(looks);
  auto entry = read_settings(*looks, json_of(settings));
  return entry ? compact(*entry) : entry.failure().text;
}

TEST_CASE("a record has its members in order, empty ones as Go writes them") {
  CHECK(compact(laid_out(policy_layout, json_of(R"({"Name":"p","New":1})"))) ==
        R"({"ID":"","Name":"p","Description":"","Rules":"","Datacenters":null,)"
        R"("Hash":null,"CreateIndex":0,"ModifyIndex":0})");
  CHECK(
      compact(laid_out(token_layout, boost::json::object())) ==
      R"({"CreateIndex":0,"ModifyIndex":0,"AccessorID":"","SecretID":"",)"
      R"("Description":"","Local":false,"CreateTime":"0001-01-01T00:00:00Z"})");
}

TEST_CASE("a time that was never set is left out where it may be") {
  auto token = laid_out(
      token_layout, json_of(R"({"ExpirationTime":"0001-01-01T00:00:00Z"})"));
  CHECK_FALSE(token.contains("ExpirationTime"));
}

TEST_CASE("durations are written as Go writes them, free settings sorted") {
  auto method = laid_out(
      auth_method_layout,
      json_of(R"({"MaxTokenTTL":"90m","Config":{"b":1.0,"a":["x"]}})"));
  CHECK(text_of(method, "MaxTokenTTL") == "1h30m0s");
  CHECK(compact(member_of(method, "Config")) == R"({"a":["x"],"b":1})");
}

TEST_CASE("members of a wrong type count as absent") {
  CHECK(compact(laid_out(binding_rule_layout,
                         json_of(R"({"ID":5,"CreateIndex":"x"})"))) ==
        R"({"ID":"","Description":"","AuthMethod":"","Selector":"",)"
        R"("BindType":"","BindName":"","CreateIndex":0,"ModifyIndex":0})");
}

TEST_CASE("settings may be spelled in both ways and are converted") {
  for (const char* text :
       {R"({"kind":"service-defaults","name":"web","protocol":5,
            "mesh_gateway":[{"mode":"local"}],"external_sni":"x"})",
        R"({"Kind":"service-defaults","Name":"web","Protocol":"5",
            "MeshGateway":{"Mode":"local"},"ExternalSNI":"x"})"})
    CHECK(sent("service-defaults", text) ==
          R"({"Kind":"service-defaults","Name":"web","Protocol":"5",)"
          R"("MeshGateway":{"Mode":"local"},"Expose":{},"ExternalSNI":"x",)"
          R"("CreateIndex":0,"ModifyIndex":0})");
}

TEST_CASE("a list of one stands for its element in free settings") {
  auto entry = read_settings(
      *entry_layout("proxy-defaults"),
      json_of(
          R"({"config":[{"a":["x"],"b":["x","y"],"c":[{"d":[{"e":1}]}]}]})"));
  REQUIRE(entry);
  CHECK(compact(member_of(*entry, "Config")) ==
        R"({"a":"x","b":["x","y"],"c":{"d":{"e":1}}})");
}

TEST_CASE("blocks of one name are maps of records and lists of them") {
  auto resolver = read_settings(
      *entry_layout("service-resolver"),
      json_of(R"({"connect_timeout":"15s","subsets":[{"v2":[{"filter":"b"}]},
                  {"v1":[{"only_passing":true}]}]})"));
  REQUIRE(resolver);
  CHECK(compact(member_of(*resolver, "Subsets")) ==
        R"({"v1":{"OnlyPassing":true},"v2":{"Filter":"b"}})");
  CHECK(text_of(*resolver, "ConnectTimeout") == "15s");
  auto cluster =
      read_settings(*entry_layout("ingress-gateway"),
                    json_of(R"({"listeners":[{"port":"80","protocol":"tcp",
                  "services":[{"name":"a","hosts":"x"}]}]})"));
  REQUIRE(cluster);
  CHECK(compact(member_of(*cluster, "Listeners")) ==
        R"([{"Port":80,"Protocol":"tcp","Services":[{"Name":"a",)"
        R"("Hosts":["x"]}]}])");
}

TEST_CASE("every unknown setting is named with its place") {
  CHECK(sent("service-defaults", R"({"bogus":1})") ==
        "1 error occurred:\n\t* invalid config key \"bogus\"\n\n");
  CHECK(sent("service-defaults",
             R"({"foo":1,"bogus":1,"mesh_gateway":[{"mude":"x"}]})") ==
        "3 errors occurred:\n\t* invalid config key \"MeshGateway.mude\"\n"
        "\t* invalid config key \"bogus\"\n\t* invalid config key \"foo\"\n\n");
}

TEST_CASE("every setting that cannot be read is told") {
  CHECK(sent("ingress-gateway",
             R"({"listeners":[{"port":"abc","protocol":["a","b"]}]})") ==
        "2 error(s) decoding:\n\n* 'Listeners[0].Protocol' expected type "
        "'string', got unconvertible type 'list'\n* cannot parse "
        "'Listeners[0].Port' as int: expected an integer, got \"abc\"");
  CHECK(sent("service-resolver", R"({"connect_timeout":"abc"})") ==
        "1 error(s) decoding:\n\n* error decoding 'ConnectTimeout': time: "
        "invalid duration \"abc\"");
  CHECK(sent("service-defaults", R"({"expose":{"checks":"x"},"meta":5})") ==
        "2 error(s) decoding:\n\n* 'Meta' expected a map, got 'int'\n* cannot "
        "parse 'Expose.Checks' as bool: expected true or false, got \"x\"");
}

TEST_CASE("a record in a file must have the types that the API wants") {
  auto fault = [](const char* text) {
    auto read = read_record(intention_layout, json_of(text));
    return read ? "" : read.failure().text;
  };
  CHECK(fault(R"({"sourcename":"a","Meta":{"x":"5"},"DefaultPort":null})") ==
        "");
  CHECK(fault(R"({"SourceName":5,"Meta":{"x":5},"DefaultPort":"1"})") ==
        "3 error(s) decoding:\n\n* 'DefaultPort' expected type 'int', got "
        "unconvertible type 'string'\n* 'Meta[x]' expected type 'string', got "
        "unconvertible type 'int'\n* 'SourceName' expected type 'string', got "
        "unconvertible type 'int'");
  CHECK(fault("[]") == "expected a JSON object, got 'list'");
}

TEST_CASE("a kind of entry that does not exist has no shape") {
  CHECK_FALSE(entry_layout("nonsense"));
}

} // namespace record_layout_test
