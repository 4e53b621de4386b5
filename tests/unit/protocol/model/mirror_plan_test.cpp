#include "protocol/model/migration/mirror_plan.hpp"

#include <doctest/doctest.h>

namespace mirror_plan_test {

using namespace praetor::model;

node_records external(const std::map<std::string, int>& ports) {
  node_records records;
  records.node.name = "db";
  for (const auto& [id, port] : ports) {
    records.services[id].id = id;
    records.services[id].port = port;
  }
  return records;
}

node_records with_agent(const char* liveness) {
  auto records = external({{"web", 80}});
  records.node.id = "id";
  records.checks["serfHealth"].id = "serfHealth";
  records.checks["serfHealth"].status = liveness;
  return records;
}

bool merges_to(const mirror_input& input, const node_records& expected) {
  auto merged = plan_mirror(input).merged;
  return merged && merged->services == expected.services;
}

TEST_CASE("the mirror overwrites an agent's node only after it has failed") {
  mirror_input input;
  input.consul = input.praetor = with_agent("passing");
  CHECK(plan_mirror(input).has_two_agents);
  CHECK(plan_mirror(input).writes.empty());
  input.consul = with_agent("critical");
  CHECK(plan_mirror(input).replaces_consul_member);
  CHECK(!plan_mirror(input).may_overwrite_agent);
  input.praetor = external({});
  CHECK(plan_mirror(input).may_overwrite_agent);
}

TEST_CASE("the mirror restores serfHealth of a host that returned to Consul") {
  mirror_input input;
  input.consul = input.base = external({{"web", 80}});
  input.is_live_consul_member = true;
  auto writes = plan_mirror(input).writes;
  CHECK(writes.size() == 1);
  CHECK(std::get<catalog_register>(writes.at(0).change).checks.at(0).id ==
        "serfHealth");
}

TEST_CASE("a mirrored node does not take the ID of another node") {
  mirror_input input;
  input.consul = with_agent("passing");
  input.is_id_taken = true;
  auto writes = plan_mirror(input).writes;
  CHECK(writes.size() == 2);
  for (const auto& step : writes) {
    CHECK(step.target == mirror_side::praetor);
    CHECK(std::get<catalog_register>(step.change).node.id.empty());
  }
}

TEST_CASE("the mirror leaves the upstreams of a Consul agent's proxy alone") {
  auto host = with_agent("passing");
  host.services["web"].proxy.edit()->upstreams_json.text =
      R"([{"MeshGateway":{"Mode":"local"}}])";
  mirror_input input;
  input.consul = host;
  input.unknown_fields = {"Mode"}; // Consul 1.8 lacks Proxy.Mode
  for (const auto& step : plan_mirror(input).writes)
    CHECK(step.target == mirror_side::praetor);
}

TEST_CASE("the mirror merges concurrent changes of an external node") {
  mirror_input input;
  input.base = external({{"both", 1}, {"changed", 1}, {"removed", 1}});
  input.consul = external({{"both", 2}, {"changed", 2}, {"removed", 1}});
  input.praetor = external({{"both", 3}, {"changed", 1}, {"added", 3}});
  CHECK(
      merges_to(input, external({{"both", 3}, {"changed", 2}, {"added", 3}})));
}

TEST_CASE("a new leader's mirror trusts the original, or keeps both sides") {
  mirror_input input;
  auto local = external({{"old", 1}});
  input.consul = external({{"new", 1}});
  input.praetor = local;
  CHECK(merges_to(input, external({{"old", 1}, {"new", 1}})));
  local.node.meta = string_map{{mirror_meta_key, "consul"}};
  input.praetor = local;
  CHECK(merges_to(input, external({{"new", 1}})));
}

TEST_CASE("a rejected service does not stop the merging of its node") {
  mirror_input input;
  input.base = input.consul = input.praetor =
      node_records{{.name = "db"}, {}, {}};
  input.praetor->services["odd"].id = "odd";
  for (int port : {1, 2}) {
    input.consul->services["sql"] = {.id = "sql", .port = port};
    auto plan = plan_mirror(input);
    input.praetor = plan.merged;
    CHECK(input.praetor->services.contains("odd"));
    CHECK(input.praetor->services.at("sql").port == port);
    REQUIRE(exclude_from_base(plan, input, plan.writes.back()));
    input.base = plan.merged;
  }
}

} // namespace mirror_plan_test
