#include "protocol/doctor/empty_lookups.hpp"

#include "protocol/base/error_hints.hpp"
#include "protocol/model/acl/acl_rules.hpp"
#include "protocol/model/acl/denial.hpp"

#include <doctest/doctest.h>

namespace empty_lookups_test {

using namespace praetor;
using namespace std::chrono_literals;
using health::lookup_target;

model::rights rights_from(const std::string& rules) {
  return std::make_shared<model::authorizer>(*model::parse_acl_rules(rules),
                                             false);
}

constexpr const char* narrow_rules = R"(service "web" { policy = "read" }
  node "n1" { policy = "read" } key_prefix "app/web/" { policy = "read" })";

struct agent {
  health::empty_lookups table;
  instant now = instant() + 1h;
  model::rights rights = rights_from(narrow_rules);
  int resolutions = 0;

  void ask(std::uint64_t id = 0, const char* name = "db") {
    if (auto* added = table.count({1, id}, now))
      *added = {lookup_target::service, name};
  }
  bool reports_after(span time) {
    for (const auto end = now + time; now < end; now += 1s)
      for (const auto& secret : table.advance(now, 10s)) {
        ++resolutions;
        table.set_rights(secret, rights);
      }
    return !table.problems("web1").empty();
  }
};

TEST_CASE("a list that ACLs only narrow lacks no rule") {
  const auto narrow = rights_from(narrow_rules);
  for (const auto& lookup :
       std::vector<health::empty_lookup>{{lookup_target::services},
                                         {lookup_target::nodes},
                                         {lookup_target::checks},
                                         {lookup_target::node, "n1"},
                                         {lookup_target::service, "web"},
                                         {lookup_target::keys, "app/"}}) {
    CHECK(missing_rules(lookup, *narrow).empty());
    CHECK_FALSE(missing_rules(lookup, *rights_from("")).empty());
  }
  const health::empty_lookup elsewhere{
      .target = lookup_target::service, .name = "web", .is_confirmed = true};
  CHECK(missing_rules(elsewhere, *narrow).at(0).starts_with("node_prefix"));
}

TEST_CASE("a denied session has a rule even if its node is hidden") {
  const auto rights = rights_from("");
  const auto denial =
      require_stored(*rights, model::resource::session, "n1",
                     model::access::write, "the node of this session");
  const auto [resource, name] = denied_write(denial.failure().text);
  CHECK(resource == "session");
  const health::empty_lookup write{lookup_target::session_write, name};
  CHECK(missing_rules(write, *rights).at(0) ==
        R"(session_prefix "" { policy = "write" })");
}

TEST_CASE_FIXTURE(agent, "a burst of empty results is no problem") {
  for (int i = 0; i < 100; ++i)
    ask();
  CHECK_FALSE(reports_after(30s));
  CHECK_FALSE(reports_after(2min));
  CHECK(table.empty());
  CHECK(resolutions == 0);
}

TEST_CASE_FIXTURE(agent, "a poller is reported until it stops") {
  for (int round = 1; round <= 5; ++round) {
    ask();
    CHECK(reports_after(15s) == (round >= 3));
  }
  CHECK(table.problems("").at(0).subject ==
        R"(service "db" { policy = "read" })");
  CHECK_FALSE(reports_after(15s));
}

TEST_CASE_FIXTURE(agent, "a watcher is reported until it gets the rule") {
  ask();
  const auto waiter = table.wait({1, 0}, lookup_target::service, now);
  CHECK(reports_after(5min));
  CHECK(resolutions <= 30);
  rights = rights_from(narrow_rules + (" " + table.problems("").at(0).subject));
  CHECK_FALSE(reports_after(11s));
}

TEST_CASE_FIXTURE(agent, "a watcher that pauses is reported when it returns") {
  ask();
  CHECK_FALSE(reports_after(30s));
  table.wait({1, 0}, lookup_target::service, now);
  ask();
  CHECK(reports_after(1s));
}

TEST_CASE_FIXTURE(agent, "hidden keys count while their client waits a turn") {
  *table.count({1, 0}, now) = {
      .target = lookup_target::keys, .name = "config/", .is_confirmed = true};
  CHECK_FALSE(table.wait({2, 1}, lookup_target::keys, now));
  CHECK_FALSE(table.wait({1, 1}, lookup_target::service, now));
  const auto waiter = table.wait({1, 1}, lookup_target::keys, now);
  CHECK(reports_after(25s));
  CHECK_FALSE(reports_after(70s));
}

TEST_CASE_FIXTURE(agent, "a client's harmless lookups make room for others") {
  std::vector<health::empty_lookups::waiter> waiters;
  for (std::uint64_t id = 1; id < 1000; ++id) {
    ask(id, "web");
    if (auto waiter = table.wait({1, id}, lookup_target::service, now))
      waiters.push_back(waiter);
  }
  CHECK(waiters.size() == health::empty_lookups::client_lookups_max);
  CHECK_FALSE(reports_after(30s));
  ask();
  waiters.push_back(table.wait({1, 0}, lookup_target::service, now));
  CHECK(reports_after(30s));
}

} // namespace empty_lookups_test
