#include "protocol/lookups/server_selector.hpp"

#include <doctest/doctest.h>

#include <set>

namespace server_selector_test {

using namespace praetor;
using namespace praetor::agent;
using namespace std::chrono_literals;

/// An agent whose blocking queries follow its choice among three servers.
struct selecting {
  enum condition : std::uint8_t { current, behind, leaderless, dead, silent };

  server_selector selector;
  std::vector<node_id> ids{"a", "b", "c"};
  std::map<node_id, condition> conditions;
  std::map<node_id, server_load> loads;
  instant now{};
  node_id first;
  int moves = 0;
  std::set<node_id> probed;

  selecting() {
    selector.set_servers(ids, now);
    first = selector.chosen();
    loads[first].has_watches = true;
  }

  void set_all(condition state) {
    for (const auto& id : ids)
      conditions[id] = state;
  }

  void respond(const node_id& id) {
    using enum service_level;
    if (auto state = conditions[id]; state != silent)
      selector.on_status(id, std::array{full, full, stale_reads, none}[state],
                         state == current, now);
  }

  /// Returns the number of probes.
  int pass(span time) {
    int probes = 0;
    for (auto end = now + time; now < end; now += 25ms) {
      selector.rebalance_if_due(now);
      auto output = selector.advance(loads, now);
      for (const auto& [id, kind] : output.probes) {
        ++probes;
        probed.insert(id);
        respond(id);
      }
      for (const auto& id : output.abandoned) {
        ++moves;
        loads[selector.chosen()] = std::exchange(loads[id], {});
      }
    }
    return probes;
  }
};

TEST_CASE_FIXTURE(selecting, "only a server with requests is pinged") {
  CHECK(pass(4s) == 10);
  CHECK(probed == std::set{first});
  loads.clear();
  CHECK(pass(4s) == 0);
  CHECK_FALSE(selector.advance(loads, now).next);
}

TEST_CASE(
    "a sick server loses its watches within a second, without an outage") {
  for (auto state : {selecting::behind, selecting::leaderless, selecting::dead,
                     selecting::silent}) {
    selecting agent;
    agent.pass(50ms);
    agent.conditions[agent.first] = state;
    agent.pass(1s);
    CHECK(agent.moves == 1);
    CHECK(agent.selector.chosen() != agent.first);
    CHECK(agent.probed.size() == 2);
    CHECK(agent.selector.level() == service_level::full);
  }
}

TEST_CASE_FIXTURE(selecting, "equally sick servers cause no move") {
  set_all(behind);
  CHECK(selector.expects_current(now));
  pass(10s);
  CHECK(moves == 0);
  CHECK(selector.chosen() == first);
  CHECK_FALSE(selector.expects_current(now));
}

TEST_CASE_FIXTURE(selecting, "no read waits for a better server that does not "
                             "exist") {
  set_all(behind);
  selector.on_not_current(first, now);
  CHECK(selector.expects_current(now));
  pass(50ms);
  CHECK_FALSE(selector.expects_current(now));
}

/// The first server has a late write, and each confirms its quorum after a
/// time.
struct late_write : selecting {
  bool has_lost_writes = false;

  void run(span own_time, span other_time) {
    std::multimap<instant, node_id> confirmations;
    loads[first] = {.oldest_request = now};
    for (const auto end = now + 5s; now < end; now += 25ms) {
      for (; !confirmations.empty() && confirmations.begin()->first <= now;
           confirmations.erase(confirmations.begin()))
        selector.on_quorum(confirmations.begin()->second, true, now);
      const auto output = selector.advance(loads, now);
      has_lost_writes |= !output.lost.empty();
      for (const auto& [id, kind] : output.probes)
        if (kind == probe_kind::quorum)
          confirmations.emplace(now + (id == first ? own_time : other_time),
                                id);
        else
          respond(id);
    }
  }
};

TEST_CASE_FIXTURE(late_write, "a slow quorum moves only to a much faster one") {
  SUBCASE("a follower and the leader at a distance") {
    run(900ms, 600ms);
    CHECK(selector.chosen() == first);
  }
  SUBCASE("a server that responds to pings keeps its writes") {
    run(1h, 25ms);
    CHECK(selector.chosen() != first);
    CHECK_FALSE(has_lost_writes);
  }
  SUBCASE("a silent one loses them") {
    conditions[first] = silent;
    run(1h, 25ms);
    CHECK(has_lost_writes);
  }
}

TEST_CASE_FIXTURE(selecting, "an abandoned server is avoided although it "
                             "passes probes, and is used again later") {
  conditions[first] = behind;
  pass(1s);
  set_all(current);
  auto is_chosen_within = [&](span time) {
    for (auto end = now + time; now < end && selector.chosen() != first;) {
      pass(1s);
      selector.set_servers({}, now); // as gossip might
      selector.set_servers(ids, now);
    }
    return selector.chosen() == first;
  };
  CHECK_FALSE(is_chosen_within(server_selector::avoidance_min - 5s));
  REQUIRE(is_chosen_within(1min));
  selector.on_not_current(first, now);
  pass(100ms);
  CHECK_FALSE(is_chosen_within(2 * server_selector::avoidance_min - 5s));
}

TEST_CASE_FIXTURE(selecting, "a common recovery causes no move") {
  selector.set_agents(5000);
  for (int election = 0; election < 5; ++election) {
    set_all(leaderless);
    pass(2s);
    set_all(current);
    pass(10s);
  }
  CHECK(moves == 0);
}

TEST_CASE_FIXTURE(selecting, "an avoided server is better than none") {
  conditions[first] = behind;
  pass(5s);
  set_all(dead);
  conditions[first] = current;
  pass(1s);
  CHECK(selector.chosen() == first);
}

TEST_CASE_FIXTURE(selecting, "a fault that follows the agent slows its moves") {
  for (auto end = now + 60s; now < end; pass(100ms)) {
    set_all(current);
    conditions[selector.chosen()] = behind;
  }
  CHECK(moves > 2);
  CHECK(moves < 16);
}

TEST_CASE_FIXTURE(selecting, "a busy server that responds is not silent") {
  conditions[first] = silent;
  for (auto end = now + 5s; now < end; pass(100ms))
    selector.on_response(first, now);
  CHECK(moves == 0);
}

TEST_CASE_FIXTURE(selecting, "silent servers are an outage once a request "
                             "suffers, until one responds") {
  set_all(silent);
  CHECK(pass(5s) == 3);
  CHECK(selector.level() == service_level::full);
  selector.suspect_outage(now);
  CHECK(pass(1s) == 0);
  CHECK(selector.level() == service_level::none);
  conditions[first] = current;
  respond(first);
  pass(50ms);
  CHECK(selector.level() == service_level::full);
  CHECK_FALSE(selector.suspects_outage());
}

TEST_CASE_FIXTURE(selecting, "a server without a leader is never an outage") {
  set_all(dead);
  const node_id survivor = first == "b" ? "c" : "b";
  conditions[survivor] = leaderless;
  pass(1s);
  for (int step = 0; step < 100; ++step) {
    selector.on_failure(survivor, false, now);
    REQUIRE(selector.chosen() == survivor);
    pass(100ms);
    REQUIRE(selector.level() == service_level::stale_reads);
  }
}

TEST_CASE_FIXTURE(selecting, "a large fleet probes less often") {
  selector.set_agents(5000);
  set_all(dead);
  CHECK(pass(60s) < 3 * 25);
}

} // namespace server_selector_test
