#include "storage/state/acl/acl_access.hpp"

#include "protocol/model/acl/acl_rules.hpp"

#include <doctest/doctest.h>

namespace praetor::storage {
using namespace model;

namespace acl_access_test {

service named(const std::string& name) {
  service made;
  made.id = made.name = name;
  return made;
}

struct world {
  storage::state now;

  void run(const command& what) {
    change_set changes;
    auto done = apply(now, now.applied + 1, what, changes);
    REQUIRE(done.failure.text == "");
  }
  void add(const std::string& node_name, const std::string& service_name) {
    catalog_register made;
    made.node.name = node_name;
    made.node.address = "10.0.0.1";
    made.service = named(service_name);
    run(made);
  }
  std::string refusal(const std::string& rules, const command& what) const {
    authorizer who(*parse_acl_rules(rules), false);
    auto no = refused(now, who, what);
    if (!no)
      return "";
    // tests/e2e/permissions_test.py checks the reasons.
    return no->failures.empty()
               ? no->failure.text.substr(0, no->failure.text.find(':'))
               : std::to_string(no->failures.size()) + " operations";
  }
};

constexpr const char* denied = "Permission denied";

TEST_CASE("a node that stays as it is may be named by who adds a service") {
  world w;
  w.add("n", "db");
  catalog_register made;
  made.node.name = "n";
  made.node.address = "10.0.0.1";
  made.service = named("web");
  auto* of_web = R"(service "web" { policy = "write" })";
  CHECK(w.refusal(of_web, made) == "");
  CHECK(w.refusal("", made) == denied);
  made.node.address = "10.0.0.2";
  CHECK(w.refusal(of_web, made) == denied);
  made.node.address = "10.0.0.1";
  made.service->id = "db"; // would replace that service
  CHECK(w.refusal(of_web, made) == denied);
  made.service.reset();
  made.checks.emplace_back().id = "c";
  made.checks[0].service_id = "nix";
  CHECK(w.refusal(of_web, made) == "Unknown service 'nix' for check 'c'");
}

TEST_CASE("open discovery lets an agent register only on its own node") {
  world cluster;
  cluster.add("own", "db");
  cluster.add("other", "db");
  const authorizer agent(*parse_acl_rules(R"(node "own" { policy = "write" })"),
                         false);
  auto registers = [&](const char* node, const char* name, known_facts known) {
    catalog_register write;
    write.node.name = node;
    write.skip_node_update = true;
    write.service = named(name);
    return !refused(cluster.now, agent, write, known);
  };
  const known_facts open{.is_from_agent = true, .has_open_discovery = true};
  CHECK(registers("own", "web", open));
  CHECK_FALSE(registers("other", "web", open));
  CHECK_FALSE(registers("own", "Consul", open));
  CHECK_FALSE(registers("own", "web", {.is_from_agent = true}));
  CHECK_FALSE(registers("own", "web", {.has_open_discovery = true}));
}

TEST_CASE("the names of membership require node:write") {
  world w;
  w.add("n", "web");
  const std::string services = R"(service_prefix "" { policy = "write" })";
  auto needs_node = [&](const command& write) {
    return !w.refusal(services, write).empty() &&
           w.refusal(services + R"( node "n" { policy = "write" })", write)
               .empty();
  };
  for (const auto* id : {"serfHealth", "SERFHEALTH", "consulHealth"}) {
    const check record{.node = "n", .id = id, .service_id = "web"};
    CHECK(needs_node(catalog_register{{.name = "n"}, true, {}, {record}}));
    CHECK(needs_node(transaction{{check_operation{record_verb::set, record}}}));
  }
  for (const auto& record :
       {service{.node = "n", .id = "consul", .name = "x"},
        service{.node = "n", .id = "x", .name = "Consul"}}) {
    CHECK(needs_node(catalog_register{{.name = "n"}, true, record, {}}));
    CHECK(
        needs_node(transaction{{service_operation{record_verb::set, record}}}));
  }
  const catalog_register server{
      {.name = "n"}, true, named("consul"), {{.id = "serfHealth"}}};
  w.run(server);
  CHECK(needs_node(catalog_register{{.name = "n"}, true, server.service, {}}));
  CHECK(needs_node(catalog_deregister{"n", "consul", ""}));
  CHECK(needs_node(catalog_deregister{"n", "", "serfHealth"}));
}

TEST_CASE("whoever may write a node clears away what is on it") {
  world w;
  w.add("n", "db");
  catalog_deregister gone{"n", "db", ""};
  CHECK(w.refusal(R"(node "n" { policy = "write" })", gone) == "");
  CHECK(w.refusal(R"(service "db" { policy = "write" })", gone) == "");
  CHECK(w.refusal("", gone) == denied);
  gone.service_id = "nix";
  CHECK(w.refusal("", gone) == "Unknown service 'nix'");
  CHECK(w.refusal(R"(service "db" { policy = "write" })",
                  catalog_deregister{"n", "", ""}) == denied);
}

TEST_CASE("whoever restores keys must be allowed to write each of them") {
  world w;
  keys_restore some{"a/", true};
  some.there = {{"a/x", "1", 0}};
  some.gone = {"a/y"};
  auto whole = some;
  whole.is_whole = true;
  whole.gone.clear();
  auto* of_all = R"(key_prefix "a/" { policy = "write" })";
  CHECK(w.refusal(of_all, some) == "");
  CHECK(w.refusal(of_all, whole) == "");
  auto* of_some = R"(key "a/x" { policy = "write" }
                     key "a/y" { policy = "write" })";
  CHECK(w.refusal(of_some, some) == "");
  // Others may come below the prefix, and would have to go.
  CHECK(w.refusal(of_some, whole) == denied);
  CHECK(w.refusal(R"(key "a/x" { policy = "write" })", some) == denied);
  keys_restore one{"a/x"};
  one.is_whole = true;
  CHECK(w.refusal(of_some, one) == "");
  CHECK(w.refusal("", one) == denied);
}

TEST_CASE("each operation of a transaction is looked at") {
  world w;
  transaction all;
  for (auto verb :
       {kv_verb::get, kv_verb::set, kv_verb::check_index, kv_verb::remove_tree})
    all.operations.push_back(kv_operation{verb, "a/x"});
  CHECK(w.refusal("", all) == "3 operations");
  CHECK(w.refusal(R"(key_prefix "a/" { policy = "read" })", all) ==
        "2 operations");
  CHECK(w.refusal(R"(key_prefix "a/" { policy = "write" })", all) == "");
}

TEST_CASE("the state as a whole is for who may change access control") {
  world w;
  restore_part part{"x", 0, true, ""};
  CHECK(w.refusal("operator = \"write\"", part) == denied);
  CHECK(w.refusal("acl = \"write\"", part) == "");
  acl_token_put first;
  first.how = acl_token_put::kind::bootstrap;
  CHECK(w.refusal("", acl_change{first}) == "");
  first.how = acl_token_put::kind::create;
  CHECK(w.refusal("", acl_change{first}) == denied);
}

TEST_CASE("a token has the rights of all it is linked to, where they hold") {
  world w;
  const std::string id = "10000000-0000-4000-8000-000000000001";
  acl_policy here;
  here.id = id;
  here.name = "here";
  here.rules = "operator = \"read\"";
  here.datacenters = {"dc1"};
  w.run(acl_change{acl_policy_put{here, false}});
  acl_role role;
  role.id = id;
  role.name = "r";
  w.run(acl_change{acl_role_put{role, {{id, ""}}, false}});
  acl_token_put made;
  made.token.accessor = id;
  made.token.secret = "20000000-0000-4000-8000-000000000001";
  made.token.grants.nodes = {{"n", "dc2"}};
  made.roles = {{"", "r"}};
  made.ttl = std::chrono::minutes(1);
  made.now = 1;
  w.run(acl_change{made});
  auto may = [&](const char* datacenter, resource what, const char* name) {
    auto rules = rules_of(w.now.acl, made.token.secret, datacenter, 2);
    REQUIRE(rules);
    for (auto& policy : rules->policies)
      merge(rules->own, *parse_acl_rules(policy->rules));
    return authorizer(rules->own, false).allows(what, name, access::read);
  };
  CHECK(may("dc1", resource::operators, ""));
  CHECK_FALSE(may("dc2", resource::operators, ""));
  CHECK(may("dc2", resource::node, "n"));
  CHECK_FALSE(may("dc1", resource::node, "n"));
  auto late = rules_of(w.now.acl, made.token.secret, "dc1", 60'000'000'001);
  CHECK(late.failure().text == "ACL not found");
  CHECK(rules_of(w.now.acl, "manage", "dc1", 1).failure().text ==
        "Cannot resolve root ACL");
  CHECK(rules_of(w.now.acl, "", "dc1", 1));
}

constexpr const char* shop_on_n = R"(service "shop" { policy = "write" }
                                     node "n" { policy = "write" })";

TEST_CASE("a proxy needs the permission to write its destination") {
  world w;
  w.add("n", "shop");
  for (std::string destination : {"shop", "ledger"}) {
    auto proxy = named("shop");
    proxy.node = "n";
    proxy.kind = "connect-proxy";
    proxy.proxy.edit()->destination_name = destination;
    catalog_register registration{{.name = "n"}, true, proxy};
    transaction txn{{service_operation{record_verb::set, proxy}}};
    CHECK(w.refusal(shop_on_n, registration).empty() ==
          (destination == "shop"));
    CHECK(w.refusal(shop_on_n, txn).empty() == (destination == "shop"));
  }
}

TEST_CASE("a check is replaced or deleted only by who may write its owner") {
  world w;
  w.add("n", "shop");
  w.add("n", "ledger");
  check stored{.node = "n", .id = "ping"};
  stored.service_id = "ledger";
  w.run(catalog_register{{.name = "n"}, true, std::nullopt, {stored}});
  auto claimed = stored;
  claimed.service_id = claimed.service_name = "shop";
  CHECK(w.refusal(shop_on_n,
                  catalog_register{
                      {.name = "n"}, true, std::nullopt, {claimed}}) == denied);
  for (auto verb : {record_verb::set, record_verb::cas, record_verb::remove,
                    record_verb::remove_cas}) {
    CHECK(w.refusal(shop_on_n, transaction{{check_operation{verb, claimed}}}) ==
          "1 operations");
    CHECK(w.refusal(R"(service "ledger" { policy = "write" })",
                    transaction{{check_operation{verb, stored}}}) == "");
  }
}

TEST_CASE("a node that takes another's ID needs the permission to write both") {
  world w;
  node victim{"10000000-0000-4000-8000-000000000001", "victim", "10.0.0.1"};
  w.run(catalog_register{victim});
  auto renamed = victim;
  renamed.name = "n";
  transaction txn{{node_operation{record_verb::set, renamed}}};
  CHECK(w.refusal(shop_on_n, catalog_register{renamed}) == denied);
  CHECK(w.refusal(shop_on_n, txn) == "1 operations");
  CHECK(w.refusal(R"(node_prefix "" { policy = "write" })", txn) == "");
}

TEST_CASE(
    "a local token is valid in its datacenter, or else where it is stored") {
  acl_token token;
  CHECK(is_valid_in(token, "dc2", "dc1"));
  token.local = true;
  CHECK(is_valid_in(token, "dc1", "dc1"));
  CHECK_FALSE(is_valid_in(token, "dc2", "dc1"));
  token.datacenter = "dc2";
  CHECK(is_valid_in(token, "dc2", "dc1"));
  CHECK_FALSE(is_valid_in(token, "dc1", "dc1"));
}

} // namespace acl_access_test
} // namespace praetor::storage
