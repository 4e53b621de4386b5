// Spawns the actors at both ends of the RPCs between nodes.

#include "actors/base/random.hpp"
#include "actors/config/node_settings.hpp"
#include "actors/lookups/store/store_keeper.hpp"
#include "actors/lookups/views/agent_cache.hpp"
#include "actors/node/carrier.hpp"
#include "actors/node/services.hpp"
#include "actors/serving/rpc/rpc_server.hpp"
#include "actors/serving/views/record_reads.hpp"

namespace praetor::actors {

namespace {

std::shared_ptr<answer_store> make_answer_store(const agent_info& node,
                                                std::uint64_t memory_bytes) {
  const auto& config = node.config;
  const auto acl = make_access_rules(config);
  store_settings settings{.outage = config.outage,
                          .node_id = node.node.id,
                          .dns = make_dns_settings(config, config.node_name),
                          .token_ttl = acl.ttl,
                          .denies_when_down =
                              acl.while_down == down_policy::deny,
                          .forwards_http = !config.http.use_cache,
                          .record_bytes_max = record_bytes_limit(memory_bytes),
                          .seed = random_seed()};
  if (config.default_query_time > span{})
    settings.wait_default = config.default_query_time;
  if (config.max_query_time > span{})
    settings.wait_max = config.max_query_time;
  if (config.server) { // it has only the views of other datacenters
    settings.outage = {.serve_stale = false};
    settings.bytes_max = 0;
  }
  return std::make_shared<answer_store>(std::move(settings));
}

} // namespace

void node_services::spawn_client(const node_environment& environment) {
  auto& system = *environment.system;
  const auto& config = facts->config;
  auto made = std::make_shared<server_client_parts>();
  core.readers = made->readers = std::make_shared<shared_state>();
  core.readers->metrics = environment.collected;
  const auto& first = environment.client_loops.front(); // that of the carrier
  made->time = first.time;
  made->carrier = environment.carrier;
  made->leader_wait = config.performance.rpc_hold_timeout;
  made->seed = random_seed();
  made->limit = limit_;
  made->has_acls = config.acl.enabled;
  made->agent_token = [this] { return agent_secret(*access.tokens->now()); };
  made->store = store_ = make_answer_store(*facts, environment.memory_bytes);
  if (!config.dev_mode) {
    last_answers = std::make_shared<answer_file>(
        store_, environment.open_disk(), config.data_dir,
        environment.read_host_time);
    const bool was_discarded = !last_answers->load();
    outlives_servers =
        config.outage.serve_stale && (was_discarded || store_->cluster().key());
    made->writer = spawn_answer_writer(system, last_answers);
  }
  core.cluster =
      io::spawn_main(system, first.loop, server_client, std::move(made));
}

void node_services::spawn_agent_cache(const node_environment& environment) {
  auto& system = *environment.system;
  const auto& config = facts->config;
  const auto& first = environment.client_loops.front();
  const auto record_bytes = record_bytes_limit(environment.memory_bytes);
  auto lists = std::make_shared<record_reader>(*first.time, record_bytes);
  for (auto& loop : per_loop)
    loop->cache->use_records(lists);
  if (config.server && !datacenters_)
    return;
  view_settings settings{
      .store = store_ ? store_
                      : make_answer_store(*facts, environment.memory_bytes)};
  if (store_)
    upkeep = caf::actor_cast<caf::actor>(
        spawn_store_keeper(system, first.loop, per_loop.front()->services));
  if (!config.server)
    settings.last_contact = [shared = core.readers] {
      return shared->raft.last_contact();
    };
  settings.budget = [this](const http::rendered_ptr& response) {
    return unsent.count(response);
  };
  auto views = std::make_shared<const agent_cache>(
      system, first.loop, per_loop.front()->services, std::move(settings),
      random_seed());
  for (auto& loop : per_loop)
    loop->services.views = views;
}

// Each client loop executes the requests of some of the other nodes.
void node_services::spawn_rpc_servers(const node_environment& environment) {
  auto& system = *environment.system;
  const auto& config = facts->config;
  rpc_server_parts common;
  common.carrier = environment.carrier;
  common.body_bytes_max = make_bounds(config).body_bytes_for;
  common.notifier = spawn_change_notifier(
      system, environment.client_loops.front(), core.keeper,
      record_bytes_limit(environment.memory_bytes));
  upkeep = caf::actor_cast<caf::actor>(common.notifier);
  std::vector<io::placed_actor> placed;
  for (const auto& where : environment.client_loops) {
    auto made = std::make_shared<rpc_server_parts>(common);
    made->with = &per_loop[placed.size()]->services;
    made->seed = random_seed();
    dns_helpers help;
    help.cluster = core.cluster;
    help.datacenters = datacenters_;
    help.access = made->with->access;
    help.serving = made->with->usage ? made->with : nullptr;
    made->dns = dns.of_other_nodes.emplace_back(spawn_dns_responder(
        system, where, config, core.readers, std::move(help)));
    rpc_servers.push_back(
        io::spawn_main(system, where.loop, rpc_server, std::move(made)));
    placed.push_back(
        {where.loop, caf::actor_cast<caf::actor>(rpc_servers.back())});
  }
  environment.carrier->offer_each(rpc_server_name, std::move(placed));
  auto gate = io::spawn_main(system, environment.core_loop.loop, peer_gate,
                             core.cluster);
  environment.carrier->offer(cluster_client_name,
                             caf::actor_cast<caf::actor>(gate));
}

} // namespace praetor::actors
