#include "protocol/doctor/fleet.hpp"

#include "protocol/doctor/fleet_diagnosis.hpp"
#include "protocol/doctor/report_schedule.hpp"

#include <doctest/doctest.h>

namespace praetor::health::fleet_test {

using namespace std::chrono_literals;
using names = std::vector<std::string>;

agent_problem problem(const std::string& what = "Broken on {hosts}") {
  return {severity::error, "job", what, "Fix it."};
}

bool everyone(const std::string& /*node*/) {
  return true;
}

TEST_CASE("a report is bounded and escaped, and a truncated one is rejected") {
  auto bytes = encode_report({"a", "id", {problem("\x1b\n\xff")}});
  CHECK(decode_report(bytes).value_or(agent_report()).problems ==
        std::vector{problem(R"(\x1b \xff)")});
  const auto older_size = bytes.size() - 6; // without details and observations
  for (std::size_t size = 0; size < bytes.size(); ++size)
    CHECK(decode_report(bytes.substr(0, size)).has_value() ==
          (size == older_size));
  std::vector many(report_problems_max, problem(std::string(700, 'x')));
  many.push_back({severity::note, "rare", "", ""});
  CHECK_FALSE(decode_report(encode_report({"a", "id", many})));
  many = bound_problems(many);
  CHECK(many.size() == report_problems_max);
  CHECK(many[0].what.size() == problem_text_bytes_max);
  CHECK(many[1].check == "rare");
}

TEST_CASE("a server groups reports and lists the members without one") {
  fleet_table table;
  for (const std::string node : {"a", "b", "hidden", "mute", "old"})
    table.add_member(node, "id", node != "old", {});
  CHECK_FALSE(table.accept({"stranger", "id", {}}, {}));
  CHECK_FALSE(table.accept({"mute", "namesake", {}}, {}));
  for (const auto* node : {"a", "b", "hidden"})
    CHECK(table.accept({node, "id", {problem()}}, instant(10s)));
  CHECK(table.summarize(instant(10s), everyone).pending == names{"mute"});
  cluster_facts facts;
  facts.fleet = table.summarize(instant(31s),
                                [](auto& node) { return node != "hidden"; });
  CHECK(facts.fleet.silent == names{"mute"});
  CHECK(facts.fleet.older == names{"old"});
  CHECK(table.count_troubled(instant(31s)) == 4);
  std::vector<finding> found;
  judge_reports(facts, found);
  judge_coverage(facts, found);
  REQUIRE(found.size() == 3);
  CHECK(found[0] == finding{severity::error,
                            "job",
                            "Broken on a, b",
                            "The agent suggests: Fix it.",
                            {},
                            {"a", "b"}});
}

TEST_CASE("too many distinct problems still name every node") {
  fleet_table table;
  for (int i = 0; i < 25; ++i) {
    auto node = std::to_string(i);
    table.add_member(node, "", true, {});
    table.accept({node, "", {problem(node)}}, {});
  }
  auto groups = table.summarize({}, everyone).groups;
  REQUIRE(groups.size() == fleet_table::groups_per_check_max + 1);
  CHECK(groups.back().nodes.size() == 5);
  CHECK(groups.back().problem.level == severity::error);
}

TEST_CASE("a report is sent after a change, a failure and each interval") {
  report_schedule schedule(1);
  schedule.add_server("s", {});
  CHECK(schedule.take_due({}) == names{"s"});
  schedule.on_change({}); // while the previous report is in flight
  CHECK(schedule.take_due({}).empty());
  schedule.on_response("s", report_receipt{.is_leader = true}, {}, 0);
  CHECK(schedule.leader() == "s");
  CHECK(schedule.take_due({}) == names{"s"});
  schedule.on_response("s", std::nullopt, {}, 0);
  CHECK(schedule.leader().empty());
  CHECK(schedule.take_due({}) == names{"s"});
  schedule.on_response("s", report_receipt(), {}, 0);
  CHECK(schedule.take_due(instant(9s)).empty());
  CHECK(schedule.take_due(instant(10s)) == names{"s"});
}

TEST_CASE("a larger pool delays only unchanged reports") {
  report_schedule schedule(1);
  schedule.set_pool_size(21);
  schedule.add_server("s", {});
  REQUIRE(schedule.take_due({}) == names{"s"});
  schedule.on_response("s", report_receipt(), {}, 0);
  CHECK(schedule.interval() == 10s);
  CHECK(schedule.take_due(instant(14s)).empty());
  CHECK(schedule.take_due(instant(15s)) == names{"s"});
  schedule.on_response("s", report_receipt(), instant(15s), 0);
  schedule.on_change(instant(16s));
  CHECK(schedule.take_due(instant(16s)) == names{"s"});
}

TEST_CASE("clock skew excludes the round trip and a minority of servers") {
  report_schedule schedule(1);
  auto measure = [&](const char* server, std::uint64_t server_ms) {
    schedule.add_server(server, {});
    schedule.take_due({});
    schedule.on_response(server, decode_receipt(encode_receipt({server_ms})),
                         instant(2s), 10'000);
    return schedule.clock_ahead_ms();
  };
  CHECK(measure("a", 8'500) == 0);
  CHECK(measure("b", 3'000) == 0);
  CHECK(measure("c", 3'000) == 5'000);
}

TEST_CASE("recovery is advised only if RPC and gossip show stopped servers") {
  auto advises = [](const char* cause, bool have_failed) {
    cluster_facts facts;
    facts.agents.resize(3);
    facts.agents[1].silence = facts.agents[2].silence = cause;
    facts.members = {
        {"a", true}, {"b", true, have_failed}, {"c", true, have_failed}};
    return explain_missing_leader(facts).advice.find("praetor recover") !=
           std::string::npos;
  };
  CHECK(advises("connection refused", true));
  CHECK_FALSE(advises("connection refused", false));
  CHECK_FALSE(advises("timed out", true));
  CHECK_FALSE(advises("unknown ca", false));
}

} // namespace praetor::health::fleet_test
