#include "actors/sim/member.hpp"

#include "actors/agent/local_store.hpp"
#include "actors/config/node_settings.hpp"
#include "actors/gossip/member_reconciler.hpp"
#include "actors/gossip/service.hpp"
#include "actors/lookups/views/agent_cache.hpp"
#include "actors/node/services.hpp"
#include "actors/raft/bootstrapper.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "actors/serving/http/own_api.hpp"
#include "actors/sim/borrowed_disk.hpp"
#include "actors/sim/gossip_wire.hpp"

#include <caf/event_based_actor.hpp>
#include <caf/exit_reason.hpp>
#include <caf/send.hpp>

namespace praetor::actors::sim {
namespace {

using namespace std::chrono_literals;

// The time that a probe of a check takes.
constexpr span probe_time = 5ms;

// The wall clock, which all nodes share. It grows from life to life.
std::uint64_t wall_ms(const network& net) {
  auto passed = net.now().time_since_epoch();
  return static_cast<std::uint64_t>(
      std::chrono::duration_cast<std::chrono::milliseconds>(passed).count());
}

} // namespace

gossip::settings quick_gossip() {
  auto chosen = gossip::lan_settings();
  chosen.probe_interval = 200ms;
  chosen.probe_timeout = 80ms;
  chosen.suspicion_mult = 2;
  chosen.gossip_interval = 50ms;
  chosen.push_pull_interval = 5s;
  chosen.reconnect_interval = 3s;
  chosen.stream_timeout = 1s;
  return chosen;
}

member::member(member_parts parts)
    : system_(parts.net->system()),
      on_stop_([rules = parts.rules, number = parts.number] {
        rules->on_stop(number);
      }),
      services_(std::make_unique<node_services>()) {
  auto services = std::exchange(parts.config.services, {});
  auto checks = std::exchange(parts.config.checks, {});
  node_environment environment;
  environment.system = &system_;
  environment.core_loop.time = parts.time;
  // As on a real server, other nodes are divided between several loops.
  environment.client_loops.assign(parts.config.server ? 2 : 1,
                                  environment.core_loop);
  environment.carrier = parts.carrier;
  environment.open_disk = [&] {
    return std::make_unique<borrowed_disk>(*parts.disk);
  };
  environment.read_host_time = [time = parts.time, boot = parts.booted_at] {
    return host_time{std::to_string(boot.time_since_epoch().count()),
                     time->now() - boot, time->now().time_since_epoch(),
                     time->now()};
  };
  environment.wall = parts.wall;
  environment.equip_agent = [&](agent_context& context) {
    prng chance(parts.seed);
    parts.core = services_->core;
    spawn_prober(parts, chance);
    spawn_keeper(parts);
    equip_agent(parts, context);
  };
  services_->core = parts.core;
  services_->identify(parts.config, parts.id);
  services_->spawn(environment);
  // A host's processes outlast even its reboot, so every stop counts as short.
  parts.kept.has_run_recently =
      parts.config.checks_policy.status_max_age > span{};
  services_->configure(parts.config, std::move(services), std::move(checks),
                       std::move(parts.kept));
  parts.rules->on_start(parts.number, services_->per_loop.front()->services);
}

member::~member() = default;

void member::spawn_prober(member_parts& parts, prng& chance) {
  auto& net = *parts.net;
  auto made = std::make_shared<gossip_prober_parts>();
  auto self = make_identity(parts.config, parts.id);
  self.incarnation = wall_ms(net);
  made->core = std::make_unique<gossip::core>(
      parts.rules->gossip, self, prng(chance.next()), parts.time->now());
  core_ = made->core.get();
  made->port = make_gossip_wire(net, {parts.number, net.at(parts.number).life},
                                self.at, parts.rules->injected.gossip);
  made->time = parts.time;
  prober_ =
      adopt(io::spawn_on(system_, nullptr, gossip_prober, std::move(made)));
}

bootstrapper_actor member::spawn_bootstrapper(const member_parts& parts) {
  auto& config = parts.config;
  if (!config.server)
    return bootstrapper_actor{};
  auto made = std::make_shared<bootstrapper_parts>();
  auto& own = made->own;
  own = make_server_record(config, parts.id);
  own.has_history = parts.has_history;
  own.version = wall_ms(*parts.net);
  made->raft = parts.core.raft;
  made->cluster = parts.core.cluster;
  made->time = parts.time;
  made->carrier = parts.carrier;
  auto joins =
      adopt(io::spawn_on(system_, nullptr, bootstrapper, std::move(made)));
  caf::anon_send(parts.core.cluster, at::subscribe::value,
                 caf::actor_cast<leadership_listener_actor>(joins));
  parts.carrier->offer(bootstrapper_name, caf::actor_cast<caf::actor>(joins));
  return joins;
}

void member::spawn_keeper(const member_parts& parts) {
  auto made = std::make_shared<member_reconciler_parts>();
  made->node_name = parts.config.node_name;
  made->id = parts.id;
  made->datacenter = parts.config.datacenter;
  made->cluster = parts.core.cluster;
  made->raft = parts.core.raft;
  made->joins = spawn_bootstrapper(parts);
  made->readers = parts.core.readers;
  made->prober = prober_;
  made->readers->gossip.set_servers_have_acls(parts.config.server &&
                                              parts.config.acl.enabled);
  made->time = parts.time;
  made->carrier = parts.carrier;
  watch_for_recovery(*made, parts.core, parts.config.data_dir,
                     std::make_shared<borrowed_disk>(*parts.disk));
  auto& join = parts.config.join;
  made->wanted.addresses = join_addresses(join.retry_join, default_lan_port);
  made->wanted.retry_max = join.retry_interval;
  auto keeper =
      adopt(io::spawn_on(system_, nullptr, member_reconciler, std::move(made)));
  if (parts.core.raft)
    caf::anon_send(parts.core.raft, at::subscribe::value,
                   caf::actor_cast<leadership_listener_actor>(keeper));
}

void member::equip_agent(const member_parts& parts, agent_context& context) {
  auto& net = *parts.net;
  if (const auto& between = parts.rules->injected.cluster_client)
    context.cluster = between(system_, context.cluster);
  context.lan = prober_;
  context.on_reload = [] { return std::vector<std::string>(); };
  context.on_leave = [] {};
  context.store = adopt(system_.spawn(
      local_store, std::make_shared<local_files>(
                       std::make_shared<borrowed_disk>(*parts.disk),
                       parts.config.data_dir)));
  context.start_probe = [&net, rules = parts.rules, number = parts.number](
                            const model::check_definition& wanted,
                            const health::settings&,
                            praetor::io::probe_callback done) {
    net.at_server(number, net.now() + probe_time,
                  [rules, number, id = wanted.id, done = std::move(done)] {
                    done({rules->targets(number, id), "looked"});
                  });
    return praetor::io::probe();
  };
  parts.rules->equip(parts.number, context);
}

const agent_actor& member::agent() const {
  return services_->own;
}

const cluster_client_actor& member::cluster() const {
  return services_->core.cluster;
}

const dns_responder_actor& member::dns() const {
  return services_->dns.responder;
}

http_session_actor member::open_session() {
  const auto* services = &services_->per_loop.front()->services;
  auto session = io::spawn_on(system_, nullptr, http_session, services);
  end_with_node(session);
  return session;
}

void member::call_own_api(api_request call, api_callback done) {
  end_with_node(
      system_.spawn([this, call = std::move(call),
                     done = std::move(done)](caf::event_based_actor* self) {
        // The handler owns the connection, which would otherwise cancel the
        // call.
        auto api = std::make_shared<own_api>();
        api->call(
            self, [this] { return open_session(); }, call,
            [self, done](const http::api_response& response) {
              done(response);
              self->quit();
            });
        return caf::behavior{[api](at::stop) {}};
      }));
}

void member::reload(agent_config config) {
  auto services = std::exchange(config.services, {});
  auto checks = std::exchange(config.checks, {});
  services_->live_config->store(std::make_shared<const agent_config>(config));
  services_->configure(config, std::move(services), std::move(checks));
}

void member::prepare_stop() {
  caf::anon_send(agent(), at::stop::value);
  if (services_->last_answers)
    std::ignore = services_->last_answers->save();
}

void member::ask(http::agent::request what) {
  http::agent_action action;
  action.request = std::move(what);
  system_.spawn([agent = agent(), action](caf::event_based_actor* self) {
    request(self, agent, at::call::value, action)
        .then([](const http::rendered_ptr&) {}, [](caf::error&) {});
  });
}

void member::leave(std::function<void()> done) {
  services_->core.readers->shutdown.set_leaving();
  system_.spawn([prober = prober_, done](caf::event_based_actor* self) {
    request(self, prober, at::leave::value)
        .then([done](bool) { done(); }, [](caf::error&) {});
  });
}

void member::end() {
  on_stop_();
  for (auto& session : std::exchange(sessions_, {}))
    if (auto alive = session.lock())
      caf::anon_send_exit(alive, caf::exit_reason::kill);
  const auto& serving = services_->per_loop.front()->services;
  adopt(agent());
  adopt(cluster());
  adopt(dns());
  for (const auto& responder : services_->dns.of_other_nodes)
    adopt(responder);
  for (const auto& server : services_->rpc_servers)
    adopt(server);
  adopt(services_->upkeep);
  adopt(services_->access.housekeeper);
  for (const auto& loop : services_->per_loop)
    adopt(loop->services.watches);
  adopt(serving.snapshot_archiver);
  if (serving.views)
    adopt(serving.views->actor());
  for (auto& actor : actors_)
    if (actor)
      caf::anon_send_exit(actor, caf::exit_reason::kill);
  actors_.clear();
}

result<model::kept_local> read_kept(storage::disk& from,
                                    const std::string& data_dir) {
  return local_files(std::make_shared<borrowed_disk>(from), data_dir).load();
}

std::string host_of(const std::string& subnet, std::size_t number) {
  return subnet + std::to_string(number + 1);
}

agent_config make_member_config(agent_config all, const node_id& name,
                                std::size_t number, std::size_t servers,
                                const std::string& subnet) {
  all.node_name = name;
  all.server = number < servers;
  all.addresses.advertise = host_of(subnet, number);
  all.bootstrap_expect = static_cast<int>(servers);
  all.autopilot.server_stabilization_time = 1s;
  all.join.retry_interval = 2s;
  for (std::size_t i = 0; i < servers; ++i)
    if (i != number)
      all.join.retry_join.push_back(host_of(subnet, i));
  return all;
}

} // namespace praetor::actors::sim
