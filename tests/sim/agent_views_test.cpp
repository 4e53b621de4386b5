// Client agents serve blocking and cached reads from their views while servers
// suffer all kinds of faults. Each consistency mode must keep its promise, and
// each view must equal a server's result at its index.

#include "actors/runtime/caf/ask.hpp"
#include "actors/serving/cache/encode_read.hpp"
#include "actors/serving/views/agent_cache.hpp"
#include "actors/sim/faults/faults.hpp"
#include "http/records/render_records.hpp"

#include <caf/event_based_actor.hpp>
#include <doctest/doctest.h>
#include <spdlog/spdlog.h>

namespace agent_views_test {

using namespace praetor;
using namespace praetor::actors;
using namespace std::chrono_literals;

/// An application on the client agent that repeats a query for a list.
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
  bool lists_keys;
  std::map<modify_index, state_ptr> states; // by the index of the result
  std::set<modify_index> compared;

  explicit scenario(std::uint64_t seed)
      : cluster(options_for(seed)), chance(seed), lists_keys(seed % 2 == 0) {
    cluster.on_event = [this] { note_states(); };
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

  model::read_query list_query() const {
    return {.kind = lists_keys ? model::query_kind::kv_list
                               : model::query_kind::health_service,
            .name = "view"};
  }

  void note_states() {
    for (std::size_t i = 0; i < cluster.size(); ++i)
      if (auto state = cluster.at(i).newest())
        states.try_emplace(storage::index_of(*state, list_query()), state);
  }

  // Each one changes the result, and some also remove a record.
  model::command next_change() {
    auto name = [&] { return "view-" + std::to_string(chance.below(24)); };
    auto text = std::to_string(chance.next()) + std::string(1000, 'x');
    model::transaction change;
    auto& steps = change.operations;
    auto removed = chance.below(4) == 0 ? name() : "none";
    auto added = name();
    if (lists_keys) {
      steps.emplace_back(model::kv_operation{model::kv_verb::remove, removed});
      steps.emplace_back(model::kv_operation{.key = added, .value = text});
    } else {
      using enum model::record_verb;
      steps.emplace_back(model::node_operation{remove, {.name = removed}});
      steps.emplace_back(
          model::node_operation{set, {.name = added, .address = "10.9.0.1"}});
      steps.emplace_back(model::service_operation{
          set, {.node = added, .id = "view", .name = "view", .tags = {text}}});
    }
    return change;
  }

  void write() {
    sim::asked command;
    command.is = sim::asked::write;
    command.command = next_change();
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
    REQUIRE(response.records);
    if (auto state = states.find(index); state != states.end()) {
      CHECK(http::render_records(*response.records) ==
            *encode_read({.query = list_query()}, *state->second, {})->body);
      compared.insert(index);
    }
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
    query.request.target =
        (lists_keys ? "/v1/kv/view?recurse&" : "/v1/health/service/view?") +
        client.consistency + "&";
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
  sim::profile faults{"views", "", true, {}, true};
  for (int kind = 0; kind <= static_cast<int>(slow_apply); ++kind)
    if (kind != static_cast<int>(crash_agent)) // views end with their agent
      faults.kinds.push_back(static_cast<sim::fault_kind>(kind));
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
    versions += run.compared.size();
  }
  CHECK(versions > 10 * seeds);
}

} // namespace agent_views_test
