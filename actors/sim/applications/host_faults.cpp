#include "actors/sim/applications/host_faults.hpp"

namespace praetor::actors::sim::apps {
namespace {

span draw_duration(prng& rng) {
  return random_between(rng, 2s, 30s);
}

void stop_servers(world& cluster, prng& rng) {
  const auto duration = draw_duration(rng);
  const auto survivor = rng.below(2 * cluster.size()); // often none
  for (std::size_t server = 0; server < cluster.size(); ++server)
    if (server != survivor) {
      cluster.crash(server, {});
      cluster.start_later(server, duration + random_between(rng, 0s, 3s));
    }
}

void cut_from_servers(world& cluster, std::size_t node, span duration) {
  for (std::size_t server = 0; server < cluster.size(); ++server)
    if (server != node) {
      cluster.net().cut(node, server);
      cluster.net().cut(server, node);
    }
  cluster.time.after(duration, [&cluster] { cluster.net().mend_all(); });
}

void slow_down(world& cluster, prng& rng) {
  const auto node = rng.below(cluster.stations());
  const auto delay = random_between(rng, 50ms, 800ms);
  const auto end = cluster.time.now() + draw_duration(rng);
  for (std::size_t other = 0; other < cluster.stations(); ++other) {
    cluster.net().clog(node, other, delay, end);
    cluster.net().clog(other, node, delay, end);
  }
}

// One kind of a node's messages is lost, as behind a firewall.
void drop_traffic(world& cluster, prng& rng) {
  message_filter filter;
  filter.kind =
      pick(rng, std::array{traffic::append, traffic::forward, traffic::gossip});
  auto node = rng.below(filter.kind == traffic::append ? cluster.size()
                                                       : cluster.stations());
  (rng.below(2) == 0 ? filter.from : filter.to) = node;
  cluster.net().rules.push_back(
      {filter, std::nullopt, [](weather& sky) { sky.drop = 1000; }});
  cluster.time.after(draw_duration(rng),
                     [&cluster] { cluster.net().rules.clear(); });
}

// A server loses its large messages, or a part of all.
void degrade_links(world& cluster, prng& rng) {
  const auto server = rng.below(cluster.size());
  auto& net = cluster.net();
  if (const auto loss = 100 * rng.below(4); loss == 0)
    net.behind_small_mtu = server;
  else
    for (auto way : {message_filter{.from = server}, {.to = server}})
      net.rules.push_back(
          {way, std::nullopt, [loss](weather& sky) { sky.drop = loss; }});
  cluster.time.after(draw_duration(rng), [&net] {
    net.behind_small_mtu.reset();
    net.rules.clear();
  });
}

void stutter(world& cluster, prng& rng) {
  auto& server = cluster.at(rng.below(cluster.size()));
  for (auto second = rng.below(10) + 1; second-- > 0;) {
    cluster.time.after(second * 1s, [&server] {
      if (server.is_up() && !server.is_paused())
        server.pause();
    });
    cluster.time.after(second * 1s + 900ms, [&server] {
      if (server.is_paused())
        server.resume();
    });
  }
}

void hang_disk(world& cluster, prng& rng) {
  auto& server = cluster.at(rng.below(cluster.size()));
  server.pace = rng.below(2) == 0 ? disk_pace{2s, 8s} : disk_pace{300ms, 2s};
  cluster.time.after(draw_duration(rng), [&server] { server.pace = {}; });
}

// As on shared storage, or far from the servers, none is better than another.
void slow_all_servers(world& cluster, prng& rng) {
  const auto duration = draw_duration(rng);
  const bool is_storage = rng.below(2) == 0;
  const auto end = cluster.time.now() + duration;
  for (std::size_t index = 0; index < cluster.size(); ++index) {
    auto& server = cluster.at(index);
    if (is_storage) {
      server.pace = disk_pace{20ms, 800ms};
      cluster.time.after(duration, [&server] { server.pace = {}; });
      continue;
    }
    for (auto host = cluster.size(); host < cluster.stations(); ++host) {
      cluster.net().clog(index, host, 150ms, end);
      cluster.net().clog(host, index, 150ms, end);
    }
  }
}

// With `leave_on_terminate`, a restart removes the host from the catalog.
void leave_and_return(site& where, prng& rng) {
  const auto host = where.pick_host(rng);
  const auto delay = random_between(rng, 0s, 5s);
  auto& net = where.cluster.net();
  net.at_server(host, where.now(), [&where, &net, host, delay] {
    where.cluster.member_at(host)->leave([] {});
    net.at_server(host, where.now() + 1s,
                  [&where, host, delay] { where.restart_agent(host, delay); });
  });
}

} // namespace

std::vector<storm_event> host_faults(site& where) {
  auto& cluster = where.cluster;
  return {
      {"outage", [&](prng& rng) { stop_servers(cluster, rng); }},
      {"cut_from_servers",
       [&](prng& rng) {
         auto node = rng.below(cluster.stations());
         cut_from_servers(cluster, node, draw_duration(rng));
       }},
      {"slow_host", [&](prng& rng) { slow_down(cluster, rng); }},
      {"half_connected", [&](prng& rng) { drop_traffic(cluster, rng); }},
      {"bad_links", [&](prng& rng) { degrade_links(cluster, rng); }},
      {"stutter", [&](prng& rng) { stutter(cluster, rng); }, true},
      {"hung_disk", [&](prng& rng) { hang_disk(cluster, rng); }},
      {"slow_servers", [&](prng& rng) { slow_all_servers(cluster, rng); }},
      {"restart_agent",
       [&](prng& rng) {
         auto host = where.pick_host(rng);
         where.restart_agent(host, random_between(rng, 0s, 3s));
       }},
      {"reboot",
       [&](prng& rng) {
         auto host = where.pick_host(rng);
         where.restart_agent(host, random_between(rng, 1s, 20s));
         cluster.agent_at(host).reboot();
       }},
      {"leave", [&](prng& rng) { leave_and_return(where, rng); }, true},
  };
}

} // namespace praetor::actors::sim::apps
