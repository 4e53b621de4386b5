// Client agents serve blocking and cached reads from their views while servers
// crash, pause and are cut off. Each consistency mode must keep its promise.

#include "actors/runtime/caf/ask.hpp"
#include "actors/serving/views/agent_cache.hpp"
#include "actors/sim/faults/faults.hpp"

#include <caf/event_based_actor.hpp>
#include <doctest/doctest.h>
#include <spdlog/spdlog.h>

namespace agent_views_test {

using namespace praetor;
using namespace praetor::actors;
using namespace std::chrono_literals;

/// An application on the client agent that repeats a query for a list of keys.
struct watcher {
  view_mode mode;
  std::string consistency;
  modify_index seen = 1;
};

sim::world_options options_for(std::uint64_t seed) {
  spdlog::set_level(spdlog::level::off);
  sim::world_options options;
  options.seed = seed;
  options.nodes = 3;
  options.has_members = true;
  options.agents = 1;
  return options;
}

struct scenario {
  sim::world cluster;
  prng chance;
  std::shared_ptr<agent_cache> views;
  std::vector<watcher> watchers;
  bool is_writing = true;
  modify_index acknowledged = 0;
  std::map<modify_index, std::string> bodies;

  explicit scenario(std::uint64_t seed)
      : cluster(options_for(seed)), chance(seed) {
    cluster.member_rules().on_start = [this](std::size_t number,
                                             serving_parts& with, const auto&) {
      if (number >= cluster.size())
        views = std::make_shared<agent_cache>(cluster.net().system(), nullptr,
                                              with, view_settings(), 1);
    };
    for (int copy = 0; copy < 3; ++copy) {
      for (auto* consistency : {"", "consistent", "stale"})
        watchers.push_back({view_mode::shared, consistency});
      watchers.push_back({view_mode::subscribed, "cached"});
    }
  }
  ~scenario() {
    if (views)
      caf::anon_send_exit(views->actor(), caf::exit_reason::kill);
  }

  span pause(span longest) { return span(chance.below(longest.count())); }

  void write() {
    model::kv_operation put;
    put.key = "view/" + std::to_string(chance.below(8));
    put.value = std::to_string(chance.next()) + std::string(100, 'x');
    sim::asked command;
    command.is = sim::asked::write;
    command.command = put;
    cluster.users().ask(chance.below(cluster.size()), command, 1s,
                        [this](const sim::told& told) {
                          if (told.is == sim::told::done &&
                              told.outcome.failure.code == errc::ok)
                            acknowledged =
                                std::max(acknowledged, told.outcome.index);
                        });
    if (is_writing)
      cluster.time.after(pause(150ms), [this] { write(); });
  }

  /// `floor` is the last write that was acknowledged before the request.
  void check(watcher& client, modify_index floor, const view_result& found) {
    auto& response = *found.content->response();
    if (response.status != 200 || !found.source)
      return;
    auto index = found.source->index;
    CAPTURE(client.consistency);
    CHECK(index >= client.seen);
    if (client.consistency != "stale" && client.mode == view_mode::shared)
      CHECK(index >= floor);
    CHECK(response.body->find("\"ModifyIndex\":" + std::to_string(index)) !=
          std::string::npos);
    CHECK(bodies.try_emplace(index, *response.body).first->second ==
          *response.body);
    client.seen = index;
  }

  void watch(watcher& client) {
    view_query query{.key = client.consistency,
                     .mode = client.mode,
                     .index = client.seen,
                     .wait = 2s,
                     .wait_text = "2s"};
    query.request.ticket = chance.next();
    query.request.method = "GET";
    query.request.target = "/v1/kv/view/?recurse&" + client.consistency + "&";
    auto on_result = [this, &client,
                      floor = acknowledged](const view_result& found) {
      check(client, floor, found);
      cluster.time.after(pause(300ms), [this, &client] { watch(client); });
    };
    cluster.net().system().spawn(
        [this, query, on_result](caf::event_based_actor* self) {
          request(self, views->actor(), at::read::value, query)
              .then(on_result, [](caf::error&) {});
        });
  }
};

TEST_CASE("views keep the promises of the consistency modes under faults") {
  using enum sim::fault_kind;
  const sim::profile faults{"views",
                            "",
                            true,
                            {split, isolate, one_way, clog, crash, crash_leader,
                             crash_all, pause_leader, transfer},
                            true};
  std::size_t versions = 0;
  constexpr std::uint64_t seeds = 12;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    CAPTURE(seed);
    scenario run(seed);
    REQUIRE(run.cluster.begin());
    run.write();
    for (auto& client : run.watchers)
      run.watch(client);
    run.cluster.after_event();
    run.cluster.run_for(2s);
    sim::storm storm(run.cluster, faults, nullptr, seed);
    storm.rage(8s);
    storm.end();
    run.cluster.heal();
    auto before = run.acknowledged;
    CHECK(
        run.cluster.run_until([&] { return run.acknowledged > before; }, 60s));
    run.is_writing = false;
    auto all_are_current = [&] {
      return std::ranges::all_of(run.watchers, [&](const watcher& client) {
        return client.seen >= run.acknowledged;
      });
    };
    CHECK(run.cluster.run_until(all_are_current, 60s));
    CHECK(run.cluster.checks().violation() == "");
    versions += run.bodies.size();
  }
  CHECK(versions > 10 * seeds);
}

} // namespace agent_views_test
