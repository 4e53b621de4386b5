#include "protocol/agent/core.hpp"
#include "protocol/model/local_tags.hpp"

#include <doctest/doctest.h>

namespace praetor::agent::tagging_test {
namespace {

using tag_list = std::vector<std::string>;

model::check_definition role(const std::string& id = "role") {
  model::check_definition check;
  check.id = check.name = id;
  check.service_id = "db";
  check.ttl = std::chrono::seconds(10);
  check.tags_when_passing = {"primary"};
  return check;
}

model::service_definition db(std::vector<model::check_definition> checks,
                             tag_list tags = {"eu"}) {
  model::service_definition definition;
  definition.service.name = "db";
  definition.service.tags = std::move(tags);
  definition.checks = std::move(checks);
  return definition;
}

core started() {
  settings rules;
  rules.node.name = "n";
  rules.keeps_files = true;
  core agent(rules);
  agent.on_leader(true);
  return agent;
}

tag_list tags_of(const core& agent) {
  return agent.local().services.at("db").definition.service.tags;
}

output settle(core& agent) {
  auto out = agent.take_output();
  for (const auto& sent : out.proposals)
    agent.on_outcome(sent.number);
  agent.check_invariants();
  return out;
}

output report(core& agent, const char* status, const char* id = "role") {
  settle(agent);
  agent.on_status(id, status, "note");
  return settle(agent);
}

} // namespace

TEST_CASE("one command changes a tag, and its check always passes there") {
  auto agent = started();
  REQUIRE(agent.add_service(db({role()}), false));
  CHECK(tags_of(agent) == tag_list{"eu"});
  CHECK(report(agent, "passing").tags_changed);
  CHECK(tags_of(agent) == tag_list{"eu", "primary"});
  auto out = report(agent, "warning");
  REQUIRE(out.proposals.size() == 1);
  auto sent = std::get<model::catalog_register>(out.proposals[0].command);
  CHECK(sent.service.value_or(model::service{}).tags == tag_list{"eu"});
  CHECK(sent.checks.at(0).status == "passing");
  CHECK(sent.checks.at(0).output ==
        "Tag check is warning; not adding \"primary\"\nnote");
}

TEST_CASE("a tag is present while any of its checks passes") {
  auto agent = started();
  REQUIRE(agent.add_service(db({role(), role("other")}), false));
  report(agent, "passing");
  CHECK_FALSE(report(agent, "passing", "other").tags_changed);
  CHECK_FALSE(report(agent, "critical").tags_changed);
  agent.remove_check("other");
  CHECK(tags_of(agent) == tag_list{"eu"});
}

TEST_CASE("registering again neither flaps a tag nor makes it static") {
  auto agent = started();
  REQUIRE(agent.add_service(db({role()}), false));
  report(agent, "passing");
  REQUIRE(agent.add_service(db({role()}), true));
  REQUIRE(agent.add_check(role(), ""));
  REQUIRE(agent.add_service(db({}, {"eu", "primary", "v2"}), false));
  CHECK_FALSE(settle(agent).tags_changed);
  report(agent, "critical");
  CHECK(tags_of(agent) == tag_list{"eu", "v2"});
}

TEST_CASE("the status in a repeated registration is a report") {
  auto agent = started();
  auto check = role();
  REQUIRE(agent.add_service(db({check}), false));
  for (bool is_alone : {false, true})
    for (const auto* status : {"passing", "critical"}) {
      check.status = status;
      REQUIRE((is_alone ? agent.add_check(check, "")
                        : agent.add_service(db({check}), false)));
      CHECK(tags_of(agent).back() ==
            (check.status == "passing" ? "primary" : "eu"));
    }
}

TEST_CASE("a registration without a status does not extend a tag's TTL") {
  auto agent = started();
  auto check = role();
  REQUIRE(agent.add_service(db({check}), false));
  agent.on_renewal("role", 0);
  report(agent, "passing");
  REQUIRE(agent.add_service(db({check}), false));
  CHECK(agent.resume_ttl("role", 4000) == std::chrono::seconds(6));
  REQUIRE(agent.add_check(check, ""));
  CHECK(agent.resume_ttl("role", 7000) == std::chrono::seconds(3));
  check.status = "passing";
  REQUIRE(agent.add_check(check, ""));
  CHECK(agent.resume_ttl("role", 8000) == check.ttl);
}

TEST_CASE("a static tag stays when its check fails, with a warning") {
  auto agent = started();
  REQUIRE(agent.add_service(db({role()}, {"primary"}), false));
  CHECK(settle(agent).warnings.size() == 1);
  for (const auto* status : {"passing", "critical"}) {
    report(agent, status);
    CHECK(tags_of(agent) == tag_list{"primary"});
  }
}

TEST_CASE("a reload retains a tag unless its check has changed") {
  auto agent = started();
  auto check = role();
  check.status = "passing";
  REQUIRE(agent.set_definitions({db({})}, {check}).empty());
  CHECK(tags_of(agent) == tag_list{"eu"});
  report(agent, "passing");
  REQUIRE(agent.set_definitions({db({})}, {check}).empty());
  REQUIRE(agent.set_definitions({db({check})}, {}).empty());
  CHECK(settle(agent).proposals.empty());
  check.tags_when_passing = {"replica"};
  REQUIRE(agent.set_definitions({db({check})}, {}).empty());
  CHECK(tags_of(agent) == tag_list{"eu"});
}

TEST_CASE("saved state never restores the tag of a check") {
  auto agent = started();
  auto check = role();
  check.status = "passing";
  REQUIRE(agent.add_service(db({check}), false));
  CHECK(tags_of(agent) == tag_list{"eu", "primary"});
  model::kept_local saved;
  saved.services = {
      std::get<model::service_definition>(settle(agent).files.at(0).what)};
  saved.checks = {{check, "ttl", "passing", ""}};
  auto accept = [](const auto&) { return std::string(); };
  agent = started();
  agent.restore(saved, {accept, accept}, 0);
  CHECK(agent.local().checks.at("role").own_status() == "critical");
  CHECK(tags_of(agent) == tag_list{"eu"});
}

TEST_CASE("only an agent with tag checks compares the catalog more often") {
  auto agent = started();
  settle(agent);
  REQUIRE(agent.add_service(db({role()}), false));
  CHECK(settle(agent).next_comparison == sync_again);
  CHECK_FALSE(report(agent, "passing").next_comparison);
  agent.on_comparison_due();
  auto next = settle(agent).next_comparison;
  CHECK(next >= sync_again);
  CHECK(next < tag_sync_interval);
  agent.remove_check("role");
  agent.on_comparison_due();
  CHECK(settle(agent).next_comparison >= sync_interval * 9 / 10);
}

TEST_CASE("an alias check can add a tag") {
  auto agent = started();
  auto alias = role();
  alias.ttl = {};
  alias.alias_service = "vip";
  REQUIRE(agent.add_service(db({alias}), false));
  CHECK_FALSE(settle(agent).tags_changed);
  auto target = db({});
  target.service.name = "vip";
  REQUIRE(agent.add_service(target, false));
  CHECK(settle(agent).tags_changed);
}

TEST_CASE("the limit on tags counts all checks of a service") {
  auto agent = started();
  auto full = role();
  full.tags_when_passing.resize(model::check_tags_max, "tag");
  REQUIRE(agent.add_service(db({full}), false));
  CHECK(agent.add_check(full, ""));
  CHECK_FALSE(agent.add_check(role("other"), ""));
  CHECK(agent.add_service(db({role("other")}), true));
}

TEST_CASE("only checks with extensions get another record tag") {
  model::kept_check check{role(), "ttl", "", ""};
  check.definition.expect_status = {200, 401};
  check.definition.expect_body = "ok";
  auto bytes = encode_local(check);
  CHECK(model::decode_local_check(bytes)->definition == check.definition);
  CHECK(bytes[1] == 0x42);
  CHECK(encode_local(model::kept_check{})[1] == 2);
  auto service = db({{}, check.definition});
  CHECK(*model::decode_local_service(encode_local(service)) == service);
}

} // namespace praetor::agent::tagging_test
