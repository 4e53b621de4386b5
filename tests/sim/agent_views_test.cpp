// Client agents serve blocking and cached reads from their views while servers
// suffer all kinds of faults. Each consistency mode must keep its promise, and
// each view must equal a server's result at its index. Tokens that share a
// subscription must get no change that follows their deletion.

#include "actors/lookups/views/agent_cache.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "actors/serving/cache/encode_read.hpp"
#include "actors/serving/views/other_tokens.hpp"
#include "actors/serving/views/record_reads.hpp"
#include "actors/sim/faults/faults.hpp"
#include "http/records/render_records.hpp"

#include <caf/event_based_actor.hpp>
#include <doctest/doctest.h>
#include <span>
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
  int starts = 0;
  std::string token = {};
  modify_index highest = 0;    // also across restarts
  modify_index deleted_at = 0; // the token is gone from this index on
};

sim::world_options options_for(std::uint64_t seed, bool has_acls = false) {
  spdlog::set_level(spdlog::level::off);
  sim::world_options options;
  options.seed = seed;
  options.nodes = 3;
  options.has_members = true;
  options.agents = 1;
  options.adjust = [has_acls](sim::node_options& node) {
    node.config.acl.enabled = has_acls;
  };
  return options;
}

struct scenario {
  sim::world cluster;
  prng chance;
  std::shared_ptr<agent_cache> views;
  caf::actor batcher;
  std::vector<watcher> watchers;
  bool is_writing = true;
  modify_index acknowledged = 0;
  bool lists_keys;
  std::size_t merged_patches = 0;
  std::map<modify_index, state_ptr> states; // by the index of the result
  std::set<modify_index> compared;

  explicit scenario(std::uint64_t seed, bool has_acls = false)
      : cluster(options_for(seed, has_acls)), chance(seed),
        lists_keys(seed % 2 == 0) {
    cluster.on_event = [this] { note_states(); };
    cluster.member_rules().on_start = [this, has_acls](std::size_t number,
                                                       serving_parts& with) {
      if (number < cluster.size())
        return;
      auto parts = with;
      if (has_acls)
        parts.cluster = batching(with.cluster);
      views =
          std::make_shared<agent_cache>(cluster.net().system(), nullptr, parts,
                                        view_settings{.store = with.store}, 1);
    };
    cluster.member_rules().on_stop = [this](std::size_t number) {
      if (number < cluster.size())
        return;
      caf::anon_send_exit(std::exchange(views, nullptr)->actor(),
                          caf::exit_reason::kill);
      caf::anon_send_exit(batcher, caf::exit_reason::kill);
      for (auto& client : watchers) { // the host's applications restart too
        client.seen = 1;
        client.starts += 1;
        watch_soon(client);
      }
    };
    for (int copy = 0; copy < 3; ++copy) {
      for (auto* consistency : {"", "consistent", "stale"})
        watchers.push_back({view_mode::shared, consistency});
      watchers.push_back({view_mode::subscribed, "cached"});
    }
  }
  ~scenario() {
    cluster.member_rules().on_stop = [](std::size_t) {};
    caf::anon_send_exit(batcher, caf::exit_reason::kill);
    if (views)
      caf::anon_send_exit(views->actor(), caf::exit_reason::kill);
  }

  /// Repeats the change until it is applied, and then sets `index`.
  void change_acls(const model::acl_change& change, modify_index& index) {
    sim::asked command;
    command.is = sim::asked::write;
    command.command = change;
    auto on_outcome = [=, this, &index](const sim::told& told) {
      if (told.is == sim::told::done && told.outcome.index > 0)
        index = told.outcome.index;
      else
        cluster.time.after(100ms,
                           [=, this, &index] { change_acls(change, index); });
    };
    cluster.users().ask(chance.below(cluster.size()), command, 1s, on_outcome);
  }

  // The simulated network delivers replies one by one, and a socket in batches.
  cluster_client_actor batching(const cluster_client_actor& servers) {
    using reply_batch =
        std::vector<std::pair<caf::response_promise, remote_reply>>;
    auto relay = [this, servers, batch = std::make_shared<reply_batch>()](
                     caf::event_based_actor* self) -> caf::behavior {
      return {[=, this](at::call, const remote_request& fetch) {
                auto promise = self->make_response_promise();
                auto hold = [=, this](const remote_reply& reply) {
                  if (reply.status == 200 && !token_reports_in(reply).empty())
                    ++merged_patches;
                  batch->emplace_back(promise, reply);
                  cluster.time.after(5ms, [address = self->address()] {
                    if (auto alive = caf::actor_cast<caf::actor>(address))
                      caf::anon_send(alive, at::flush::value);
                  });
                };
                request(self, servers, at::call::value, fetch)
                    .then(hold, [](caf::error&) {});
                return promise;
              },
              [=](at::unwatch, std::uint64_t ticket) {
                self->send(servers, at::unwatch::value, ticket);
              },
              [=](at::flush) {
                for (auto& [promise, reply] : std::exchange(*batch, {}))
                  promise.deliver(std::move(reply));
              }};
    };
    batcher = cluster.net().system().spawn(relay);
    return caf::actor_cast<cluster_client_actor>(batcher);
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
    client.highest = std::max(client.highest, index);
  }

  void watch_soon(watcher& client) {
    cluster.time.after(pause(300ms), [this, &client, starts = client.starts] {
      if (starts == client.starts)
        views ? watch(client) : watch_soon(client);
    });
  }

  void start() {
    REQUIRE(cluster.begin());
    write();
    for (auto& client : watchers)
      watch(client);
    cluster.after_event();
  }

  void converge() {
    cluster.heal();
    auto before = acknowledged;
    CHECK(cluster.run_until([&] { return acknowledged > before; }, 60s));
    is_writing = false;
    auto all_are_current = [&] {
      return std::ranges::all_of(watchers, [&](const watcher& client) {
        return client.seen >= acknowledged || client.deleted_at > 0;
      });
    };
    CHECK(cluster.run_until(all_are_current, 60s));
    CHECK(cluster.checks().violation() == "");
  }

  void watch(watcher& client) {
    view_query query{.key = client.consistency + client.token,
                     .mode = client.mode,
                     .index = client.seen,
                     .wait = 2s,
                     .wait_text = "2s"};
    query.request.ticket = chance.next();
    query.request.method = "GET";
    if (!client.token.empty())
      query.request.headers.push_back({"X-Consul-Token", client.token});
    query.request.target =
        (lists_keys ? "/v1/kv/view?recurse&" : "/v1/health/service/view?") +
        client.consistency + "&";
    auto on_result = [this, &client, starts = client.starts,
                      floor = acknowledged](const view_result& found) {
      if (starts != client.starts)
        return;
      check(client, floor, found);
      watch_soon(client);
    };
    cluster.net().system().spawn([cache = views->actor(), query,
                                  on_result](caf::event_based_actor* self) {
      request(self, cache, at::read::value, query)
          .then(on_result, [](caf::error&) {});
    });
  }
};

sim::profile all_faults() {
  using enum sim::fault_kind;
  sim::profile faults{"views", "", true, {}, true};
  for (int kind = 0; kind <= static_cast<int>(slow_apply); ++kind)
    faults.kinds.push_back(static_cast<sim::fault_kind>(kind));
  return faults;
}

TEST_CASE("views keep the promises of the consistency modes under faults") {
  const auto faults = all_faults();
  std::size_t versions = 0;
  constexpr std::uint64_t seeds = 12;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    CAPTURE(seed);
    scenario run(seed);
    run.start();
    run.cluster.run_for(2s);
    sim::storm storm(run.cluster, faults, nullptr, seed);
    storm.rage(8s);
    storm.end();
    run.converge();
    versions += run.compared.size();
  }
  CHECK(versions > 10 * seeds);
}

TEST_CASE("a deleted token gets no later change from a merged subscription") {
  const auto faults = all_faults();
  for (std::uint64_t seed = 1; seed <= 8; ++seed) {
    CAPTURE(seed);
    scenario run(seed, true);
    run.watchers.clear();
    auto accessor_of = [](const watcher& client) {
      return 'a' + client.token.substr(1);
    };
    for (char digit = '0'; digit <= '9'; ++digit)
      run.watchers.push_back(
          {.mode = view_mode::subscribed,
           .consistency = "cached",
           .token =
               std::string("11111111-2222-4333-8444-55555555555") + digit});
    run.start();
    for (const auto& client : run.watchers) {
      modify_index created_at = 0;
      run.change_acls(
          {model::acl_token_put{{accessor_of(client), client.token}}},
          created_at);
      REQUIRE(run.cluster.run_until([&] { return created_at > 0; }, 10s));
    }
    REQUIRE(
        run.cluster.run_until([&] { return run.merged_patches > 10; }, 30s));
    auto deleted = std::span(run.watchers).subspan(3);
    for (auto& client : deleted)
      run.cluster.time.after(run.pause(8s), [&] {
        run.change_acls({model::acl_remove{.id = accessor_of(client)}},
                        client.deleted_at);
      });
    sim::storm storm(run.cluster, faults, nullptr, seed);
    storm.rage(8s);
    storm.end();
    run.converge();
    for (const auto& client : deleted) {
      REQUIRE(
          run.cluster.run_until([&] { return client.deleted_at > 0; }, 30s));
      CHECK(client.highest < client.deleted_at);
    }
  }
}

TEST_CASE("saved answers survive the servers, and a crash during their write") {
  for (std::uint64_t calls = 0; calls < 8; ++calls) {
    CAPTURE(calls);
    scenario run((2 * calls) + 1);
    auto& cluster = run.cluster;
    const auto agent = cluster.size();
    run.start();
    cluster.run_for(3s);
    const auto saved_index = run.watchers.back().seen;
    REQUIRE(saved_index > 1);
    cluster.run_for(2s);
    cluster.agent_at(agent).disk.fail_call(calls, true);
    for (std::size_t server = 0; server < cluster.size(); ++server)
      cluster.crash(server, {});
    cluster.run_for(2s);
    cluster.crash_agent(agent,
                        {.keep_names = calls % 2 == 0, .scatter = calls});
    cluster.start_agent(agent);
    run.compared.clear();
    cluster.run_for(3s);
    CHECK(run.compared.size() == 1);
    for (const auto& client : run.watchers)
      CHECK((client.seen >= saved_index) ==
            (client.consistency == "stale" || client.consistency == "cached"));
    run.converge();
  }
}

} // namespace agent_views_test
