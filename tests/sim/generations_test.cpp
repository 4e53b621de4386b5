// Clusters are recovered, or restored into new servers, while their former
// servers return at random times. Rehearsals run beside a healthy cluster.

#include "actors/sim/applications/wire.hpp"
#include "protocol/base/stagger.hpp"
#include "storage/disk/hard_state.hpp"
#include "tests/support/seed.hpp"

#include <doctest/doctest.h>
#include <fmt/core.h>
#include <spdlog/spdlog.h>

#include <numeric>

namespace praetor::actors::sim::generations_test {

using namespace std::chrono_literals;
using nodes = std::vector<std::size_t>;

#if defined(__SANITIZE_ADDRESS__) || defined(PRAETOR_UNOPTIMIZED)
constexpr std::uint64_t full_sweep = 20;
#else
constexpr std::uint64_t full_sweep = 400;
#endif

constexpr std::size_t agent_count = 2;

nodes range(std::size_t first, std::size_t count) {
  nodes numbers(count);
  std::iota(numbers.begin(), numbers.end(), first);
  return numbers;
}

// The first servers form the cluster. The spare ones each bootstrap their own.
world_options options_for(std::uint64_t seed, std::size_t servers,
                          std::size_t spares) {
  spdlog::set_level(spdlog::level::off);
  world_options options{.seed = seed, .nodes = servers + spares};
  options.agents = agent_count;
  options.has_members = true;
  options.is_audited = false;
  options.has_several_logs = true;
  options.adjust = [=, subnet = options.subnet](node_options& node) {
    auto& config = node.config;
    const bool is_spare = config.server && node.number >= servers;
    config.bootstrap_expect = is_spare ? 1 : static_cast<int>(servers);
    config.autopilot.cleanup_dead_servers = false;
    config.outage.reject_other_cluster = !config.server && seed % 4 == 0;
    config.join.retry_join.clear();
    for (auto other : range(0, is_spare ? 0 : servers))
      if (other != node.number)
        config.join.retry_join.push_back(host_of(subnet, other));
  };
  return options;
}

/// Writes a new key through every node in turn, and judges the results against
/// the history that is meant to survive.
class trial {
public:
  trial(world_options options, std::size_t servers)
      : all(std::move(options)), rng(all.chosen().seed), old(range(0, servers)),
        agents(range(all.size(), agent_count)) {
    for (auto server : old)
      all.start(server);
    for (auto agent : agents)
      all.start_agent(agent);
    all.after_event();
    write_for(5s);
    REQUIRE(writes_.size() > 10);
  }

  void write_for(span duration) {
    for (const auto end = all.time.now() + duration; all.time.now() < end;) {
      write_through(rng.below(all.stations()));
      all.run_for(random_between(rng, 10ms, 150ms));
    }
  }

  apps::http_response await(std::size_t node,
                            const apps::http_request& request) {
    auto result = std::make_shared<std::optional<apps::http_response>>();
    apps::send_http(all, node, request,
                    [result](const auto& response) { *result = response; });
    all.run_until([&] { return result->has_value(); }, 30s);
    return result->value_or(apps::http_response());
  }

  void set_link(const nodes& some, const nodes& others, bool is_up) {
    for (auto one : some)
      for (auto other : others)
        for (auto [from, to] : {std::pair(one, other), std::pair(other, one)})
          is_up ? all.net().mend(from, to) : all.net().cut(from, to);
  }

  void join(std::size_t node, std::size_t other) {
    all.member_at(node)->ask(
        http::agent::join{host_of(all.chosen().subnet, other)});
    all.after_event();
  }

  /// Later writes through these servers belong to the surviving history.
  void begin_history(nodes servers) {
    current_ = std::move(servers);
    history_start_ = all.time.now();
    for (const auto& write : writes_)
      lost_index_ = std::max(lost_index_, write.index);
  }

  /// Starts the servers at random times, some of them behind a partition.
  void return_at_random(const nodes& former) {
    const bool is_partitioned = rng.below(2) == 0;
    if (is_partitioned)
      set_link(former, current_, false);
    for (auto server : former)
      all.start_later(server, random_between(rng, 0s, 8s));
    write_for(random_between(rng, 1s, 12s));
    all.net().mend_all();
    write_for(15s);
  }

  /// The first violation, or an empty text. With `are_former_stopped`, the
  /// other servers must not serve anything any more.
  std::string verdict(bool are_former_stopped) {
    const auto settled = all.time.now();
    write_for(3s);
    all.run_for(10s);
    const auto leader = std::ranges::find_if(current_, [&](auto server) {
      return all.at(server).core() && all.at(server).core()->is_leader();
    });
    const bool has_leader = leader != current_.end();
    const auto state = all.at(has_leader ? *leader : current_.front()).newest();
    std::set<std::size_t> arrived; // have written to the surviving history
    std::string fallen;
    for (const auto& write : writes_) {
      if (write.sent_at < history_start_)
        continue;
      const bool is_kept =
          state->shard_for(write.key).get(write.key) != nullptr;
      const bool is_agent = write.node >= all.size();
      if (is_kept && write.index <= lost_index_)
        fallen = write.key;
      if (!is_kept && (is_current(write.node) ||
                       (is_agent && arrived.contains(write.node)) ||
                       (are_former_stopped && write.sent_at >= settled)))
        return "a second history has acknowledged " + write.key;
      if (is_kept)
        arrived.insert(write.node);
    }
    if (!has_leader)
      return "the surviving servers have no leader";
    if (!fallen.empty())
      return "the index of " + fallen + " has fallen";
    for (auto node : range(0, all.stations()))
      if (auto wrong = check_service(node, are_former_stopped); !wrong.empty())
        return wrong;
    return {};
  }

  world all;
  prng rng;
  nodes old;
  nodes agents;

private:
  struct acknowledged {
    std::string key;
    std::size_t node = 0;
    instant sent_at;
    modify_index index = 0;
  };

  bool is_current(std::size_t node) const {
    return std::ranges::count(current_, node) > 0;
  }

  // A node has one write at a time, so its writes are ordered.
  void write_through(std::size_t node) {
    if (!all.member_at(node) || !busy_.insert(node).second)
      return;
    const auto key = fmt::format("{}-at-{}", ++serial_, node);
    const auto body = R"([{"KV": {"Verb": "set", "Key": ")" + key + R"("}}])";
    apps::send_http(
        all, node, {"PUT", "/v1/txn", "", body},
        [=, this, sent_at = all.time.now()](const apps::http_response& reply) {
          busy_.erase(node);
          constexpr std::string_view field = R"("ModifyIndex":)";
          if (reply.status == 200)
            writes_.push_back({key, node, sent_at,
                               std::stoull(reply.body.substr(
                                   reply.body.find(field) + field.size()))});
        });
  }

  std::string check_service(std::size_t node, bool are_former_stopped) {
    const bool must_serve = is_current(node) || node >= all.size();
    if (!all.member_at(node) || (!must_serve && !are_former_stopped))
      return {};
    if (!must_serve)
      return await(node, {"GET", "/v1/kv/?keys&stale"}).status == 200
                 ? fmt::format("the former server {} still serves", node)
                 : "";
    const auto key = fmt::format("/v1/kv/last-at-{}", node);
    if (await(node, {"PUT", key, "", "x"}).status != 200 ||
        await(current_.front(), {"GET", key}).status != 200)
      return fmt::format("node {} does not use the surviving history", node);
    return {};
  }

  std::vector<acknowledged> writes_;
  std::set<std::size_t> busy_;
  std::size_t serial_ = 0;
  nodes current_;
  instant history_start_{};
  modify_index lost_index_ = 0;
};

std::string recover_and_return(world_options options) {
  const auto servers = options.nodes;
  trial run(std::move(options), servers);
  run.rng.shuffle(run.old);
  const auto kept = static_cast<std::ptrdiff_t>(1 + run.rng.below(servers / 2));
  const nodes survivors(run.old.begin(), run.old.begin() + kept);
  const nodes lost(run.old.begin() + kept, run.old.end());
  // The survivors then lack the last writes.
  run.set_link(survivors, lost, false);
  run.write_for(random_between(run.rng, 0s, 2s));
  std::vector<node_id> ids;
  for (auto server : survivors)
    ids.push_back(run.all.at(server).id());
  for (auto server : run.old)
    run.all.crash(server, {});
  run.all.net().mend_all();
  run.write_for(random_between(run.rng, 1s, 3s));
  run.begin_history(survivors);
  for (auto server : survivors) {
    run.all.at(server).write_peers_file(ids);
    run.all.start(server);
    // It may crash before its first election.
    run.all.crash(server, {});
    if (run.rng.below(2) == 0)
      run.all.at(server).write_peers_file(ids);
    run.all.start_later(server, random_between(run.rng, 0s, 2s));
  }
  run.write_for(random_between(run.rng, 2s, 8s));
  run.return_at_random(lost);
  // A server remembers that it has stopped.
  run.set_link(survivors, lost, false);
  for (auto server : lost) {
    run.all.crash(server, {});
    run.all.start_later(server, span{});
  }
  run.write_for(1s);
  return run.verdict(true);
}

world_options recovery_options(std::uint64_t seed) {
  return options_for(seed, seed % 3 == 0 ? 5 : 3, 0);
}

void restore_into(trial& run, std::size_t server, const std::string& backup) {
  run.all.start(server);
  run.all.after_event();
  run.all.run_for(1s);
  REQUIRE(run.await(server, {"PUT", "/v1/snapshot", "", backup}).status == 200);
}

std::string restore_and_return(std::uint64_t seed) {
  constexpr std::size_t successor = 3;
  trial run(options_for(seed, 3, 1), 3);
  const auto backup = run.await(0, {"GET", "/v1/snapshot"}).body;
  run.write_for(random_between(run.rng, 0s, 5s));
  for (auto server : run.old)
    run.all.crash(server, {});
  run.write_for(1s);
  restore_into(run, successor, backup);
  run.begin_history({successor});
  for (auto agent : run.agents)
    run.join(successor, agent);
  run.write_for(random_between(run.rng, 5s, 10s));
  run.return_at_random(run.old);
  // The agents do not go back while the new server restarts.
  run.all.crash(successor, {});
  run.write_for(random_between(run.rng, 1s, 30s));
  run.all.start(successor);
  run.join(successor, run.agents.front());
  run.write_for(10s);
  return run.verdict(false);
}

std::string rehearse(std::uint64_t seed) {
  constexpr std::size_t copy = 3;
  trial run(options_for(seed, 3, 1), 3);
  run.begin_history(run.old);
  restore_into(run, copy, run.await(0, {"GET", "/v1/snapshot"}).body);
  run.join(copy, run.rng.below(3));
  run.write_for(10s);
  for (auto server : run.old)
    if (run.all.at(server).newest()->catalog.node(run.all.at(copy).name()))
      return "the copy is in the catalog";
  // Not even an outage makes the agents use the copy.
  for (auto server : run.old) {
    run.all.crash(server, {});
    run.all.start_later(server, random_between(run.rng, 1s, 40s));
  }
  run.write_for(40s);
  for (auto server : run.old)
    run.join(server, run.agents.front());
  run.write_for(10s);
  return run.verdict(false);
}

// The directory of a failed voter is recovered at another address, while the
// other voters restart: first in turn, and after they have met it, together.
std::string inspect_failed_voter(std::uint64_t seed) {
  constexpr std::size_t failed = 0;
  constexpr std::size_t copy = 3;
  auto options = options_for(seed, 3, 1);
  options.adjust = [adjust = options.adjust,
                    id = node_id()](node_options& node) mutable {
    adjust(node);
    if (node.number == failed)
      id = node.id;
    if (node.number == copy)
      node.id = id;
  };
  trial run(std::move(options), 3);
  const nodes healthy{1, 2};
  run.begin_history(healthy);
  run.all.crash(failed, {});
  const auto& original = run.all.at(failed);
  for (const auto& path : original.disk.paths())
    run.all.at(copy).disk.plant(path, original.disk.contents(path));
  run.all.at(copy).write_peers_file({original.id()});
  const auto restart = [&](const nodes& servers) {
    for (auto server : servers) {
      run.all.crash(server, {});
      run.all.start_later(server, random_between(run.rng, 0s, 2s));
    }
    run.write_for(8s);
  };
  // The copy is not part of the verdict, so it gets no writes.
  const auto meet_copy = [&] {
    run.all.start(copy);
    for (auto server : healthy)
      run.join(copy, server);
    run.all.run_for(20s);
    run.all.crash(copy, {});
  };
  const auto have_met = [&](std::size_t server) {
    return run.all.at(server).disk.has("/data/raft/copies");
  };
  for (auto server : healthy)
    restart({server});
  meet_copy();
  if (!std::ranges::all_of(healthy, have_met))
    return "the copy was not recognized";
  restart(healthy);
  meet_copy();
  return run.verdict(false);
}

void sweep(const std::function<std::string(std::uint64_t)>& scenario) {
  for (auto count = tests::sweep_size(full_sweep); count > 0; --count) {
    const auto seed = tests::seed() + count - 1;
    CAPTURE(seed);
    CHECK(scenario(seed) == "");
  }
}

TEST_CASE("servers that return after a recovery begin no second history") {
  sweep([](auto seed) { return recover_and_return(recovery_options(seed)); });
}

TEST_CASE("servers that return after a restore get no client agent back") {
  sweep(restore_and_return);
}

TEST_CASE("a rehearsal in the same gossip pool gets no write of production") {
  sweep(rehearse);
}

TEST_CASE("the copy of a failed voter stops no server that restarts") {
  sweep(inspect_failed_voter);
}

// The mutant makes a recovered server forget its generation when it starts.
void forget_generation(storage::simulated_disk& disk) {
  auto saved = storage::hard_state_files::open(disk, "/data/raft");
  REQUIRE(saved);
  auto& state = saved->state;
  if (const auto parent = std::exchange(state.parent, std::nullopt)) {
    state.generation = *parent;
    REQUIRE(saved->files.save(state));
  }
}

TEST_CASE("the checker notices the second history of a mutant") {
  bool is_noticed = false;
  for (std::uint64_t seed = 1; seed <= 20 && !is_noticed; ++seed) {
    auto options = recovery_options(seed);
    options.injected.disk = forget_generation;
    is_noticed =
        recover_and_return(std::move(options)).starts_with("a second history");
  }
  CHECK(is_noticed);
}

} // namespace praetor::actors::sim::generations_test
