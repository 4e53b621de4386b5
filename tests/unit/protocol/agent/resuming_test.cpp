#include "protocol/agent/core.hpp"

#include "protocol/base/stagger.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <ranges>

namespace praetor::agent::resuming_test {

using namespace std::chrono_literals;
using lines = std::vector<std::string>;

model::check_definition probe(const std::string& id) {
  model::check_definition check;
  check.id = check.name = id;
  check.service_id = "web";
  check.tcp = "127.0.0.1:80";
  check.interval = 1h;
  return check;
}

model::check_definition ttl(const std::string& id) {
  auto check = probe(id);
  check.tcp.clear();
  check.interval = {};
  check.ttl = 10s;
  return check;
}

model::service_definition web(std::vector<model::check_definition> checks) {
  model::service_definition definition;
  definition.service.name = "web";
  definition.token = "team";
  definition.checks = std::move(checks);
  return definition;
}

struct restarted {
  explicit restarted(std::vector<model::check_definition> checks,
                     bool has_run_recently = true,
                     std::optional<model::saved_results> results = {})
      : agent(rules()) {
    agent.set_tokens({"user", "agent"});
    REQUIRE(agent.set_definitions({web(std::move(checks))}, {}).empty());
    model::kept_local saved{.has_run_recently = has_run_recently,
                            .results = std::move(results)};
    saved.expiries.by_check = {{"unexpired", 2000}, {"expired", 500}};
    agent.restore(saved, {}, 1000);
    agent.on_leader(true);
    agent.take_output();
  }

  static settings rules() {
    settings chosen;
    chosen.node.name = "n";
    chosen.update_interval = 5min;
    chosen.saves_results = true;
    return chosen;
  }

  // Every check has this status in the catalog.
  void read_catalog(const char* listed = "passing") {
    agent.resume_statuses([this, listed](const std::string& id) {
      auto record = agent.local().checks.at(id).record;
      record.status = listed;
      record.output = "before";
      return std::make_shared<const model::check>(std::move(record));
    });
  }

  std::string status(const std::string& id) const {
    return agent.local().checks.at(id).record.status;
  }

  // "TOKEN CHECK=STATUS" for each check that the next commands carry. The
  // previous commands end first.
  lines sent() {
    for (auto number : std::exchange(in_flight, {}))
      agent.on_outcome(number);
    lines checks;
    for (const auto& proposal : agent.take_output().proposals) {
      last_number = proposal.number;
      in_flight.push_back(last_number);
      for (const auto& check :
           std::get<model::catalog_register>(proposal.command).checks)
        checks.push_back(proposal.token + " " + check.id + "=" + check.status);
    }
    agent.check_invariants();
    return checks;
  }

  core agent;
  std::uint64_t last_number = 0;
  std::vector<std::uint64_t> in_flight;
};

TEST_CASE("after an upgrade, a check takes its status from the catalog") {
  restarted host({probe("a"), probe("b"), ttl("unexpired"), ttl("expired")});
  host.agent.on_status("b", "critical", "refused");
  host.read_catalog();
  CHECK(host.status("a") == "passing");
  CHECK(host.status("b") == "critical");
  CHECK(host.status("unexpired") == "passing");
  CHECK(host.status("expired") == "critical");
  CHECK(host.agent.resume_ttl("unexpired", 1000) == 1s);
}

TEST_CASE(
    "after a long stop, and for a tag check, the catalog does not count") {
  restarted late({probe("a")}, false);
  late.read_catalog();
  CHECK(late.status("a") == "critical");
  auto role = probe("role");
  role.tags_when_passing = {"primary"};
  restarted host({role});
  host.read_catalog();
  CHECK(host.agent.local().services.at("web").definition.service.tags.empty());
}

std::optional<model::saved_results>
results_after(const model::check_definition& check, const char* status) {
  restarted earlier({check}, false);
  earlier.agent.on_status(check.id, status, "");
  return earlier.agent.take_output().results;
}

TEST_CASE("a check resumes the agent's own result, not that of the catalog") {
  for (auto check : {probe("a"), ttl("unexpired")})
    for (const auto* configured : {"", "passing"})
      for (const std::string last : {"passing", "warning", "critical"}) {
        check.status = configured;
        restarted host({check}, true, results_after(check, last.c_str()));
        CHECK((last == "passing" || host.status(check.id) == last));
        host.read_catalog();
        CHECK(host.status(check.id) == last);
      }
}

TEST_CASE("a result that reaches the catalog after a restart is not undone") {
  restarted host({probe("a")}, true, results_after(probe("a"), "passing"));
  host.read_catalog("critical");
  CHECK(host.status("a") == "critical");
  host.read_catalog();
  CHECK(host.status("a") == "passing");
}

TEST_CASE("a result applies only to the definition that it is from") {
  auto check = probe("a");
  auto results = results_after(check, "passing");
  check.token = "rotated";
  restarted same({check}, true, results);
  same.read_catalog();
  CHECK(same.status("a") == "passing");
  check.tcp = "127.0.0.1:81";
  restarted edited({check}, true, results);
  edited.read_catalog();
  CHECK(edited.status("a") == "critical");
  restarted moved({probe("a")}, true, results);
  auto instance = web({probe("a")});
  instance.service.port = 81;
  REQUIRE(moved.agent.add_service(instance, true));
  moved.read_catalog();
  CHECK(moved.status("a") == "critical");
}

TEST_CASE("a report is acknowledged after the write that includes it") {
  restarted host({ttl("a"), ttl("b")}, false);
  host.agent.on_leader(false);
  host.agent.on_status("a", "passing", "");
  REQUIRE(host.agent.take_output().results);
  host.agent.on_status("b", "critical", "", 7);
  CHECK(host.agent.take_output().empty());
  host.agent.on_results_saved();
  auto second = host.agent.take_output();
  CHECK(second.answers.empty());
  CHECK(second.results.value_or(model::saved_results{}).by_check.size() == 2);
  host.agent.on_results_saved();
  CHECK(host.agent.take_output().answers.size() == 1);
}

TEST_CASE("no command carries a status that a restart has assumed") {
  auto alias = ttl("alias");
  alias.ttl = {};
  alias.alias_service = "web";
  restarted host({probe("a"), probe("b"), alias});
  REQUIRE(host.agent.add_service(web({probe("a"), probe("b"), alias}), true));
  REQUIRE(host.agent.add_check(probe("a"), ""));
  CHECK(host.sent().empty());
  host.agent.resume_statuses([](const std::string&) { return nullptr; });
  host.agent.on_catalog({.services = {"web"}}, {});
  host.agent.on_status("a", "passing", "");
  CHECK(host.sent().empty());
  host.agent.on_status("b", "passing", "");
  CHECK(host.sent() ==
        lines{"team a=passing", "team alias=passing", "team b=passing"});
}

TEST_CASE("only the first output of a check does not wait for the interval") {
  restarted host({probe("a")}, false);
  host.agent.on_status("a", "critical", "refused");
  CHECK(host.sent() == lines{"team a=critical"});
  host.agent.on_catalog({.outputs = {"a"}}, {}); // the command was lost
  CHECK(host.sent() == lines{"team a=critical"});
  host.agent.on_catalog({}, {});
  host.agent.on_status("a", "critical", "timeout");
  host.agent.on_catalog({.outputs = {"a"}}, {});
  CHECK(host.sent().empty());
}

TEST_CASE("the first report of a passing TTL check waits for one comparison") {
  auto check = ttl("a");
  check.status = "passing";
  restarted host({check}, false);
  host.agent.on_status("a", "passing", "fine");
  CHECK(host.sent().empty());
  host.agent.on_catalog({.outputs = {"a"}}, {});
  CHECK(host.sent() == lines{"team a=passing"});
}

TEST_CASE("a repeated registration keeps the status") {
  auto check = ttl("a");
  check.status = "critical";
  restarted host({}, false);
  REQUIRE(host.agent.add_check(check, ""));
  host.agent.on_status("a", "passing", "fine");
  check.token = "rotated";
  REQUIRE(host.agent.add_check(check, ""));
  CHECK(host.status("a") == "passing");
  REQUIRE(host.agent.add_check(ttl("a"), ""));
  CHECK(host.status("a") == "passing");
  REQUIRE(host.agent.add_check(check, "")); // has changed, and names a status
  CHECK(host.status("a") == "critical");
}

TEST_CASE("a registration as passing revives a TTL check only if it expired") {
  auto check = ttl("a");
  check.status = "passing";
  restarted host({}, false);
  REQUIRE(host.agent.add_check(check, ""));
  host.agent.on_status("a", "critical", "TTL expired");
  REQUIRE(host.agent.add_check(check, ""));
  CHECK(host.status("a") == "passing");
  host.agent.on_status("a", "critical", "reported");
  REQUIRE(host.agent.add_check(check, ""));
  CHECK(host.status("a") == "critical");
}

TEST_CASE("the agent's token reports the results that were denied") {
  restarted host({probe("a"), probe("b"), probe("unrun")}, false);
  host.agent.on_status("a", "passing", "");
  host.agent.on_status("b", "critical", "refused");
  host.sent();
  host.agent.on_catalog({.services = {"web"}}, {});
  CHECK(host.sent().size() == 3);
  host.agent.on_denial(host.last_number);
  CHECK(host.sent() == lines{"agent a=passing", "agent b=critical"});
}

TEST_CASE("the agent's token lets no former address pass") {
  restarted host({probe("a")}, false);
  SUBCASE("after a reload") {
    auto moved = web({probe("a")});
    moved.service.address = "127.0.0.2";
    REQUIRE(host.agent.set_definitions({moved}, {}).empty());
  }
  SUBCASE("after a restart") {
    host.agent.on_catalog({.moved_services = {"web"}}, {});
  }
  host.agent.on_status("a", "passing", "");
  REQUIRE(host.sent() == lines{"team a=passing"});
  host.agent.on_denial(host.last_number);
  CHECK(host.sent().empty());
}

TEST_CASE("the agent's token registers a node check only after a failure") {
  restarted host({}, false);
  auto disk = probe("disk");
  disk.service_id.clear();
  REQUIRE(host.agent.add_check(disk, ""));
  auto after_denial = [&] {
    host.sent();
    host.agent.on_denial(host.last_number);
    return host.sent();
  };
  host.agent.on_status("disk", "passing", "");
  CHECK(after_denial().empty());
  SUBCASE("in this run") {
    host.agent.on_status("disk", "critical", "");
    CHECK(after_denial() == lines{"agent disk=critical"});
    host.agent.on_status("disk", "passing", "");
  }
  SUBCASE("before a restart") {
    host.agent.on_catalog({.checks = {"disk"}, .failing_node_checks = {"disk"}},
                          {});
  }
  CHECK(after_denial() == lines{"agent disk=passing"});
}

TEST_CASE("agents that find the servers together compare at different times") {
  constexpr std::size_t agents = 5000;
  std::map<span::rep, std::size_t> first_by_second;
  std::map<span::rep, std::size_t> next_by_second;
  for (std::size_t seed = 0; seed < agents; ++seed) {
    core agent({}, seed);
    agent.set_cluster_size(agents);
    agent.on_catalog({}, {});
    agent.on_leader(true);
    auto out = agent.take_output();
    REQUIRE_FALSE(out.compares);
    ++first_by_second[out.next_comparison.value_or(span{}) / 1s];
    agent.on_comparison_due();
    ++next_by_second[agent.take_output().next_comparison.value_or(span{}) / 1s];
  }
  CHECK(std::ranges::max(first_by_second | std::views::values) < agents / 15);
  CHECK(std::ranges::max(next_by_second | std::views::values) < agents / 100);
  CHECK(next_by_second.rbegin()->first * 1s <
        scaled_period(sync_interval, agents));
}

TEST_CASE("a check resumes after it has gained or lost a shared ID") {
  const auto holder = probe("a");
  auto copy = holder;
  copy.id = "a:copy-for:web";
  CHECK(restarted({copy}, true, results_after(holder, "warning"))
            .status(copy.id) == "warning");
  CHECK(restarted({holder}, true, results_after(copy, "warning")).status("a") ==
        "warning");
  CHECK(restarted({holder}, true, results_after(probe("ab"), "warning"))
            .status("a") == "critical");
}

TEST_CASE("a TTL continues after its check has lost a shared ID") {
  const auto holder = ttl("unexpired");
  auto copy = holder;
  copy.id = "unexpired:copy-for:web";
  restarted host({copy}, true, results_after(holder, "passing"));
  host.read_catalog();
  CHECK(host.status(copy.id) == "passing");
  CHECK(host.agent.resume_ttl(copy.id, 1000) == 1s);
}

TEST_CASE("the first report of a TTL check is saved with its expiry time") {
  auto chosen = restarted::rules();
  chosen.keeps_files = true;
  core agent(chosen);
  auto brief = ttl("b");
  brief.ttl = 500ms; // too frequent for a write of its own
  REQUIRE(agent.set_definitions({web({ttl("a"), brief})}, {}).empty());
  agent.on_renewal("a", 1000);
  agent.take_output();
  agent.on_renewal("b", 1000);
  agent.on_status("b", "passing", "");
  const auto out = agent.take_output();
  REQUIRE(out.results);
  REQUIRE(out.files.size() == 1);
  CHECK(std::get<model::kept_expiries>(out.files.front().what)
            .by_check.contains("b"));
}

} // namespace praetor::agent::resuming_test
