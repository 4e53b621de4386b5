// The schema of definitions, as the API decoder and the translator apply it.

#include "http/records/definitions/definition_fields.hpp"

#include "http/records/decode.hpp"
#include "http/records/definitions/definition_translator.hpp"

#include <doctest/doctest.h>

namespace definition_fields_test {

using namespace praetor;
using namespace praetor::http;
namespace json = boost::json;

/// Decodes a service in the spelling of files, as `services register` and the
/// agent together do.
result<model::service_definition> decode_file(const json::value& service) {
  definition_translator translator;
  auto body = translator.service(service, "service");
  CHECK(translator.errors().empty());
  return read_agent_service(json::serialize(body));
}

json::object all_file_keys(const schema::field_list& fields) {
  json::object block;
  for (const auto& field : fields)
    for (auto key : {field.file_key, field.legacy_file_key})
      if (!key.empty())
        block[key] = nullptr;
  return block;
}

TEST_CASE("the API accepts the translation of every key that files have") {
  model::service_definition definition;
  model::check_definition check;
  model::service_proxy proxy;
  model::upstream upstream;
  auto proxy_block = all_file_keys(schema::proxy_fields(proxy));
  proxy_block["upstreams"].emplace_array().emplace_back(
      all_file_keys(schema::upstream_fields(upstream)));
  auto service = all_file_keys(schema::service_fields(definition));
  service["proxy"] = proxy_block;
  service["check"] =
      all_file_keys(check_fields(check, schema::check_scope::in_service));
  auto decoded = decode_file(service);
  CHECK_MESSAGE(decoded.has_value(), (decoded ? "" : decoded.failure().text));
}

TEST_CASE("Consul 1.9+ fields of a file reach the API") {
  auto decoded = decode_file(json::parse(R"({"socket_path": "/run/web",
      "locality": [{"region": "r"}], "proxy": {"mode": "direct"}})"));
  REQUIRE(decoded);
  CHECK(decoded->service.socket_path == "/run/web");
  CHECK(decoded->service.later_json.text == R"({"Locality":{"Region":"r"}})");
  CHECK(decoded->service.proxy->later_json.text == R"({"Mode":"direct"})");
}

TEST_CASE("a non-empty CamelCase key overrides snake_case in either order") {
  auto service_id = [](std::string_view body) {
    auto check = read_agent_check(body);
    REQUIRE(check);
    return check->service_id;
  };
  CHECK(service_id(R"({"ServiceID":"a","service_id":"b"})") == "a");
  CHECK(service_id(R"({"service_id":"b","ServiceID":"a"})") == "a");
  CHECK(service_id(R"({"ServiceID":"","service_id":"b"})") == "b");
  CHECK(service_id(R"({"service_id":"b","ServiceID":""})") == "b");
}

TEST_CASE("the API rejects snake_case keys that Consul's API does not have") {
  CHECK_FALSE(read_agent_check(R"({"alias_node":"a"})"));
  CHECK_FALSE(read_agent_service(R"({"Check":{"Token":"t"}})"));
  CHECK_FALSE(read_agent_check(R"({"":"a"})"));
}

} // namespace definition_fields_test
