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
  auto value = http::parse_json_document(text);
  REQUIRE(value);
  return *value;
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
  CHECK(http::text_of(method, "MaxTokenTTL") == "1h30m0s");
  CHECK(compact(member_of(method, "Config")) == R"({"a":["x"],"b":1})");
}

TEST_CASE("members of a wrong type count as absent") {
  CHECK(compact(laid_out(binding_rule_layout,
                         json_of(R"({"ID":5,"CreateIndex":"x"})"))) ==
        R"({"ID":"","Description":"","AuthMethod":"","Selector":"",)"
        R"("BindType":"","BindName":"","CreateIndex":0,"ModifyIndex":0})");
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

TEST_CASE("an integer out of range is the same on every architecture") {
  auto read = read_record(intention_layout, json_of(R"({"DefaultPort":1e30})"));
  REQUIRE(read);
  CHECK(compact(member_of(*read, "DefaultPort")) == "-9223372036854775808");
}

} // namespace record_layout_test
