#include "http/xds/sharing.hpp"

#include "tests/unit/http/xds/planning.hpp"

namespace praetor::http::xds::sharing_test {
namespace {

model::service replica(const std::string& address,
                       const std::string& fields = {}) {
  auto proxy = read_registration(planning::sidecar(fields))->instance;
  proxy.id = proxy.node = proxy.address = address;
  return proxy;
}

configuration plan_of(const model::service& proxy) {
  const proxy_registration registration(proxy);
  return *planning::api().settle(
      [&](mesh& view) { return configure_proxy(view, registration); });
}

// The order of different fields has no meaning.
std::multimap<int, std::string> fields_of(const resource& encoded) {
  std::multimap<int, std::string> found;
  protobuf::reader fields(*encoded.bytes);
  while (auto field = fields.next())
    found.emplace(field->number, field->is_varint()
                                     ? std::to_string(field->integer)
                                     : std::string(field->payload));
  return found;
}

} // namespace

TEST_CASE("a shared plan with a sidecar's address equals its own plan") {
  for (const auto* fields :
       {R"("Mode":"transparent",)", R"("Config":{"bind_address":"0.0.0.0"},)",
        R"("Expose":{"Paths":[{"Path":"/a","ListenerPort":81}]},)"}) {
    auto proxy = replica("10.0.0.7", fields);
    auto common = plan_of(*common_part(proxy));
    REQUIRE(!common.is_instance_specific);
    auto shared = with_address(common, proxy.address);
    auto own = plan_of(proxy).resources;
    for (std::size_t i = 0; i < kinds; ++i) {
      REQUIRE(shared.at(i).size() == own.at(i).size());
      for (const auto& [name, expected] : own.at(i)) {
        CHECK(fields_of(shared.at(i).at(name)) == fields_of(expected));
        CHECK(guard_of(shared.at(i).at(name).version) ==
              guard_of(expected.version));
      }
    }
  }
}

TEST_CASE("only sidecars with equal settings share a plan") {
  auto key = sharing_key(*common_part(replica("10.0.0.1")));
  CHECK(key == sharing_key(*common_part(replica("10.0.0.2"))));
  CHECK(key !=
        sharing_key(*common_part(replica("10.0.0.1", R"("Config":{"a":1},)"))));
  CHECK(!common_part(replica("pod.test")));
}

TEST_CASE("services share no query that needs more than reading the catalog") {
  CHECK(is_common_query(planning::db_proxies, "dc1"));
  CHECK(!is_common_query(planning::db_proxies, "dc2"));
  CHECK(!is_common_query("/v1/health/connect/db?peer=other", "dc1"));
  CHECK(!is_common_query(planning::leaf, "dc1"));
  CHECK(!is_common_query(planning::intentions, "dc1"));
}

} // namespace praetor::http::xds::sharing_test
