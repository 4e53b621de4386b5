#include "actors/node/services.hpp"

#include "actors/acl/tokens_file.hpp"
#include "actors/backup/snapshot_archiver.hpp"
#include "actors/base/random.hpp"
#include "actors/base/version.hpp"
#include "actors/config/node_settings.hpp"
#include "actors/serving/admission.hpp"
#include "actors/serving/backup_requests.hpp"
#include "actors/serving/blocking_queries.hpp"
#include "actors/serving/cache/long_reader.hpp"
#include "actors/serving/clients/throttle.hpp"
#include "actors/serving/http/admin_socket.hpp"
#include "protocol/base/ip_network.hpp"

#include <caf/scheduler/abstract_coordinator.hpp>
#include <caf/send.hpp>

namespace praetor::actors {

void node_services::identify(const agent_config& config,
                             const std::string& node_id) {
  facts = std::make_shared<const agent_info>(
      agent_info{config, api_version, make_node_record(config, node_id)});
  live_config = std::make_shared<shared_cell<agent_config>>(
      std::shared_ptr<const agent_config>(facts, &facts->config));
}

void node_services::spawn(const node_environment& environment) {
  if (!config().server)
    spawn_client(environment);
  access.spawn(*environment.system, environment.client_loops, config(), core);
  spawn_agent(environment);
  spawn_loop_services(environment);
  spawn_agent_cache(environment);
  if (config().server)
    spawn_rpc_servers(environment);
  spawn_dns(environment);
}

void node_services::configure(const agent_config& config,
                              std::vector<model::service_definition> services,
                              std::vector<model::check_definition> checks,
                              model::kept_local saved) {
  caf::anon_send(own, at::reload::value,
                 local_definitions{std::move(services), std::move(checks),
                                   make_node_record(config, facts->node.id),
                                   config.checks_policy.discard_output,
                                   std::move(saved)});
  dns.configure(config);
  if (store_) {
    store_->set_dns(make_dns_settings(config, config.node_name));
    if (access.tokens)
      store_->set_dns_token(dns_secret(*access.tokens->now()));
  }
  limit_->burst = config.limits.rpc_max_burst;
  limit_->rate = config.limits.rpc_rate;
  limit_->timeout = config.limits.rpc_client_timeout;
  rate_limiter_.configure(config.limits.request_limits);
}

void node_services::spawn_agent(const node_environment& environment) {
  const auto& first = environment.client_loops.front();
  auto context = std::make_shared<agent_context>();
  context->info = facts;
  context->live_config = live_config;
  context->cluster = core.cluster;
  context->coordinates = core.coordinates;
  context->published = core.readers;
  context->access = access.on(0);
  context->tokens = access.tokens;
  context->loop = first.loop;
  context->time = first.time;
  context->metrics = environment.measured;
  context->seed = random_seed();
  context->backups = backups;
  context->carrier = environment.carrier;
  context->journal_time = environment.wall;
  context->wall_ms = [wall = environment.wall] {
    return static_cast<std::uint64_t>(wall() / 1'000'000);
  };
  context->usage = environment.usage;
  context->query_actors = [this] {
    std::vector<blocking_queries_actor> actors;
    actors.reserve(per_loop.size());
    for (const auto& loop : per_loop)
      actors.push_back(loop->services.watches);
    return actors;
  };
  context->dns_responder = [this] { return dns.responder; };
  context->rpc_server = [this] {
    return rpc_servers.empty() ? rpc_server_actor() : rpc_servers.front();
  };
  if (store_) {
    context->since_outage = [store = store_, time = context->time] {
      return store->since_outage(time->now());
    };
    context->on_new_tokens = [store = store_](const own_tokens& tokens) {
      store->set_dns_token(dns_secret(tokens));
    };
  }
  environment.equip_agent(*context);
  datacenters_ = context->datacenters;
  own = io::spawn_main(*environment.system, first.loop, agent,
                       std::move(context));
  caf::anon_send(core.cluster, at::subscribe::value,
                 caf::actor_cast<leadership_listener_actor>(own));
}

snapshot_archiver_actor
node_services::spawn_archiver(const node_environment& environment,
                              const http::node_context& context) {
  auto& system = *environment.system;
  auto deps = make_archiver_parts(core.cluster, context, facts->node.id);
  deps->cluster_state = core.readers;
  deps->release_memory = environment.release_memory;
  if (!config().dev_mode) {
    deps->disk = environment.open_disk();
    deps->data_dir = config().data_dir;
    deps->undo_files =
        std::make_shared<storage::undo_files>(deps->disk, deps->data_dir);
  }
  deps->backups = config().backups;
  undo_files_ = deps->undo_files;
  // The simulator's scheduler allows no threads.
  return system.scheduler().detaches_utility_actors()
             ? system.spawn<caf::detached>(snapshot_archiver, std::move(deps))
             : system.spawn(snapshot_archiver, std::move(deps));
}

serving_parts node_services::common_parts(const node_environment& environment) {
  auto context = make_node_context(config());
  context.wall_time = environment.wall;
  context.debug = [this] { return live_config->load()->enable_debug; };
  context.bootstrap_reset =
      bootstrap_reset_of(config(), published_state_of(core.readers));
  serving_parts common;
  common.node_context =
      std::make_shared<const http::node_context>(std::move(context));
  common.tokens = access.tokens;
  common.cluster = core.cluster;
  common.store = store_;
  common.raft = core.raft;
  common.datacenters = datacenters_;
  common.agent = own;
  common.coordinates = core.coordinates;
  common.backups = backups;
  common.cached = std::make_shared<asked_before>();
  common.measured = environment.measured;
  common.all_usage = environment.usage;
  common.carrier = environment.carrier;
  if (config().server) {
    common.rate_limiter = &rate_limiter_;
    common.snapshot_archiver =
        spawn_archiver(environment, *common.node_context);
    if (config().journal.is_kept)
      common.wall = environment.wall;
  }
  return common;
}

void node_services::spawn_loop_services(const node_environment& environment) {
  auto& system = *environment.system;
  const auto common = common_parts(environment);
  auto networks =
      std::make_shared<const network_list>(config().http.allow_write_from);
  auto reader = spawn_long_reader(system, &unsent, environment.job_cores,
                                  environment.usage);
  auto buckets = std::make_shared<limit_buckets>();
  for (const auto& [loop, time] : environment.client_loops) {
    auto* guard = access.on(per_loop.size());
    auto& [cache, audit, services] =
        *per_loop.emplace_back(std::make_unique<loop_services>());
    cache = std::make_unique<response_cache>(core.readers, guard, &unsent);
    cache->leave_long_to(reader);
    cache->ask_rights_of({guard, core.cluster, datacenters_});
    static_cast<serving_parts&>(services) = common;
    services.readers = cache.get();
    services.access = guard;
    services.time = time;
    services.bounds = make_bounds(config());
    services.handshake_max = config().limits.https_handshake_timeout;
    services.timeouts = config().http.timeouts;
    services.admission = std::make_shared<admission_gates>();
    if (!networks->empty())
      services.may_write = [networks](const std::string& address) {
        return address == admin_socket_peer || networks->contains(address);
      };
    services.watches = io::spawn_main(system, loop, blocking_queries,
                                      services.readers, time, random_seed());
    services.chance = prng(random_seed());
    services.stored_backups = make_backup_access(config(), undo_files_);
    services.has_no_state = !config().server;
    services.next_ticket = [rng = std::make_shared<prng>(random_seed())] {
      return rng->next() | 1;
    };
    if (environment.usage)
      services.usage = &environment.usage->add_loop(*loop);
    if (config().server) {
      services.throttle =
          std::make_shared<client_throttle>(client_throttle{buckets, loop});
      caf::anon_send(services.watches, at::subscribe::value, core.keeper);
    }
  }
}

void node_services::spawn_dns(const node_environment& environment) {
  const auto& last = per_loop.back()->services;
  dns_helpers helpers;
  helpers.cluster = core.cluster;
  if (!config().server) {
    helpers.servers = core.cluster;
    helpers.store = store_;
    helpers.counters = environment.measured;
  }
  helpers.datacenters = datacenters_;
  helpers.access = last.access;
  helpers.tokens = access.tokens;
  helpers.measured = environment.collected;
  helpers.serving = last.usage ? &last : nullptr;
  dns.spawn(*environment.system, environment.client_loops.back(), config(),
            core.readers, std::move(helpers));
}

} // namespace praetor::actors
