#include "protocol/model/acl/acl_rules.hpp"

#include <doctest/doctest.h>

namespace praetor::model {
namespace authorizer_test {

authorizer made_of(const std::string& rules, bool allows_by_default = false) {
  auto parsed = parse_acl_rules(rules);
  REQUIRE(parsed);
  return {*std::move(parsed), allows_by_default};
}

std::string fault_of(const std::string& rules) {
  auto parsed = parse_acl_rules(rules);
  return parsed ? "" : parsed.failure().text;
}

TEST_CASE("the exact rule counts, else the one with the longest prefix") {
  auto who = made_of(R"(key_prefix "a/" { policy = "write" }
                        key_prefix "a/b/" { policy = "read" }
                        key_prefix "a/b/c" { policy = "deny" }
                        key "a/b/" { policy = "write" })");
  auto may = [&](const char* name, access wanted) {
    return who.allows(resource::key, name, wanted);
  };
  CHECK(may("a/x", access::write));
  CHECK(may("a/b/", access::write));
  CHECK(may("a/b/x", access::read));
  CHECK_FALSE(may("a/b/x", access::write));
  CHECK_FALSE(may("a/b/cd", access::read));
  CHECK_FALSE(may("a", access::read));
  CHECK_FALSE(may("", access::read));
}

TEST_CASE("what no rule speaks of is as the cluster has it, but never access "
          "control itself") {
  for (bool open : {false, true}) {
    auto who = made_of(R"(node "n" { policy = "deny" })", open);
    CHECK(who.allows(resource::node, "m", access::write) == open);
    CHECK_FALSE(who.allows(resource::node, "n", access::read));
    CHECK(who.allows(resource::operators, access::read) == open);
    CHECK_FALSE(who.allows(resource::acl, access::read));
  }
}

TEST_CASE("listing keys is more than reading and less than writing") {
  for (auto& [policy, reads, lists, writes] :
       {std::tuple{"read", true, false, false},
        std::tuple{"list", true, true, false},
        std::tuple{"write", true, true, true},
        std::tuple{"deny", false, false, false}}) {
    auto who =
        made_of(std::string("key_prefix \"\" { policy = \"") + policy + "\" }");
    CHECK(who.allows(resource::key, "k", access::read) == reads);
    CHECK(who.allows(resource::key, "k", access::list) == lists);
    CHECK(who.allows(resource::key, "k", access::write) == writes);
  }
}

TEST_CASE("a tree may be written when nothing below it says otherwise") {
  auto who = made_of(R"(key_prefix "a/" { policy = "write" }
                        key "a/b/keep" { policy = "read" })");
  CHECK(who.allows_tree("a/c"));
  CHECK_FALSE(who.allows_tree("a/b/"));
  CHECK_FALSE(who.allows_tree("a/"));
  CHECK_FALSE(who.allows_tree(""));
  CHECK(made_of("", true).allows_tree(""));
}

TEST_CASE("of two policies the one that denies counts, else the larger right") {
  acl_rules all;
  for (auto* text : {R"(key "a" { policy = "read" } operator = "read")",
                     R"(key "a" { policy = "write" } operator = "deny")",
                     R"(key "a" { policy = "list" } operator = "write")"})
    merge(all, *parse_acl_rules(text));
  authorizer who(all, false);
  CHECK(who.allows(resource::key, "a", access::write));
  CHECK_FALSE(who.allows(resource::operators, access::read));
}

TEST_CASE("who may see a service may see who may call it") {
  auto who = made_of(R"(service "a" { policy = "write" }
                        service "b" { policy = "read" intentions = "write" }
                        service "c" { policy = "deny" })");
  CHECK(who.allows(resource::intention, "a", access::read));
  CHECK_FALSE(who.allows(resource::intention, "a", access::write));
  CHECK(who.allows(resource::intention, "b", access::write));
  CHECK_FALSE(who.allows(resource::intention, "c", access::read));
}

TEST_CASE("JSON says the same as HCL") {
  auto hcl = parse_acl_rules(R"(key_prefix "a" { policy = "read" }
                                operator = "write")");
  auto json = parse_acl_rules(
      R"({"key_prefix": {"a": {"policy": "read"}}, "operator": "write"})");
  REQUIRE(json);
  CHECK(*hcl == *json);
}

TEST_CASE("an error in rules names the rule and the allowed values") {
  CHECK(fault_of(R"(key_prefix "a" { policy = "zap" })") ==
        "Invalid key_prefix policy: \"zap\" in the rule for \"a\"; must be "
        "read, list, write or deny");
  CHECK(fault_of(R"(session "a" { policy = "list" })") ==
        "Invalid session policy: \"list\" in the rule for \"a\"; must be read, "
        "write or deny");
  CHECK(fault_of(R"(operator = "zap")") == "Invalid operator policy: \"zap\"");
  CHECK(fault_of("junk") ==
        "Failed to parse ACL rules: At 1:6: key 'junk' expected start of "
        "object ('{') or assignment ('=')");
  CHECK(fault_of("nobody = \"knows\"") == "");
}

TEST_CASE("rules as text read as the same rules") {
  auto rules = parse_acl_rules(R"(
    acl = "read" keyring = "deny"
    key "a\"$\n" { policy = "list" } key_prefix "" { policy = "read" }
    service "web" { policy = "write" intentions = "deny" }
    event_prefix "x" { policy = "write" } query "q" { policy = "read" })");
  REQUIRE(rules);
  auto again = parse_acl_rules(write_acl_rules(*rules));
  REQUIRE(again);
  CHECK(*again == *rules);
  CHECK(parse_acl_rules(management_rules));
}

TEST_CASE("the old syntax knows prefixes alone") {
  auto rules =
      parse_acl_rules(R"(key "a" { policy = "write" })", rule_syntax::legacy);
  REQUIRE(rules);
  authorizer who(*rules, false);
  CHECK(who.allows(resource::key, "ab", access::write));
  auto current = translate_acl_rules(R"(key "a" { policy = "write" })");
  CHECK(*current == "key_prefix \"a\" {\n  policy = \"write\"\n}");
}

TEST_CASE("whoever may write anything is told from who may only read") {
  CHECK_FALSE(
      made_of(R"(key_prefix "" { policy = "read" })").allows_any_write());
  CHECK_FALSE(made_of("").allows_any_write());
  CHECK(made_of("", true).allows_any_write());
  CHECK(made_of(R"(key "a" { policy = "write" })").allows_any_write());
  CHECK(made_of(R"(node_prefix "a" { policy = "write" })").allows_any_write());
  CHECK(made_of(R"(operator = "write")").allows_any_write());
}

TEST_CASE("an agent's own token commands it and looks at nodes") {
  auto who = agent_master_rights("n1");
  CHECK(who.allows(resource::agent, "n1", access::write));
  CHECK_FALSE(who.allows(resource::agent, "n2", access::read));
  CHECK(who.allows(resource::node, "n2", access::read));
  CHECK_FALSE(who.allows(resource::key, "a", access::read));
}

TEST_CASE("a rule restricts every spelling of a name that ignores case") {
  auto who = made_of(R"(service_prefix "" { policy = "write" }
                        service "ledger" { policy = "deny" }
                        service_prefix "Bank-" { policy = "read" }
                        service "BANK-OWN" { policy = "write" }
                        key_prefix "" { policy = "write" }
                        key "secret" { policy = "deny" })");
  CHECK_FALSE(who.allows(resource::service, "LEDGER", access::read));
  CHECK_FALSE(who.allows(resource::intention, "Ledger", access::read));
  CHECK(who.allows(resource::service, "bank-a", access::read));
  CHECK_FALSE(who.allows(resource::service, "bank-a", access::write));
  CHECK(who.allows(resource::service, "BANK-OWN", access::write));
  CHECK(who.allows(resource::service, "Shop", access::write));
  CHECK(who.allows(resource::key, "SECRET", access::write));
  CHECK_FALSE(made_of(R"(node "web" { policy = "write" })")
                  .allows(resource::node, "WEB", access::read));
}

TEST_CASE("an upper-case letter counts at every position of a long name") {
  const std::string denied(300, 'z');
  auto token = made_of("node \"" + denied + R"(" { policy = "deny" })", true);
  for (std::size_t position = 0; position < denied.size(); ++position) {
    auto name = denied;
    name[position] = 'Z';
    CHECK_FALSE(token.allows(resource::node, name, access::write));
  }
}

} // namespace authorizer_test
} // namespace praetor::model
