#include "protocol/health/external/coordinator.hpp"
#include "protocol/health/external/definition.hpp"
#include "protocol/model/acl/acl_rules.hpp"

#include <doctest/doctest.h>

namespace praetor::health::external::external_test {

using namespace std::chrono_literals;

struct fake_checker {
  verdict finds = verdict::passing;
  std::string reachable = {}; // a target that passes regardless
  model::rights rights = {};
  std::uint64_t cursor = 0;
  std::map<run_id, std::string> runs = {};
  bool is_probing = false; // has no results yet
  std::set<std::string> unreachable = {};
};

model::check tcp_check(int number) {
  model::check record;
  record.node = "db" + std::to_string(number);
  record.id = record.service_id = record.service_name = "db";
  record.status = "passing";
  record.definition.edit()->tcp = record.node;
  record.definition.edit()->interval = 1s;
  record.definition.edit()->deregister_after = 30s;
  return record;
}

// 30 passing checks that the named checkers have been running for a while.
struct datacenter {
  coordinator leader{1};
  instant now = instant{} + 1h;
  std::map<std::string, fake_checker> checkers;
  int writes = 0;
  std::size_t assignments = 0;

  explicit datacenter(std::string_view names, int checks = 30) {
    for (const char name : names)
      checkers[{name}];
    for (int i = 0; i < checks; ++i)
      store(tcp_check(i));
    run_for(15s);
  }
  void store(const model::check& record) {
    leader.set_check({record.node, record.id},
                     std::make_shared<model::check>(record));
  }
  void sync(const std::string& name, fake_checker& checker) {
    sync_request request{checker.cursor};
    for (const auto& [id, target] : checker.runs) {
      auto outcome =
          target == checker.reachable ? verdict::passing : checker.finds;
      if (checker.unreachable.contains(target))
        outcome = verdict::unreachable;
      if (checker.is_probing)
        continue;
      request.results.push_back({id, outcome, ""});
      request.has_reached_target |= outcome < verdict::unreachable;
    }
    auto response = *decode_sync_response(encode_sync(
        *leader.sync(name, checker.rights,
                     *decode_sync_request(encode_sync(request)), now)));
    checker.cursor = response.cursor;
    assignments += response.runs.size();
    if (response.stops_all)
      checker.runs.clear();
    for (const auto& [id, definition] : response.runs)
      if (definition)
        checker.runs[id] = definition->tcp;
      else
        checker.runs.erase(id);
  }
  void run_for(span time) {
    for (auto end = now + time; now < end; now += 1s) {
      for (auto& [name, checker] : checkers)
        sync(name, checker);
      for (const auto& write : leader.step(now)) {
        ++writes;
        store(write.record);
        if (write.deregisters_service)
          leader.set_check(write.key, nullptr);
        leader.on_written(write.key, 1, now);
      }
    }
  }
  void restart_repeatedly(const std::string& name, int times) {
    for (int i = 0; i < times; ++i) {
      checkers[name] = {.is_probing = true};
      run_for(6s);
    }
  }
  void cut_off(const std::set<std::string>& targets) {
    for (auto& [name, checker] : checkers)
      checker.unreachable = targets;
  }
  std::size_t count(problem_kind kind) const {
    std::size_t total = 0;
    for (const auto& [trouble, keys] : leader.problems())
      total += trouble.kind == kind ? keys.size() : 0;
    return total;
  }
};

TEST_CASE("a takeover moves only the lost external checks, without a write") {
  datacenter dc("abc");
  auto lost = dc.checkers["c"].runs.size();
  CHECK(lost > 0);
  CHECK(dc.assignments == 30);
  dc.checkers.erase("c");
  dc.run_for(6s);
  CHECK(dc.checkers["a"].runs.size() + dc.checkers["b"].runs.size() == 30);
  CHECK(dc.assignments == 30 + lost);
  CHECK(dc.writes == 0);
}

TEST_CASE("a checker that keeps restarting gets no external checks") {
  datacenter dc("ab");
  for (int i = 0; i < 5; ++i) {
    dc.checkers["b"] = {};
    dc.run_for(2s);
    CHECK(dc.checkers["a"].runs.size() == 30);
  }
}

TEST_CASE("an external check fails only if three checkers agree") {
  datacenter dc("abc");
  dc.checkers["a"].finds = dc.checkers["b"].finds = verdict::critical;
  dc.run_for(20s);
  CHECK(dc.writes == 0);
  CHECK(dc.count(problem_kind::disputed) > 0);
  dc.checkers["c"].finds = verdict::unreachable;
  dc.run_for(4s);
  CHECK(dc.writes == 30);
  CHECK(dc.leader.problems().empty());
}

TEST_CASE("a lone checker must reach some target for a timeout to count") {
  datacenter dc("a");
  dc.checkers["a"].finds = verdict::unreachable;
  dc.run_for(2min);
  CHECK(dc.writes == 0);
  CHECK(dc.count(problem_kind::disputed) == 30);
  dc.checkers["a"].reachable = "db0";
  dc.run_for(1s);
  CHECK(dc.writes == 0); // the others may be about to recover as well
  dc.run_for(20s);
  CHECK(dc.writes == 29);
}

TEST_CASE("a new leader waits for a second checker's opinion") {
  datacenter dc("a");
  dc.checkers["a"].finds = verdict::critical;
  dc.leader = coordinator(2);
  dc.store(tcp_check(0));
  dc.run_for(6s);
  dc.checkers["b"];
  dc.run_for(20s);
  CHECK(dc.writes == 0);
}

TEST_CASE("a result for a changed or removed external check is dropped") {
  datacenter dc("a");
  auto changed = tcp_check(0);
  changed.definition.edit()->tcp = "moved";
  dc.store(changed);
  dc.leader.set_check({"db1", "db"}, nullptr);
  dc.checkers["a"].finds = verdict::critical;
  dc.checkers["a"].reachable = "moved";
  dc.run_for(5s);
  CHECK(dc.writes == 28);
}

TEST_CASE("a checker runs only what its token and its networks allow") {
  datacenter dc("ab");
  dc.checkers["a"].finds = verdict::critical;
  dc.checkers["a"].rights = std::make_shared<model::authorizer>(
      *model::parse_acl_rules(R"(node_prefix "" { policy = "write" })"), false);
  dc.run_for(3s);
  CHECK(dc.checkers["a"].runs.empty());
  CHECK(dc.checkers["b"].runs.size() == 30);
  dc.checkers["b"].finds = verdict::forbidden;
  dc.run_for(3s);
  CHECK(dc.count(problem_kind::unassigned) == 30);
  CHECK(dc.writes == 0);
}

TEST_CASE("a critical external service is deregistered unless that pauses") {
  datacenter dc("a");
  dc.leader.pauses_deregistration = [](const auto& record) {
    return record.node == "db0";
  };
  dc.checkers["a"].finds = verdict::critical;
  dc.run_for(59s);
  CHECK(dc.leader.checks().size() == 30);
  dc.run_for(2s);
  CHECK(dc.leader.checks().size() == 1);
  dc.leader.pauses_deregistration = {};
  dc.run_for(55s);
  CHECK(dc.leader.checks().size() == 1);
  dc.run_for(10s);
  CHECK(dc.leader.checks().empty());
}

TEST_CASE("a checker that restarts before its results blocks no failure") {
  for (const auto* names : {"ab", "abc", "abcd"}) {
    datacenter dc(names);
    for (auto& [name, checker] : dc.checkers)
      checker.finds = verdict::critical;
    dc.restart_repeatedly("a", 5);
    CHECK(dc.writes == 30);
    dc.restart_repeatedly("a", 12);
    CHECK(dc.leader.checks().empty());
  }
}

TEST_CASE("a checker on probation counts as a witness, and regains its share") {
  datacenter dc("ab");
  const auto share = dc.checkers["a"].runs.size();
  dc.restart_repeatedly("a", 2);
  CHECK(dc.checkers["a"].runs.empty());
  dc.checkers["a"].is_probing = false;
  dc.checkers["b"].finds = verdict::critical;
  dc.run_for(1min);
  CHECK(dc.writes == 0);
  dc.checkers["b"].finds = verdict::passing;
  dc.run_for(probation_time);
  CHECK(dc.checkers["a"].runs.size() == share);
}

TEST_CASE("a lone checker that restarts before its results is reported") {
  datacenter dc("a");
  dc.restart_repeatedly("a", 3);
  CHECK(dc.count(problem_kind::unassigned) == 30);
}

TEST_CASE("external services outlast the loss of their network") {
  datacenter dc("ab");
  dc.checkers["a"].finds = dc.checkers["b"].finds = verdict::unreachable;
  dc.run_for(5min);
  CHECK(dc.writes == 30);
  CHECK(dc.count(problem_kind::retained) == 30);
  SUBCASE("except for a host that does not return with the others") {
    dc.checkers["a"].finds = dc.checkers["b"].finds = verdict::passing;
    dc.cut_off({"db0"});
    dc.run_for(30s);
    CHECK(dc.leader.checks().size() == 30);
    dc.run_for(1min);
    CHECK(dc.leader.checks().size() == 29);
  }
  SUBCASE("but not for ever") {
    dc.now += outage_time_max;
    dc.run_for(2min);
    CHECK(dc.leader.checks().empty());
  }
  CHECK(dc.leader.problems().empty());
}

TEST_CASE("services on one host outlast the loss of all targets") {
  datacenter dc("ab", 0);
  for (const auto* name : {"first", "second"}) {
    auto record = tcp_check(0);
    record.id = record.service_id = record.service_name = name;
    dc.store(record);
  }
  dc.cut_off({"db0"});
  dc.run_for(5min);
  CHECK(dc.count(problem_kind::retained) == 2);
}

TEST_CASE("dead hosts are told from the loss of one of several networks") {
  datacenter dc("ab");
  for (const int number : {0, 1}) {
    auto record = tcp_check(number);
    record.service_name = record.node;
    dc.store(record);
  }
  std::size_t remaining = 30;
  SUBCASE("the only host of a service") {
    dc.cut_off({"db0"});
    remaining = 29;
  }
  SUBCASE("a few hosts of a service") {
    dc.cut_off({"db2", "db3"});
    remaining = 28;
  }
  SUBCASE("all hosts of two services") {
    dc.cut_off({"db0", "db1"});
  }
  dc.run_for(70s);
  CHECK(dc.leader.checks().size() == remaining);
}

TEST_CASE("neither the catalog nor a server can make a checker run a script") {
  auto record = tcp_check(0);
  record.definition.edit()->later_json.text = R"({"ScriptArgs":["id"]})";
  CHECK(probe_of(record).failure().code == errc::unsupported);
  sync_response response;
  response.runs[1].emplace().args = {"id"};
  CHECK_FALSE(decode_sync_response(encode_sync(response)));
}

} // namespace praetor::health::external::external_test
