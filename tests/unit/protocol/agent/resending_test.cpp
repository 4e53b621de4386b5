#include "protocol/agent/core.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <ranges>

namespace praetor::agent::resending_test {

using namespace std::chrono_literals;
using strings = std::vector<std::string>;
using enum sync_outcome;

model::service_definition database(const std::string& role) {
  model::service_definition definition;
  definition.service.id = definition.service.name = "db";
  definition.service.tags = {role};
  definition.service.enable_tag_override = true;
  definition.checks.emplace_back().ttl = 10s;
  return definition;
}

// The catalog has acknowledged the database as the primary.
struct synced_host {
  explicit synced_host(std::uint64_t seed = 1)
      : agent({.node = {}, .keeps_files = true, .scripts = {}}, seed) {
    agent.on_leader(true);
    agent.on_catalog({}, {});
    set_role("primary");
    finish(applied);
  }

  void step() {
    out = agent.take_output();
    agent.check_invariants();
    if (!out.proposals.empty())
      last = out.proposals.back();
  }
  void set_role(const std::string& role) {
    REQUIRE(agent.add_service(database(role), false));
    step();
  }
  void report(const std::string& status) {
    agent.on_status("service:db", status, "");
    step();
  }
  void finish(sync_outcome outcome) {
    agent.on_outcome(last.number, outcome);
    step();
  }
  span end_pause() {
    REQUIRE(out.pauses.size() == 1);
    const auto ended = out.pauses[0];
    REQUIRE(agent.on_pause_end(ended.ticket));
    step();
    return ended.time;
  }
  void read_role(const std::string& role) {
    repairs wrong;
    wrong.tags["db"] = {role};
    agent.on_catalog(wrong, {});
    step();
  }
  model::catalog_register sent() const {
    REQUIRE(out.proposals.size() == 1);
    return std::get<model::catalog_register>(last.command);
  }
  strings sent_tags() const {
    return sent().service.value_or(model::service{}).tags;
  }
  strings tags() const {
    return agent.local().services.at("db").definition.service.tags;
  }

  core agent;
  output out;
  proposal last;
};

TEST_CASE_FIXTURE(synced_host, "a failed change is resent with backoff") {
  report("passing");
  for (const span limit :
       {100ms, 200ms, 400ms, 800ms, 1600ms, 2050ms, 2050ms}) {
    finish(failed);
    CHECK(out.proposals.empty());
    const auto delay = end_pause();
    CHECK(delay >= limit / 2);
    CHECK(delay < limit);
    CHECK(sent().checks.at(0).status == "passing");
  }
  finish(applied);
  CHECK(out.empty());
  CHECK_FALSE(agent.has_failed_changes());
}

TEST_CASE_FIXTURE(synced_host, "a denied change waits for a comparison") {
  set_role("replica");
  finish(rejected);
  CHECK(out.empty());
  read_role("primary");
  CHECK(sent_tags() == strings{"replica"});
}

TEST_CASE_FIXTURE(synced_host, "a result cannot overtake its registration") {
  set_role("replica");
  report("warning");
  report("passing");
  CHECK(out.proposals.empty());
  finish(applied);
  CHECK(sent().checks.at(0).status == "passing");
}

TEST_CASE_FIXTURE(synced_host, "a rejected service holds back no result") {
  REQUIRE(agent.add_service(database("replica"), false));
  report("passing");
  finish(failed);
  CHECK_FALSE(sent().service);
}

TEST_CASE_FIXTURE(synced_host, "a removal is resent unless it was undone") {
  agent.remove_service("db");
  step();
  finish(failed);
  end_pause();
  CHECK(out.proposals.at(0).text == "service deregistration: service=db");
  finish(failed);
  REQUIRE(agent.add_service(database("replica"), false));
  end_pause();
  CHECK(sent_tags() == strings{"replica"});
  finish(applied);
  CHECK(out.proposals.empty());
}

TEST_CASE_FIXTURE(synced_host, "a role from an outage outlasts a restart") {
  agent.on_leader(false);
  set_role("replica");
  CHECK(out.files.at(0) == file_change{tag_mark{"db", true}});
  SUBCASE("without one") {}
  SUBCASE("with one") {
    agent = core({.node = {}, .keeps_files = true, .scripts = {}});
    model::kept_local saved;
    saved.services = {database("replica")};
    saved.unsynced_tags = {"db"};
    auto accept = [](const auto&) { return std::string(); };
    agent.restore(saved, {accept, accept}, 0);
  }
  agent.on_leader(true);
  read_role("primary");
  CHECK(sent_tags() == strings{"replica"});
  finish(applied);
  CHECK(out.files.at(0) == file_change{tag_mark{"db", false}});
  read_role("external");
  CHECK(tags() == strings{"external"});
}

TEST_CASE_FIXTURE(synced_host, "an earlier acknowledgment clears no mark") {
  set_role("primary");
  set_role("replica");
  finish(applied);
  finish(rejected);
  read_role("external");
  CHECK(sent_tags() == strings{"replica"});
}

TEST_CASE_FIXTURE(synced_host, "an abandoned command that lands is undone") {
  set_role("replica");
  finish(unknown);
  set_role("primary");
  finish(applied);
  read_role("replica");
  CHECK(sent_tags() == strings{"primary"});
  finish(applied);
  read_role("replica"); // perhaps from a server that is behind
  CHECK(tags() == strings{"primary"});
  read_role("replica");
  CHECK(tags() == strings{"replica"});
}

TEST_CASE_FIXTURE(synced_host, "the former role needs a second comparison") {
  set_role("replica");
  finish(applied);
  read_role("primary");
  CHECK(tags() == strings{"replica"});
  read_role("primary");
  CHECK(tags() == strings{"primary"});
}

TEST_CASE_FIXTURE(synced_host, "a replica that is behind overrides no tags") {
  repairs wrong{.services = {"db"}, .tags = {{"db", {"external"}}}};
  wrong.is_behind = true;
  agent.on_catalog(wrong, {});
  step();
  CHECK(tags() == strings{"primary"});
  CHECK(out.proposals.empty());
  end_pause();
  CHECK(out.compares);
  read_role("external");
  CHECK(tags() == strings{"external"});
}

TEST_CASE_FIXTURE(synced_host, "a reload sends only the tags that it edits") {
  for (int reload = 0; reload < 2; ++reload) {
    REQUIRE(agent.set_definitions({database("primary")}, {}).empty());
    read_role("external");
    CHECK(tags() == strings{"external"});
  }
  REQUIRE(agent.set_definitions({database("replica")}, {}).empty());
  read_role("external");
  CHECK(sent_tags() == strings{"replica"});
}

TEST_CASE_FIXTURE(synced_host, "a failed comparison is repeated") {
  agent.on_comparison_failure();
  step();
  CHECK(end_pause() < 100ms);
  CHECK(out.compares);
}

TEST_CASE("5,000 agents spread the changes of an outage over two seconds") {
  constexpr std::size_t agents = 5000;
  std::map<span::rep, std::size_t> by_tenth;
  for (std::size_t seed = 0; seed < agents; ++seed) {
    synced_host host(seed);
    host.agent.set_cluster_size(agents);
    host.agent.on_leader(false);
    host.report("passing");
    host.agent.on_leader(true);
    host.step();
    REQUIRE((!host.out.compares && host.out.proposals.empty()));
    ++by_tenth[host.out.next_comparison.value_or(1h) / 100ms];
  }
  CHECK(by_tenth.rbegin()->first < 20);
  CHECK(std::ranges::max(by_tenth | std::views::values) < agents / 15);
}

} // namespace praetor::agent::resending_test
