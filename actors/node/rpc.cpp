// Spawns the actors at both ends of the RPCs between nodes.

#include "actors/agent/run_marker.hpp"
#include "actors/base/host_limits.hpp"
#include "actors/base/own_disk.hpp"
#include "actors/base/random.hpp"
#include "actors/node/carrier.hpp"
#include "actors/node/parts.hpp"
#include "actors/serving/clients/throttle.hpp"
#include "actors/serving/views/agent_cache.hpp"
#include "actors/serving/views/record_reads.hpp"

namespace praetor::actors {
namespace {

host_time read_host_time() {
  timespec uptime{};
  ::clock_gettime(CLOCK_BOOTTIME, &uptime);
  return {read_host_uptime().boot_id,
          std::chrono::seconds(uptime.tv_sec) + span(uptime.tv_nsec),
          span(wall_now()), io::steady_now()};
}

} // namespace

void node::parts::spawn_client() {
  auto* on = core_loop.get();
  auto made = std::make_shared<server_client_parts>();
  core.readers = made->readers = std::make_shared<shared_state>();
  core.readers->metrics = collected;
  made->time = on;
  made->carrier = carrier.get();
  made->leader_wait = config.performance.rpc_hold_timeout;
  made->seed = random_seed();
  made->limit = limit;
  made->has_acls = config.acl.enabled;
  made->agent_token = [this] { return agent_secret(*access.tokens->now()); };
  const auto acl = make_access_rules(config);
  saved_answer_settings saving{
      .outage = config.outage,
      .node_id = id,
      .datacenter = config.datacenter,
      .token_ttl = acl.ttl,
      .denies_when_down =
          config.acl.enabled && acl.while_down == down_policy::deny,
      .record_bytes_max = record_bytes_limit(usable_memory()) / 2};
  if (config.default_query_time > span{})
    saving.wait_default = config.default_query_time;
  if (config.max_query_time > span{})
    saving.wait_max = config.max_query_time;
  made->saved = std::make_shared<saved_answers>(std::move(saving));
  if (!config.dev_mode) {
    last_answers = std::make_shared<answer_file>(
        made->saved, make_own_disk(), config.data_dir, read_host_time);
    const bool was_discarded = !last_answers->load();
    gossip.outlives_servers =
        config.outage.serve_stale &&
        (was_discarded || made->saved->history().applied > 0);
    made->writer = spawn_answer_writer(system, last_answers);
  }
  core.cluster = io::spawn_main(system, on, server_client, std::move(made));
}

void node::parts::limit_requests(const agent_config& fresh) {
  limit->burst = fresh.limits.rpc_max_burst;
  limit->rate = fresh.limits.rpc_rate;
  limit->timeout = fresh.limits.rpc_client_timeout;
  rate_limiter.configure(fresh.limits.request_limits);
}

void node::parts::count_clients() {
  auto buckets = std::make_shared<limit_buckets>();
  for (std::size_t i = 0; i < loops.size(); ++i) {
    auto& services = per_loop[i]->services;
    services.all_usage = usage;
    services.usage = &usage->add_loop(*loops[i]);
    services.carrier = carrier.get();
    if (config.server)
      services.throttle = std::make_shared<client_throttle>(
          client_throttle{buckets, loops[i].get()});
  }
}

void node::parts::spawn_agent_cache() {
  const auto record_bytes = record_bytes_limit(usable_memory());
  auto lists = std::make_shared<record_reader>(*loops.front(), record_bytes);
  for (auto& loop : per_loop)
    loop->cache->use_records(lists);
  if (config.server && !gossip.datacenters)
    return;
  auto acl = make_access_rules(config);
  view_settings settings;
  settings.record_bytes_max = record_bytes;
  settings.token_ttl = acl.ttl;
  settings.denies_when_down = acl.while_down == down_policy::deny;
  settings.budget = [this](const http::rendered_ptr& response) {
    return unsent.count(response);
  };
  auto views = std::make_shared<const agent_cache>(
      system, loops.front().get(), per_loop.front()->services,
      std::move(settings), random_seed());
  for (auto& loop : per_loop)
    loop->services.views = views;
}

// What others ask is carried out beside what the clients of the first loop
// ask.
void node::parts::spawn_rpc_server() {
  if (!config.server)
    return;
  auto made = std::make_shared<rpc_server_parts>();
  made->with = &per_loop.front()->services;
  made->seed = random_seed();
  made->body_bytes_max = make_bounds(config).body_bytes_for;
  dns_helpers help;
  help.cluster = core.cluster;
  help.datacenters = gossip.datacenters;
  help.access = access.on(0);
  help.serving = made->with;
  made->dns = spawn_dns_responder(system, *loops.front(), config, core.readers,
                                  std::move(help));
  dns.of_other_nodes = made->dns;
  rpc_server = io::spawn_main(system, loops.front().get(), actors::rpc_server,
                              std::move(made));
  carrier->offer(rpc_server_name, caf::actor_cast<caf::actor>(rpc_server));
  auto gate = io::spawn_main(system, core_loop.get(), peer_gate, core.cluster,
                             rpc_server);
  carrier->offer(cluster_client_name, caf::actor_cast<caf::actor>(gate));
}

} // namespace praetor::actors
