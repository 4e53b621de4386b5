// Whole clusters in which one server is slow or half connected.

#include "actors/sim/applications/wire.hpp"

#include <doctest/doctest.h>
#include <spdlog/spdlog.h>

namespace sick_server_test {

using namespace praetor;
using namespace praetor::actors::sim;
using namespace std::chrono_literals;
using response_ptr = std::shared_ptr<apps::http_response>;
using sickness = std::function<void(world&, std::size_t server)>;

world_options with_agents(std::size_t servers) {
  spdlog::set_level(spdlog::level::off);
  world_options options;
  options.nodes = servers;
  options.has_members = true;
  options.agents = 8; // so that each server has some
  options.adjust = [](node_options& node) {
    node.config.autopilot.cleanup_dead_servers = false;
  };
  return options;
}

struct sick_cluster {
  world cluster;
  std::size_t leader = 0;
  std::string watch;

  explicit sick_cluster(std::size_t servers = 3)
      : cluster(with_agents(servers)) {
    REQUIRE(cluster.begin());
    REQUIRE(cluster.run_for(5s));
    leader = cluster.leader().value_or(0);
    REQUIRE(await(write(leader), 1s).status == 200);
    watch = "/v1/kv/key?index=" +
            await(send(leader, "/v1/kv/key"), 1s).headers["x-consul-index"];
  }

  std::size_t follower(std::size_t number = 1) const {
    return (leader + number) % cluster.size();
  }
  response_ptr send(std::size_t node, const std::string& target,
                    const std::string& body = {}) {
    auto response = std::make_shared<apps::http_response>();
    apps::send_http(cluster, node,
                    {body.empty() ? "GET" : "PUT", target, "", body},
                    [response](const auto& given) { *response = given; });
    return response;
  }
  response_ptr write(std::size_t node, const std::string& key = "key") {
    return send(node, "/v1/kv/" + key,
                std::string(2000, 'x') + seconds_text(cluster.time.now()));
  }
  apps::http_response await(const response_ptr& response, span limit) {
    cluster.run_until([&] { return response->status != 0; }, limit);
    return *response;
  }
  void keep_writing(span duration) {
    for (; duration > 0s; duration -= 250ms) {
      write(follower(2), "other");
      REQUIRE(cluster.run_for(250ms));
    }
  }
  std::uint64_t term_now() {
    const auto& status = cluster.at(follower(2)).handles().readers->raft;
    return status.current_leadership()->in_term;
  }
};

void hang_disk(world& cluster, std::size_t server) {
  cluster.at(server).pace = {1h, 2h};
}

void slow_disk(world& cluster, std::size_t server) {
  cluster.at(server).pace = {300ms, 2s};
}

void cut_from_servers(world& cluster, std::size_t server) {
  for (std::size_t other = 0; other < cluster.size(); ++other)
    if (other != server) {
      cluster.net().cut(server, other);
      cluster.net().cut(other, server);
    }
}

void check_is_tolerated(const sickness& strike, std::size_t servers,
                        bool hits_leader) {
  CAPTURE(servers);
  CAPTURE(hits_leader);
  sick_cluster site(servers);
  std::vector<response_ptr> watches;
  for (auto agent = servers; agent < site.cluster.stations(); ++agent)
    for (const auto* mode : {"", "&stale"})
      watches.push_back(site.send(agent, site.watch + mode));
  site.cluster.run_for(1s);
  const auto term = site.term_now();
  strike(site.cluster, hits_leader ? site.leader : site.follower());
  site.keep_writing(2500ms);
  CHECK(site.await(site.write(site.follower(2)), 200ms).status == 200);
  site.cluster.run_for(500ms);
  for (const auto& response : watches) {
    CHECK(response->status == 200);
    CHECK_FALSE(site.watch.ends_with(response->headers["x-consul-index"]));
  }
  const auto new_term = site.term_now();
  CHECK((new_term > term) == hits_leader);
  site.keep_writing(5s);
  CHECK(site.term_now() == new_term);
}

TEST_CASE("writes and watches leave a sick server") {
  const std::map<std::string, sickness> faults{
      {"hung disk", hang_disk},
      {"slow disk", slow_disk},
      {"cut off", cut_from_servers},
      {"frozen", [](world& all, std::size_t sick) { all.at(sick).pause(); }},
      {"small MTU",
       [](world& all, std::size_t sick) { all.net().behind_small_mtu = sick; }},
  };
  for (const auto& fault : faults) {
    CAPTURE(fault.first);
    for (const std::size_t servers : {3, 5})
      for (const bool hits_leader : {false, true})
        check_is_tolerated(fault.second, servers, hits_leader);
  }
}

TEST_CASE_FIXTURE(sick_cluster, "equally sick servers keep their leader") {
  SUBCASE("slow disks") {
    for (std::size_t server = 0; server < cluster.size(); ++server)
      slow_disk(cluster, server);
  }
  SUBCASE("long round trips") {
    cluster.net().sky = {.delay_min = 70ms, .delay_max = 90ms};
  }
  const auto term = term_now();
  keep_writing(60s);
  CHECK(term_now() == term);
}

TEST_CASE_FIXTURE(sick_cluster, "equally sick servers fail no agent's write") {
  SUBCASE("slow disks") {
    for (std::size_t server = 0; server < cluster.size(); ++server)
      cluster.at(server).pace = {20ms, 1500ms};
  }
  SUBCASE("long round trips") {
    cluster.net().sky = {.delay_min = 140ms, .delay_max = 160ms};
  }
  std::vector<response_ptr> writes;
  for (std::size_t round = 0; round < 200; ++round) {
    writes.push_back(write(cluster.size() + (round % 4)));
    REQUIRE(cluster.run_for(150ms));
  }
  for (const auto& response : writes)
    CHECK(await(response, 10s).body == "true");
}

TEST_CASE_FIXTURE(sick_cluster, "a stale read waits for no follower's disk") {
  for (const std::size_t number : {1, 2})
    cluster.at(follower(number)).pace = {number * 300ms, number * 300ms};
  for (auto agent = cluster.size(); agent < cluster.stations(); ++agent) {
    REQUIRE(await(write(agent), 2s).status == 200);
    CHECK(await(send(agent, "/v1/kv/key?stale"), 250ms).status == 200);
    cluster.run_for(1s);
  }
}

TEST_CASE_FIXTURE(sick_cluster, "a write fails while all disks hang") {
  for (std::size_t server = 0; server < cluster.size(); ++server)
    hang_disk(cluster, server);
  auto response = await(write(cluster.size()), actors::write_stall_max + 1s);
  CHECK(response.status == 500);
  CAPTURE(response.body);
  CHECK(response.body.ends_with(" applied")); // the outcome is unknown
}

TEST_CASE_FIXTURE(sick_cluster, "a sick server's own watcher is informed") {
  auto waiting = send(follower(), watch + "&stale");
  cluster.run_for(1s);
  SUBCASE("and then served by the leader") {
    hang_disk(cluster, follower());
    write(leader);
    CHECK(await(waiting, 1s).status == 200);
    auto next = await(send(follower(), watch + "&stale"), 100ms);
    CHECK_FALSE(watch.ends_with(next.headers["x-consul-index"]));
  }
  SUBCASE("of the age of its result") {
    cut_from_servers(cluster, follower());
    CHECK(await(waiting, 3s).number("x-consul-lastcontact") >= 2000);
  }
}

} // namespace sick_server_test
