#include "protocol/model/local_definitions.hpp"

#include "protocol/base/prng.hpp"
#include "protocol/base/strings.hpp"
#include "protocol/model/local_tags.hpp"
#include "tests/support/seed.hpp"

#include <doctest/doctest.h>

namespace praetor::model::local_definitions_test {

using strings = std::vector<std::string>;

// All checks have the same ID.
check_definition port_check(const std::string& service_id) {
  check_definition definition;
  definition.id = definition.name = "port";
  definition.service_id = service_id;
  definition.tcp = service_id + ":80";
  definition.interval = std::chrono::seconds(10);
  return definition;
}

service_definition unchecked(const std::string& name) {
  service_definition definition;
  definition.service.name = name;
  return definition;
}

service_definition checked(const std::string& name) {
  auto definition = unchecked(name);
  definition.checks = {port_check(name)};
  return definition;
}

struct host {
  local_state local;

  // Returns the warnings.
  std::string reload(std::vector<service_definition> services,
                     std::vector<check_definition> checks = {}) {
    strings warnings;
    local.set_definitions(std::move(services), std::move(checks), warnings);
    std::ranges::copy(check_warnings(local), std::back_inserter(warnings));
    return join_with(warnings, "\n");
  }
  strings ids(const std::string& service_id) const {
    strings found;
    for (const auto* entry : local.checks_of(service_id))
      found.push_back(entry->record.id);
    return found;
  }
};

TEST_CASE_FIXTURE(host, "a check without its service affects nothing else") {
  CHECK(reload({unchecked("shop")}, {port_check("queue"), port_check("shop")})
            .starts_with("check \"port\" does not run"));
  CHECK(ids("shop") == strings{"port"});
  CHECK(reload({unchecked("shop")}).empty());
}

TEST_CASE_FIXTURE(host, "a file's check follows a service of the API") {
  reload({}, {port_check("queue")});
  REQUIRE(local.add_service(unchecked("queue"), true, false));
  CHECK(check_warnings(local).empty());
  local.set_status("port", "passing", "");
  REQUIRE(local.add_service(unchecked("queue"), true, false));
  CHECK(local.checks.at("port").record.status == "passing");
  reload({});
  CHECK(ids("queue").empty());
}

TEST_CASE_FIXTURE(host, "an unusable edit leaves its service as it was") {
  reload({checked("db")});
  auto edited = checked("db");
  edited.checks[0].id = "role";
  edited.checks[0].tags_when_passing.resize(check_tags_max + 1, "tag");
  CHECK(reload({edited, unchecked("web")})
            .starts_with("failed to register service \"db\""));
  CHECK(ids("db") == strings{"port"});
  CHECK(local.services.contains("web"));
}

TEST_CASE_FIXTURE(host, "the last of two definitions wins, with a warning") {
  CHECK(reload({checked("web"), checked("web")}).empty());
  CHECK(reload({checked("web"), unchecked("web")})
            .starts_with("service \"web\" is defined more than once"));
  CHECK(ids("web").empty());
  CHECK(reload({checked("web")}, {port_check("web")})
            .starts_with(R"(check "port" of service "web" is defined more)"));
}

TEST_CASE_FIXTURE(host, "the last check gets a shared ID, and all run") {
  auto web = checked("web");
  web.checks.push_back(port_check("admin"));
  CHECK(reload({web, checked("db")}, {port_check("")}).starts_with("4 checks"));
  CHECK(ids("web") == strings{"port:copy-for:web", "port:copy-for:web:1"});
  CHECK(ids("db") == strings{"port:copy-for:db"});
  CHECK(ids("") == strings{"port"});
}

TEST_CASE_FIXTURE(host, "repeated registrations do not pass an ID around") {
  for (const auto* name : {"a", "b", "a"})
    REQUIRE(local.add_service(checked(name), true, false));
  REQUIRE(local.add_check(port_check("a"), false));
  CHECK(ids("a") == strings{"port:copy-for:a"});
  CHECK(ids("b") == strings{"port"});
}

TEST_CASE_FIXTURE(host, "the API can move an unchanged check") {
  reload({unchecked("a"), unchecked("b")});
  auto definition = port_check("a");
  REQUIRE(local.add_check(definition, false));
  definition.service_id = "b";
  CHECK_FALSE(taken_id_warning(local, "b", "port").empty());
  REQUIRE(local.add_check(definition, false));
  CHECK(ids("a").empty());
}

TEST_CASE_FIXTURE(host, "a service keeps its own probe and result, whichever "
                        "others with its check ID come and go") {
  prng rng(tests::seed() + 9502);
  std::set<std::string> probed;
  for (int step = 0; step < 500; ++step) {
    const auto name = "api" + std::to_string(rng.below(3));
    std::vector<service_definition> files;
    for (auto count = rng.below(4); count > 0; --count)
      files.push_back(checked("file" + std::to_string(rng.below(3))));
    probe_changes changes;
    if (const auto choice = rng.below(3); choice == 0)
      reload(files);
    else if (choice == 1)
      REQUIRE(local.add_service(checked(name), rng.below(2) == 0, false));
    else
      local.remove_service(name, changes);
    const auto before = std::exchange(probed, {});
    for (const auto& entry : local.services) {
      const auto& id = entry.first;
      REQUIRE(ids(id).size() == 1);
      const auto& own = *local.find_check(id, "port");
      REQUIRE(own.definition.open().tcp == id + ":80");
      REQUIRE(own.record.output == (before.contains(id) ? id : ""));
      local.set_status(own.record.id, "passing", id);
      probed.insert(id);
    }
  }
}

TEST_CASE("only names that resolvers cannot look up cause a warning") {
  for (const auto& name : strings{"userService", "a_b-1", std::string(63, 'a')})
    CHECK(dns_name_warning(name).empty());
  for (const auto& name : strings{"a.b", "a b", "a/b", std::string(64, 'a')})
    CHECK(dns_name_warning(name).find(name) != std::string::npos);
}

} // namespace praetor::model::local_definitions_test
