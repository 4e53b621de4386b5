#include "protocol/model/acl/acl_tenants.hpp"

#include "protocol/model/acl/acl_rules.hpp"

#include <doctest/doctest.h>

namespace acl_tenants_test {

using namespace praetor::model;

// Client agents get the rules as text, so the test takes that path too.
acl_rules parsed(const std::string& text) {
  auto rules = parse_acl_rules(text);
  REQUIRE(rules);
  return *parse_acl_rules(write_acl_rules(*rules));
}

TEST_CASE("a deny rule in a block for the default namespace applies") {
  for (std::string text :
       {R"(namespace "default" { key "a" { policy = "deny" } })",
        R"(namespace_prefix "" key "a" { policy = "deny" })",
        R"(partition_prefix "d" { key "a" { policy = "deny" } })",
        R"(partition "default" { namespace "default" {
             key "a" { policy = "deny" } } })",
        R"({"namespace": {"default": {"key": {"a": {"policy": "deny"}}}}})",
        R"({"namespace": [{"default": [
             {"key": [{"a": [{"policy": "deny"}]}]}]}]})"}) {
    CAPTURE(text);
    CHECK(parsed(text) == parsed(R"(key "a" { policy = "deny" })"));
  }
}

TEST_CASE("a namespace block narrows access, but grants none") {
  CHECK(parsed(R"(key_prefix "a" { policy = "write" }
                  service_prefix "" { policy = "read" }
                  namespace "team" { key "a" { policy = "deny" } }
                  namespace "default" {
                    acl = "write"
                    key "ab" { policy = "read" }
                    key "b" { policy = "read" }
                    service "s" { policy = "write" intentions = "deny" } })") ==
        parsed(R"(key_prefix "a" { policy = "write" }
                  key "ab" { policy = "deny" }
                  service_prefix "" { policy = "read" }
                  service "s" { policy = "deny" intentions = "deny" })"));
}

TEST_CASE("an invalid namespace block denies everything") {
  CHECK(
      parsed(R"(acl = "read" namespace "default" { key "" { policy = 1 } })") ==
      deny_everything());
}

TEST_CASE("a namespace block does not override another policy's denial") {
  auto rules = parsed(R"(key_prefix "" { policy = "write" }
      service_prefix "" { policy = "write" }
      namespace "default" {
        key "ab" { policy = "read" }
        service "ab" { policy = "write" intentions = "deny" } })");
  merge(rules, parsed(R"(key_prefix "a" { policy = "deny" }
                         service_prefix "a" { policy = "deny" })"));
  for (auto what : {resource::key, resource::service})
    CHECK(!authorizer(rules, false).allows(what, "ab", access::read));
}

} // namespace acl_tenants_test
