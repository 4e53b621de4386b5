// How the acl commands show what the agent answers.

#include "http/cli/acl/acl_grants.hpp"
#include "http/cli/text.hpp"

#include <boost/json.hpp>
#include <doctest/doctest.h>

namespace acl_test {

using namespace praetor;
using namespace praetor::http;
using namespace praetor::http::cli;

boost::json::value record(const acl_kind& kind, const char* text) {
  auto value = parse_json_document(text);
  REQUIRE(value);
  return laid_out(kind.looks, *value);
}

// Grants by names ask no agent; this client's address leads nowhere.
status add(const grants& what, const kept_grants& kept,
           boost::json::object& to) {
  return add_grants(client::client({}), what, kept, to);
}

TEST_CASE("a policy ends with its rules") {
  auto policy = record(acl_policies, R"({"ID":"i","Name":"p","Description":"d",
      "Datacenters":["dc1","dc2"],"Rules":"key \"\" {}","Hash":"AP8=",
      "CreateIndex":3,"ModifyIndex":4})");
  CHECK(acl_policies.describe(policy, {}) ==
        "ID:           i\nName:         p\nDescription:  d\n"
        "Datacenters:  dc1, dc2\nRules:\nkey \"\" {}");
  CHECK(acl_policies.describe(policy, {.with_meta = true, .is_entry = true}) ==
        "p:\n   ID:           i\n   Description:  d\n"
        "   Datacenters:  dc1, dc2\n   Hash:         00ff\n"
        "   Create Index: 3\n   Modify Index: 4\n");
}

TEST_CASE("a token shows all that it may do") {
  auto token = record(acl_tokens, R"({"AccessorID":"a","SecretID":"s",
      "Policies":[{"ID":"1","Name":"p"}],"Roles":[{"ID":"2","Name":"r"}],
      "ServiceIdentities":[{"ServiceName":"web"},
        {"ServiceName":"db","Datacenters":["dc1","dc2"]}],
      "NodeIdentities":[{"NodeName":"n","Datacenter":"dc1"}],"Local":true,
      "CreateTime":"2020-01-02T03:04:05.678Z",
      "ExpirationTime":"2020-01-02T04:04:05+01:00"})");
  CHECK(acl_tokens.describe(token, {}) ==
        "AccessorID:       a\nSecretID:         s\nDescription:      \n"
        "Local:            true\n"
        "Create Time:      2020-01-02 03:04:05.678 +0000 UTC\n"
        "Expiration Time:  2020-01-02 04:04:05 +0100 +0100\n"
        "Policies:\n   1 - p\nRoles:\n   2 - r\n"
        "Service Identities:\n   web (Datacenters: all)\n"
        "   db (Datacenters: dc1, dc2)\n"
        "Node Identities:\n   n (Datacenter: dc1)\n");
}

TEST_CASE("an auth method ends with its configuration") {
  auto method = record(acl_auth_methods, R"({"Name":"m","Type":"jwt",
      "MaxTokenTTL":"5m0s","Config":{"b":[],"a":"x"}})");
  CHECK(acl_auth_methods.describe(method, {}) ==
        "Name:          m\nType:          jwt\nDescription:   \n"
        "MaxTokenTTL:   5m0s\nConfig:\n{\n  \"a\": \"x\",\n  \"b\": []\n}");
}

TEST_CASE("new grants replace the old ones unless those are kept") {
  auto token = record(acl_tokens, R"({"Policies":[{"ID":"1","Name":"p"}],
      "ServiceIdentities":[{"ServiceName":"web","Datacenters":["dc1"]}]})")
                   .get_object();
  grants what;
  what.policy_names = {"q", "p"};
  what.services = {"web:dc2,dc3"};
  kept_grants all{true, true, true, true};
  REQUIRE(add(what, all, token));
  CHECK(compact(member_of(token, "Policies")) ==
        R"([{"ID":"1","Name":"p"},{"Name":"q"}])");
  CHECK(compact(member_of(token, "ServiceIdentities")) ==
        R"([{"ServiceName":"web","Datacenters":["dc2","dc3"]}])");
  REQUIRE(add(what, {}, token));
  CHECK(compact(member_of(token, "Policies")) ==
        R"([{"Name":"q"},{"Name":"p"}])");
}

TEST_CASE("identities that cannot be read are told") {
  boost::json::object token;
  grants what;
  what.services = {"a:b:c"};
  CHECK(add(what, {}, token).failure().text ==
        "Malformed -service-identity argument: \"a:b:c\"");
  what.services.clear();
  what.nodes = {"n"};
  CHECK(add(what, {}, token).failure().text ==
        "Malformed -node-identity argument: \"n\"");
}

} // namespace acl_test
