// Spawns the actors of a node and wires them. What decides is elsewhere; here
// is who lives on which loop, who knows whom, and in what order they end.

#include "actors/node/node.hpp"

#include "actors/agent/run_marker.hpp"
#include "actors/backup/backup_keeper.hpp"
#include "actors/base/host_limits.hpp"
#include "actors/base/log_line.hpp"
#include "actors/base/own_disk.hpp"
#include "actors/base/random.hpp"
#include "actors/base/version.hpp"
#include "actors/base/wall_clock.hpp"
#include "actors/config/advertised_ports.hpp"
#include "actors/config/node_settings.hpp"
#include "actors/config/own_interface.hpp"
#include "actors/leader/acl_copier.hpp"
#include "actors/messages/common_jobs.hpp"
#include "actors/metrics/sender.hpp"
#include "actors/metrics/trace_sender.hpp"
#include "actors/node/carrier.hpp"
#include "actors/node/last_seen.hpp"
#include "actors/node/moved_host.hpp"
#include "actors/node/parts.hpp"
#include "actors/node/trim_memory.hpp"
#include "actors/offline/consul_folder.hpp"
#include "actors/serving/http/bind_order.hpp"

#include <caf/send.hpp>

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

status node::parts::open_ports() {
  if (auto ok = http.open(config); !ok)
    return ok;
  if (auto ok = proxies.open(config, http); !ok)
    return ok;
  for (auto& where : in_bind_order(config.addresses.dns))
    if (auto ok = open_dns(where.host); !ok)
      return ok;
  return {};
}

void node::parts::spawn_acl_copier() {
  if (!copies_acl(config) || !gossip.datacenters)
    return;
  auto* first = loops.front().get();
  auto made = std::make_shared<acl_copier_parts>();
  made->node = config.node_name;
  made->primary = config.primary_datacenter;
  made->datacenter = config.datacenter;
  made->cluster = core.cluster;
  made->datacenters = gossip.datacenters;
  made->readers = core.readers;
  made->tokens = serving.access.tokens;
  made->carrier = carrier.get();
  made->time = first;
  made->seed = random_seed();
  copier = io::spawn_main(system, first, acl_copier, std::move(made));
  caf::anon_send(core.raft, at::subscribe::value,
                 caf::actor_cast<leadership_listener_actor>(copier));
  carrier->offer(acl_copier_name, caf::actor_cast<caf::actor>(copier));
}

void node::parts::spawn_trace_sender() {
  auto& chosen = config.telemetry;
  if (chosen.otlp_endpoint.empty())
    return;
  auto* first = loops.front().get();
  traces = std::make_shared<trace_log>(chosen.trace_slower_than, random_seed(),
                                       measured);
  collector = std::make_unique<praetor::io::http_prober>(first->raw());
  auto made = std::make_shared<trace_sender_parts>();
  made->from = traces;
  made->source = {chosen.otlp_service_name, product_version, id,
                  config.node_name, config.datacenter};
  made->measured = measured;
  made->time = first;
  made->wall_time = wall_now;
  auto how = collector_request(chosen);
  how.on_retry_after = [wait = made->retry_after](span delay) {
    *wait = delay;
  };
  made->start_call = [this, first, how](const std::string& body,
                                        praetor::io::probe_callback done) {
    auto request = how;
    request.body = body;
    return collector->start(std::move(request),
                            [first, done = std::move(done)](auto found) {
                              done(std::move(found));
                              first->drain();
                            });
  };
  trace_sender = caf::actor_cast<caf::strong_actor_ptr>(
      io::spawn_main(system, first, actors::trace_sender, std::move(made)));
}

void node::parts::spawn_state() {
  if (!config.server)
    return;
  server_parts made;
  made.system = &system;
  made.where = core_loop.get();
  made.time = core_loop.get();
  made.apply_loop = apply_loop.get();
  made.leader_loop = leader_loop.get();
  made.disposer = disposer = std::make_shared<io::disposer>(apply_loop.get());
  made.recovered = std::move(recovered);
  made.carrier = carrier.get();
  made.own_name = config.node_name;
  made.own_address = advertised_server_address(config);
  made.measured = measured;
  made.collected = collected;
  made.traces = traces;
  made.leader_wait = config.performance.rpc_hold_timeout;
  made.coordinates_wait = coordinate_period_of(config.dev_mode);
  auto& journal = config.journal;
  made.remembered = {
      static_cast<std::uint64_t>(journal.bytes_max), journal.age_max,
      static_cast<std::uint64_t>(journal.key_versions), !config.dev_mode};
  // If the disk cannot keep up, the whole history is in memory, and a snapshot
  // retains another version of it.
  if (auto& bytes = made.remembered.bytes;
      bytes == storage::journal_bounds().bytes)
    bytes = std::min(bytes, usable_memory() / 16);
  made.storage_quota = storage_quota_of(config);
  made.time_of_day = wall_now;
  if (!config.dev_mode && !own_lab_machine)
    made.ttl_clock_path = config.data_dir + "/raft/ttl_clock";
  if (config.journal.is_kept)
    made.wall = wall_now;
  has_history = made.recovered.has_history;
  core = spawn_server(std::move(made));
}

void node::parts::spawn_bootstrapper() {
  if (!config.server)
    return;
  auto* on = core_loop.get();
  auto made = std::make_shared<bootstrapper_parts>();
  auto& own = made->own;
  own = make_server_record(config, id);
  own.has_history = has_history;
  // What an earlier process said of this server is older than this.
  own.version = wall_now_ms();
  made->raft = core.raft;
  made->cluster = core.cluster;
  made->time = on;
  made->carrier = carrier.get();
  joins = io::spawn_main(system, on, bootstrapper, std::move(made));
  caf::anon_send(core.cluster, at::subscribe::value,
                 caf::actor_cast<leadership_listener_actor>(joins));
  carrier->offer(bootstrapper_name, caf::actor_cast<caf::actor>(joins));
}

void node::parts::equip_agent(agent_context& context) {
  spawn_bootstrapper();
  spawn_certificate_keeper();
  gossip.leader_loop = leader_loop.get();
  gossip.outlives_servers = serving.outlives_servers;
  gossip.spawn(system, *core_loop, config, core, joins, id, carrier.get());
  spawn_acl_copier();
  context.lan = gossip.lan;
  context.wan = gossip.wan;
  context.datacenters = gossip.datacenters;
  if (kept_files) {
    auto store = system.spawn<caf::detached>(local_store, kept_files);
    caf::anon_send(store, at::tick::value, config.data_dir);
    context.store = store;
  }
  context.all_loops.push_back(core_loop.get());
  for (auto& loop : loops)
    context.all_loops.push_back(loop.get());
  if (config.server)
    context.all_loops.insert(context.all_loops.end(),
                             {apply_loop.get(), leader_loop.get()});
  probes =
      std::make_unique<loop_probes>(*loops.front(), make_probe_rules(config));
  context.start_probe = [this](const model::check_definition& wanted,
                               const health::settings& rules,
                               praetor::io::probe_callback done) {
    return probes->start(wanted, rules, std::move(done));
  };
  context.listeners = praetor::io::make_kernel_listeners();
  context.certificate_expiry = [this] { return certificates.end_of_files(); };
  context.ca_expiry = [this] { return tls_guard.ca_expiry(); };
  context.report_tls_files = [this](std::int64_t now) {
    tls_guard.report(core.readers->jobs, now);
  };
  context.proxies = proxies.board();
  context.open_api_session = [this] {
    const auto* services = &serving.per_loop.front()->services;
    return io::spawn_on(system, loops.front().get(), http_session, services);
  };
}

void node::parts::equip_loops() {
  audit_trail trail;
  if (audited) {
    trail.is_enforced = audited->is_enforced();
    trail.writer = system.spawn<caf::detached>(audit_writer, audited, measured);
  }
  for (std::size_t i = 0; i < loops.size(); ++i) {
    auto& [cache, audit, services] = *serving.per_loop[i];
    services.date = &loops[i]->http_date();
    services.acl_copier = copier;
    services.log = log.get();
    services.traces = traces;
    if (audited)
      services.audit = &audit.emplace(trail);
  }
  serve_udp_sockets();
}

void node::parts::spawn_services(std::function<void()> on_leave,
                                 reload_handler on_reload) {
  node_environment environment;
  environment.system = &system;
  environment.core_loop = {core_loop.get(), core_loop.get()};
  for (auto& loop : loops)
    environment.client_loops.push_back({loop.get(), loop.get()});
  environment.carrier = carrier.get();
  environment.open_disk = make_own_disk;
  environment.read_host_time = read_host_time;
  environment.memory_bytes = usable_memory();
  environment.job_cores = caf_config.job_cores;
  environment.release_memory = give_back_memory;
  environment.measured = measured;
  environment.collected = collected;
  environment.usage = usage;
  environment.equip_agent = [&](agent_context& context) {
    equip_agent(context);
    context.on_leave = std::move(on_leave);
    context.on_reload = std::move(on_reload);
  };
  serving.spawn(environment);
  equip_loops();
}

void node::parts::serve() {
  for (auto& where : config.addresses.dns)
    for (auto* network : {"udp", "tcp"})
      log::info("agent: Started DNS server: address={}:{} network={}",
                where.host, config.ports.dns, network);
  std::vector<http_loop> where;
  for (std::size_t i = 0; i < loops.size(); ++i)
    where.push_back({loops[i].get(), &serving.per_loop[i]->services});
  http.start(system, where, plan.for_few);
  proxies.start(system, std::move(where), serving.dns.responder);
  for (auto& one : dns_listeners)
    one->start(*loops.front());
}

// What the data directory tells about the agent's last run.
static void add_last_run(const agent_config& config, model::kept_local& kept) {
  const auto uptime = read_host_uptime();
  kept.has_run_recently = has_run_recently(config.data_dir, uptime,
                                           config.checks_policy.status_max_age);
  kept.has_rebooted = has_rebooted(config.data_dir, uptime);
}

node::node(std::unique_ptr<parts> made) : parts_(std::move(made)) {}
node::~node() = default;

result<std::unique_ptr<node>> node::make(agent_config config,
                                         std::shared_ptr<log_hub> log) {
  pin_tls_files(config.tls);
  auto made = std::make_unique<parts>(std::move(config));
  made->log = std::move(log);
  if (!made->config.dev_mode) {
    if (auto ok = claim_data_dir(made->config.data_dir); !ok)
      return ok.failure();
    auto lock = storage::directory_lock::take(made->config.data_dir);
    if (!lock)
      return lock.failure();
    made->lock.emplace(*std::move(lock));
    protect_moved_host(made->config);
    if (auto ok = check_last_seen(made->config); !ok)
      return ok.failure();
  }
  auto audited = audit_files::open(made->config.audit, wall_now());
  if (!audited)
    return audited.failure();
  made->audited = *std::move(audited);
  auto id = find_node_id(made->config);
  if (!id)
    return id.failure();
  made->id = *id;
  if (made->config.server) {
    auto recovered = recover(made->config, made->id);
    if (!recovered)
      return recovered.failure();
    made->recovered = *std::move(recovered);
  }
  made->kept_files = open_local_files(made->config);
  if (made->kept_files) {
    auto kept = made->kept_files->load();
    if (!kept)
      return kept.failure();
    made->kept = *std::move(kept);
    add_last_run(made->config, made->kept);
  }
  made->core_loop = std::make_unique<io::loop>(made->system);
  for (unsigned i = 0; i < made->plan.count; ++i)
    made->loops.push_back(std::make_unique<io::loop>(made->system));
  if (made->config.server) {
    made->apply_loop = std::make_unique<io::loop>(made->system);
    made->leader_loop = std::make_unique<io::loop>(made->system);
  }
  if (auto ok = made->open_ports(); !ok)
    return ok.failure();
  auto& core = *made->core_loop;
  if (auto ok = made->certificates.open(made->config); !ok)
    return ok.failure();
  if (auto ok = made->open_identity(); !ok)
    return ok.failure();
  auto on_accept = [&metrics = made->collected, &core] {
    metrics_recorder(metrics.get(), &core).count("rpc.accept_conn");
  };
  // A client agent connects only for its clients, whose requests then need not
  // change threads.
  auto& link_loop = made->config.server ? core : *made->loops.front();
  auto carrier = make_carrier(made->system, link_loop, made->config, made->id,
                              made->certificates.links(), on_accept);
  if (!carrier)
    return carrier.failure();
  made->carrier = *std::move(carrier);
  made->gossip.has_history = made->recovered.has_history;
  if (auto ok = made->gossip.open(core, made->config, made->id); !ok)
    return ok.failure();
  return std::unique_ptr<node>(new node(std::move(made)));
}

void node::start(std::function<void()> on_leave, reload_handler on_reload,
                 std::function<void()> on_failure,
                 std::function<void()> on_broken) {
  auto& parts = *parts_;
  parts.system.await_actors_before_shutdown(false);
  // Definitions can be many, and the agent has them in a form of its own.
  auto services = std::exchange(parts.config.services, {});
  auto checks = std::exchange(parts.config.checks, {});
  parts.serving.identify(parts.config, parts.id);
  record_last_seen(parts.config);
  if (auto saved = save_own_interface(parts.config); !saved)
    process_jobs().report(data_dir_job, saved, "interface");
  parts.measured = spawn_metrics(parts.system, parts.serving.live_config);
  if (parts.measured->is_sent() ||
      parts.config.telemetry.prometheus_retention_time > span{})
    parts.collected = parts.measured;
  parts.spawn_trace_sender();
  parts.spawn_state();
  if (parts.config.server) {
    auto on_end = [on_broken](const caf::error&) { on_broken(); };
    parts.core.raft->attach_functor(on_end);
    parts.core.keeper->attach_functor(on_end);
  }
  parts.gossip.on_failure = std::move(on_failure);
  parts.spawn_services(std::move(on_leave), std::move(on_reload));
  parts.spawn_migration();
  parts.spawn_peering_manager();
  parts.spawn_rotation();
  parts.watches.start(parts.system, *parts.loops.front(),
                      parts.serving.per_loop.front()->services);
  spawn_backup_keeper(parts.system, *parts.loops.front(), parts.config,
                      parts.core, parts.serving.backups, parts.id,
                      *parts.carrier);
  parts.spawn_signer();
  parts.spawn_enrollment();
  parts.carrier->start();
  define(parts.config, std::move(services), std::move(checks));
  parts.core_loop->start(parts.plan.polls);
  for (auto& one : parts.loops)
    one->start(parts.plan.polls);
  if (parts.config.server) {
    parts.apply_loop->start(parts.plan.polls);
    parts.leader_loop->start();
  }
  parts.serve();
}

const agent_config& node::config() const {
  return parts_->config;
}
bool node::encrypts_gossip() const {
  return parts_->gossip.encrypts;
}
const std::string& node::id() const {
  return parts_->id;
}

} // namespace praetor::actors
