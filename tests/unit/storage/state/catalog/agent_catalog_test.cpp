#include "storage/state/catalog/agent_catalog.hpp"

#include "storage/state/catalog/member_catalog.hpp"

#include <doctest/doctest.h>

namespace agent_catalog_test {

using namespace praetor;
using namespace praetor::storage;

struct agent {
  model::local_state local{"n"};
  model::node self;
  catalog_table catalog;
  modify_index index = 0;

  agent() {
    self.name = "n";
    self.address = "10.0.0.1";
    put({});
  }

  void put(model::catalog_register command) {
    command.node = self;
    model::change_set changes;
    std::vector<model::session> ended;
    REQUIRE(catalog.apply(++index, command, changes, ended));
  }
  model::service_definition web() {
    model::service_definition made;
    made.service.name = "web";
    made.service.node = "n";
    model::check_definition check;
    check.ttl = std::chrono::seconds(10);
    made.checks.push_back(check);
    return made;
  }
  void add(const model::service_definition& what) {
    REQUIRE(local.add_service(what, false, false));
  }
  // As the agent would carry it out.
  void repair() {
    for (auto& [id, one] : local.services) {
      model::catalog_register command;
      command.service = one.definition.service;
      for (auto* check : local.checks_of(id))
        command.checks.push_back(check->record);
      put(command);
    }
  }
  praetor::agent::repairs wrong() { return repairs_of(local, self, catalog); }
};

TEST_CASE("a service that the catalogue lacks is registered with its checks") {
  agent one;
  one.add(one.web());
  auto wrong = one.wrong();
  CHECK_FALSE(wrong.node);
  CHECK(wrong.services == std::vector<std::string>{"web"});
  CHECK(wrong.checks == std::vector<std::string>{"service:web"});
  one.repair();
  CHECK(one.wrong().services.empty());
  CHECK(one.wrong().checks.empty());
}

TEST_CASE("what the agent does not know goes, but for what the leader keeps") {
  agent one;
  for (auto* name : {"old", server_service}) {
    model::catalog_register command;
    command.service.emplace();
    command.service->id = command.service->name = name;
    one.put(command);
  }
  for (auto* id : {"lost", alive_check}) {
    model::catalog_register command;
    command.checks.emplace_back();
    command.checks.back().id = command.checks.back().name = id;
    one.put(command);
  }
  auto wrong = one.wrong();
  CHECK(wrong.unknown_services == std::vector<std::string>{"old"});
  CHECK(wrong.unknown_checks == std::vector<std::string>{"lost"});
}

TEST_CASE("a difference of the output alone is told apart") {
  agent one;
  one.add(one.web());
  one.repair();
  REQUIRE(one.local.set_status("service:web", "critical", "new words"));
  CHECK(one.wrong().checks.empty());
  CHECK(one.wrong().outputs == std::vector<std::string>{"service:web"});
  REQUIRE(one.local.set_status("service:web", "passing", "new words"));
  CHECK(one.wrong().checks == std::vector<std::string>{"service:web"});
  CHECK(one.wrong().outputs.empty());
}

TEST_CASE("tags that others may set are taken over, not repaired") {
  agent one;
  auto web = one.web();
  web.service.enable_tag_override = true;
  one.add(web);
  one.repair();
  model::catalog_register command;
  command.service = one.local.services.at("web").definition.service;
  command.service->tags = {"theirs"};
  one.put(command);
  auto wrong = one.wrong();
  CHECK(wrong.services.empty());
  CHECK(wrong.tags.at("web") == std::vector<std::string>{"theirs"});
}

} // namespace agent_catalog_test
