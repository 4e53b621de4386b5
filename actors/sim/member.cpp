#include "actors/sim/member.hpp"

#include "actors/agent/local_store.hpp"
#include "actors/base/version.hpp"
#include "actors/config/node_settings.hpp"
#include "actors/gossip/member_reconciler.hpp"
#include "actors/gossip/service.hpp"
#include "actors/raft/bootstrapper.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "actors/sim/gossip_wire.hpp"

#include <caf/event_based_actor.hpp>
#include <caf/exit_reason.hpp>
#include <caf/send.hpp>

namespace praetor::actors::sim {
namespace {

using namespace std::chrono_literals;

// The time that a probe of a check takes.
constexpr span probe_time = 5ms;

// A shared pointer without ownership: the disk outlives its users.
std::shared_ptr<storage::disk> borrow(storage::disk& one) {
  return {std::shared_ptr<void>(), &one};
}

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

member::member(member_parts parts) : system_(parts.net->system()) {
  prng chance(parts.seed);
  spawn_prober(parts, chance);
  spawn_keeper(parts);
  spawn_agent(parts, chance);
}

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
  made->time = parts.time;
  made->carrier = parts.carrier;
  auto& join = parts.config.join;
  made->wanted.addresses = join_addresses(join.retry_join, default_lan_port);
  made->wanted.retry_max = join.retry_interval;
  auto keeper =
      adopt(io::spawn_on(system_, nullptr, member_reconciler, std::move(made)));
  if (parts.core.raft)
    caf::anon_send(parts.core.raft, at::subscribe::value,
                   caf::actor_cast<leadership_listener_actor>(keeper));
}

void member::spawn_agent(member_parts& parts, prng& chance) {
  auto& net = *parts.net;
  auto facts = std::make_shared<agent_info>();
  facts->config = parts.config;
  facts->version = api_version;
  facts->node = make_node_record(parts.config, parts.id);
  auto made = std::make_shared<agent_context>();
  made->info = facts;
  auto& between = parts.rules->injected.cluster_client;
  made->cluster =
      between ? between(system_, parts.core.cluster) : parts.core.cluster;
  made->lan = prober_;
  made->coordinates = parts.core.coordinates;
  made->published = parts.core.readers;
  made->time = parts.time;
  made->seed = chance.next();
  made->wall_ms = [&net] { return wall_ms(net); };
  made->on_reload = [] { return std::vector<std::string>(); };
  made->on_leave = [] {};
  made->store = adopt(system_.spawn(
      local_store, std::make_shared<local_files>(borrow(*parts.disk),
                                                 parts.config.data_dir)));
  made->start_probe = [&net, rules = parts.rules, number = parts.number](
                          const model::check_definition& wanted,
                          const health::settings&,
                          praetor::io::probe_callback done) {
    net.at_server(number, net.now() + probe_time,
                  [rules, number, id = wanted.id, done = std::move(done)] {
                    done({rules->targets(number, id), "looked"});
                  });
    return praetor::io::probe();
  };
  made->carrier = parts.carrier;
  parts.rules->equip(parts.number, *made);
  agent_ =
      adopt(io::spawn_on(system_, nullptr, actors::agent, std::move(made)));
  caf::anon_send(parts.core.cluster, at::subscribe::value,
                 caf::actor_cast<leadership_listener_actor>(agent_));
  // Hosts do not reboot in a simulation, and every stop counts as short.
  parts.kept.has_run_recently =
      parts.config.checks_policy.status_max_age > span{};
  caf::anon_send(
      agent_, at::reload::value,
      local_definitions{{}, {}, facts->node, false, std::move(parts.kept)});
}

void member::ask(http::agent::request what) {
  http::agent_action action;
  action.request = std::move(what);
  system_.spawn([agent = agent_, action](caf::event_based_actor* self) {
    request(self, agent, at::call::value, action)
        .then([](const http::rendered_ptr&) {}, [](caf::error&) {});
  });
}

void member::leave(std::function<void()> done) {
  system_.spawn([prober = prober_, done](caf::event_based_actor* self) {
    request(self, prober, at::leave::value)
        .then([done](bool) { done(); }, [](caf::error&) {});
  });
}

void member::end() {
  for (auto& one : actors_)
    caf::anon_send_exit(one, caf::exit_reason::kill);
  actors_.clear();
}

result<model::kept_local> read_kept(storage::disk& from,
                                    const std::string& data_dir) {
  return local_files(borrow(from), data_dir).load();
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
