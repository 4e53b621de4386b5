#include "protocol/model/mesh/mesh_rights.hpp"

#include "protocol/model/acl/acl_rules.hpp"

#include <doctest/doctest.h>

namespace mesh_rights_test {

using namespace praetor;
using namespace praetor::model;
using model::access; // not that of unistd.h

authorizer token(const std::string& rules, bool allows_by_default = false) {
  auto parsed = parse_acl_rules(rules);
  REQUIRE(parsed);
  // Client agents receive the rules as text.
  auto received = parse_acl_rules(write_acl_rules(*parsed));
  REQUIRE((received && *received == *parsed));
  return {*std::move(received), allows_by_default};
}

config_entry entry_of(entry_kind kind) {
  config_entry entry;
  entry.name = "web";
  entry.body = blank_body(kind);
  return entry;
}

TEST_CASE("mesh and peering rules count, else the operator rule") {
  for (const auto& [name, what] :
       {std::pair{std::string("mesh"), resource::mesh},
        {"peering", resource::peering}}) {
    auto own = token(name + R"( = "write")");
    CHECK(own.allows(what, access::write));
    CHECK(own.allows_any_write());
    CHECK_FALSE(own.allows(resource::operators, access::read));
    CHECK(token(R"(operator = "write")").allows(what, access::write));
    CHECK_FALSE(token(R"(operator = "deny")", true).allows(what, access::read));
    CHECK(token("", true).allows(what, access::write));
    auto narrowed = token(name + R"( = "read" operator = "write")");
    CHECK(narrowed.allows(what, access::read));
    CHECK_FALSE(narrowed.allows(what, access::write));
  }
}

TEST_CASE("a second policy that reads the mesh does not narrow management") {
  auto rules = *parse_acl_rules(management_rules);
  merge(rules, *parse_acl_rules(R"(mesh = "read")"));
  CHECK(authorizer(rules, false).allows(resource::mesh, access::write));
}

TEST_CASE("an invalid mesh rule is rejected when new, and denies when stored") {
  auto rules = R"(mesh = "zap" operator = "write")";
  CHECK(check_new_rules(rules).failure().text ==
        R"(Invalid mesh policy: "zap")");
  CHECK(check_new_rules(R"(mesh = "read" peering = "deny")"));
  CHECK(token(rules).allows(resource::operators, access::write));
  CHECK_FALSE(token(rules).allows(resource::mesh, access::read));
}

TEST_CASE("each kind of entry has the permissions that it has in Consul") {
  // Who reads and who writes: a token with service:read, service:write on
  // another service, service:write, mesh:read, mesh:write.
  const std::map<std::string_view, std::string> expected = {
      {"service-defaults", "r- -- rw -- --"},
      {"service-router", "r- -- rw -- --"},
      {"service-splitter", "r- -- rw -- --"},
      {"service-resolver", "r- -- rw -- --"},
      {"proxy-defaults", "r- r- r- r- rw"},
      {"mesh", "r- r- r- r- rw"},
      {"ingress-gateway", "r- -- r- -- -w"},
      {"terminating-gateway", "r- -- r- -- -w"},
      {"api-gateway", "r- -- r- -- -w"},
      {"exported-services", "-- -- -- r- rw"},
      {"file-system-certificate", "-- -- -- r- rw"},
      {"inline-certificate", "-- -- -- r- rw"},
      {"http-route", "-- -- -- r- rw"},
      {"tcp-route", "-- -- -- r- rw"},
      {"jwt-provider", "-- r- r- r- rw"}};
  for (auto name : entry_kind_names) {
    auto entry = entry_of(entry_kind_named(name).value_or(entry_kind{}));
    std::string granted;
    for (auto* rules : {R"(service "web" { policy = "read" })",
                        R"(service "db" { policy = "write" })",
                        R"(service "web" { policy = "write" })",
                        R"(mesh = "read")", R"(mesh = "write")"}) {
      granted += granted.empty() ? "" : " ";
      granted += may_see(token(rules), entry) ? 'r' : '-';
      granted += may_change(token(rules), entry) ? 'w' : '-';
    }
    CAPTURE(name);
    CHECK(granted == expected.at(name));
  }
}

TEST_CASE("service defaults that run code in proxies need mesh:write") {
  std::string owner = R"(service "web" { policy = "write" })";
  std::vector<service_defaults> bodies(4);
  bodies[0].extensions = {{"x"}, {"builtin/lua"}};
  bodies[1].extensions = {{"builtin/wasm"}};
  bodies[2].upstreams.emplace().defaults.emplace().envoy_cluster_json = "{}";
  bodies[3].upstreams.emplace().overrides = {{.envoy_listener_json = "{}"}};
  for (auto& body : bodies) {
    config_entry entry{"web", body};
    CHECK_FALSE(may_change(token(owner), entry));
    CHECK(may_change(token(owner + R"( mesh = "write")"), entry));
  }
  CHECK(may_change(token(owner), entry_of(entry_kind::service_defaults)));
}

TEST_CASE("a wildcard intention is written with all services, read with any") {
  auto granted = [](const std::string& rules, bool allows_by_default = false) {
    auto who = token(rules, allows_by_default);
    return std::string(
               who.allows(resource::intention, "*", access::read) ? "r" : "") +
           (who.allows(resource::intention, "*", access::write) ? "w" : "");
  };
  std::string all = R"(service_prefix "" { policy="read" intentions="write" })";
  CHECK(granted(all) == "rw");
  CHECK(granted(all + R"( service "db" { policy = "deny" })") == "r");
  CHECK(granted(all + R"( service_prefix "d" { policy = "write" })") == "r");
  CHECK(granted(R"(service "*" { policy="read" intentions="write" })") == "r");
  CHECK(granted(R"(service "db" { policy = "read" })") == "r");
  CHECK(granted("") == "");
  CHECK(granted("", true) == "rw");
  CHECK(granted(R"(service "db" { policy = "deny" })", true) == "r");
  CHECK(granted(R"(service_prefix "" { policy = "deny" })", true) == "");
}

} // namespace mesh_rights_test
