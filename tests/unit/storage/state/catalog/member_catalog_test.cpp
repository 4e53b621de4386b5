#include "storage/state/catalog/member_catalog.hpp"

#include <doctest/doctest.h>

namespace praetor::storage {
namespace member_catalog_test {

struct catalog_fixture {
  catalog_table table;
  modify_index at = 0;
  bool awaits_confirmation = true;

  static member_view web() { return {"web1", "id-1", "10.0.0.1", "dc1"}; }
  static member_view server() {
    auto one = web();
    one.is_server = true;
    one.server_port = 8300;
    one.server_meta = {{"version", "1.8.7"}};
    return one;
  }
  void apply(const model::command& what) {
    model::change_set changes;
    std::vector<model::session> ended;
    if (auto* put = std::get_if<model::catalog_register>(&what))
      REQUIRE(table.apply(++at, *put, changes, ended, awaits_confirmation));
    else
      REQUIRE(table.apply(++at, std::get<model::catalog_deregister>(what),
                          changes, ended));
  }
  bool show(const member_view& member) {
    auto commands = to_show(table, member);
    for (auto& one : commands)
      apply(one);
    return !commands.empty();
  }
};

TEST_CASE_FIXTURE(catalog_fixture,
                  "a service's records make no member or server") {
  apply(model::catalog_register{
      {.id = "id-0", .name = "web1"},
      false,
      model::service{.id = "consul", .name = "shop"},
      {{.id = alive_check, .status = "passing", .service_id = "consul"}}});
  CHECK(unlisted_nodes(table, {}).empty());
  CHECK(show(web()));
  CHECK(member_check(table, "web1"));
  CHECK_FALSE(server_instance(table, "web1"));
}

TEST_CASE_FIXTURE(catalog_fixture, "only a confirmed failure ends a session") {
  auto member = web();
  show(member);
  model::session_create lock;
  lock.session.id = "holder";
  lock.session.node = member.name;
  lock.session.node_checks = {alive_check};
  model::change_set changes;
  REQUIRE(table.apply(++at, lock, changes));
  SUBCASE("once all servers know that rule") {}
  SUBCASE("but any failure before") {
    awaits_confirmation = false;
  }
  member.state = presence::failed;
  member.is_unconfirmed = true;
  CHECK(show(member));
  CHECK_FALSE(show(member));
  CHECK(member_check(table, member.name)->status == "critical");
  CHECK((table.session("holder") != nullptr) == awaits_confirmation);
  member.is_unconfirmed = false;
  CHECK(show(member));
  CHECK_FALSE(show(member));
  CHECK_FALSE(table.session("holder"));
}

TEST_CASE_FIXTURE(catalog_fixture, "a member that lives gets its node and its "
                                   "health, once") {
  CHECK(show(web()));
  auto node = table.node("web1");
  REQUIRE(node);
  CHECK(node->address == "10.0.0.1");
  CHECK(node->id == "id-1");
  auto check = table.check("web1", "serfHealth");
  REQUIRE(check);
  CHECK(check->status == "passing");
  CHECK(check->output == "Agent alive and reachable");
  CHECK(!show(web()));
}

TEST_CASE_FIXTURE(catalog_fixture, "a server is an instance of the service "
                                   "consul") {
  CHECK(show(server()));
  auto service = table.service("web1", "consul");
  REQUIRE(service);
  CHECK(service->port == 8300);
  CHECK(!show(server()));
  auto newer = server();
  newer.server_meta["version"] = "1.9.0";
  CHECK(show(newer));
}

TEST_CASE_FIXTURE(catalog_fixture, "a member that failed is critical until it "
                                   "lives again") {
  auto failed = web();
  failed.state = presence::failed;
  CHECK(!show(failed)); // was never seen alive
  show(web());
  CHECK(show(failed));
  CHECK(table.check("web1", "serfHealth")->status == "critical");
  CHECK(!show(failed));
  CHECK(show(web()));
  CHECK(table.check("web1", "serfHealth")->status == "passing");
}

// It was back before anybody missed it, so the catalogue takes the old node for
// alive.
TEST_CASE_FIXTURE(catalog_fixture, "a member whose disk was lost keeps its "
                                   "name under a new id") {
  show(server());
  auto back = server();
  back.id = "id-2";
  CHECK(show(back));
  CHECK(table.node("web1")->id == "id-2");
  CHECK(table.check("web1", "serfHealth")->status == "passing");
  CHECK(table.service("web1", "consul"));
  CHECK(!show(back));
}

TEST_CASE_FIXTURE(catalog_fixture, "what a node says of itself stays when its "
                                   "health changes") {
  model::catalog_register own;
  own.node.name = "web1";
  own.node.id = "id-1";
  own.node.address = "10.0.0.1";
  own.node.meta = model::string_map{{"rack", "7"}};
  auto concurrent = to_show(table, web());
  apply(own);
  for (auto& command : concurrent)
    apply(command);
  show(web());
  REQUIRE(table.node("web1")->meta);
  CHECK(table.node("web1")->meta->at("rack") == "7");
}

TEST_CASE_FIXTURE(catalog_fixture, "a member that left goes with all it had") {
  show(server());
  auto left = server();
  left.state = presence::gone;
  CHECK(show(left));
  CHECK(!table.node("web1"));
  CHECK(!show(left));
}

TEST_CASE_FIXTURE(catalog_fixture, "a node that once was a member and is none "
                                   "is unlisted, others are not") {
  show(web());
  auto other = web();
  other.name = "Web2";
  other.id = "id-2";
  show(other);
  model::catalog_register foreign;
  foreign.node.name = "router";
  foreign.node.address = "10.0.0.9";
  apply(foreign);
  CHECK(unlisted_nodes(table, {"web2"}) == std::vector<std::string>{"web1"});
}

} // namespace member_catalog_test
} // namespace praetor::storage
