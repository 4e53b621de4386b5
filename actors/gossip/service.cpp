#include "actors/gossip/service.hpp"

#include "actors/base/log_line.hpp"
#include "actors/base/own_disk.hpp"
#include "actors/base/random.hpp"
#include "actors/base/version.hpp"
#include "actors/base/wall_clock.hpp"
#include "actors/config/advertised_ports.hpp"
#include "actors/config/identity_files.hpp"
#include "actors/config/identity_settings.hpp"
#include "actors/config/node_settings.hpp"
#include "actors/gossip/federation/gateway_locator.hpp"
#include "actors/gossip/federation/tunnel.hpp"
#include "actors/gossip/keyring_file.hpp"
#include "actors/gossip/member_tags.hpp"
#include "actors/lookups/servers/server_client.hpp"
#include "http/json/read.hpp"
#include "http/pki/host_certificates.hpp"
#include "protocol/base/duration.hpp"
#include "protocol/base/ip_network.hpp"
#include "protocol/doctor/agent_report.hpp"
#include "storage/disk/posix_disk.hpp"
#include "storage/state/peering/addresses.hpp"

#include <caf/scoped_actor.hpp>
#include <caf/send.hpp>
#include <cstdlib>

namespace praetor::actors {
namespace {

bool joins_other_hosts(const agent_config& config, const std::string& host) {
  auto is_other = [&](const std::string& entry) {
    return entry != host && !entry.starts_with(host + ":");
  };
  return std::ranges::any_of(config.join.retry_join, is_other) ||
         std::ranges::any_of(config.join.start_join, is_other);
}

gossip::settings make_settings(gossip::settings chosen,
                               const gossip_settings& wished,
                               span reconnect_timeout) {
  chosen.gossip_interval = wished.gossip_interval;
  chosen.gossip_nodes = wished.gossip_nodes;
  chosen.probe_interval = wished.probe_interval;
  chosen.probe_timeout = wished.probe_timeout;
  chosen.suspicion_mult = wished.suspicion_mult;
  chosen.retransmit_mult = wished.retransmit_mult;
  if (reconnect_timeout > span{})
    chosen.reconnect_timeout = reconnect_timeout;
  return chosen;
}

auto make_rule(const std::vector<std::string>& networks) {
  using rule = const std::function<bool(const std::string&)>;
  if (networks.empty())
    return std::shared_ptr<rule>();
  return std::make_shared<rule>(
      [allowed = network_list(networks)](const std::string& host) {
        return allowed.contains(host);
      });
}

struct pool_place {
  std::string bind;
  int port = 0;
  std::string log_name;
  std::string keyring_name; // of its file
};

// Keys that were changed at run time are in the file, so that takes precedence
// over the configured key.
status take_keys(gossip_prober_parts& into, const agent_config& config,
                 const std::string& file_name) {
  auto& wished = config.encryption;
  gossip::keyring ring;
  bool has_file = !wished.disable_keyring_file && !config.data_dir.empty();
  auto file = std::make_shared<const keyring_file>(
      std::make_shared<storage::posix_disk>(), config.data_dir + "/serf",
      file_name);
  if (has_file) {
    auto kept = file->load();
    if (!kept)
      return kept.failure();
    ring = *std::move(kept);
    into.keep_keys = [file](const gossip::keyring& now) {
      return file->save(now);
    };
  }
  if (config.tls.enrollment.is_applied) {
    auto identity = load_host_identity(config.data_dir);
    if (!identity)
      return identity.failure();
    ring = keyring_of(identity->trust);
    into.has_managed_keys = true;
  } else if (ring.empty() && !wished.key.empty()) {
    auto key = http::decode_base64(wished.key);
    if (!key)
      return key.failure();
    if (auto ok = ring.install(*key); !ok)
      return ok;
    if (has_file)
      if (auto ok = file->save(ring); !ok)
        return ok;
  } else if (!wished.key.empty()) {
    auto key = http::decode_base64(wished.key);
    if (key && std::ranges::count(ring.keys(), *key) == 0)
      log::warn("agent: ignoring the encrypt setting, because the saved "
                "keyring has other keys: file={}. To use the setting instead, "
                "stop the agent and delete the file",
                file->path());
  }
  into.seal.ring() = std::move(ring);
  into.seal.must_encrypt = wished.verify_outgoing;
  into.seal.must_verify = wished.verify_incoming;
  return {};
}

result<std::shared_ptr<gossip_prober_parts>>
open_pool(io::loop& on, const agent_config& config, const char* pool,
          gossip::settings chosen, gossip::identity self,
          const pool_place& where) {
  if (auto ok = gossip::check_settings(chosen); !ok)
    return ok.failure();
  if (auto ok = gossip::check_identity(self); !ok)
    return ok.failure();
  auto bound = io::bind_gossip(on, where.bind, where.port);
  if (!bound)
    return bound.failure();
  auto made = std::make_shared<gossip_prober_parts>();
  auto datacenter = chosen.admit.datacenter;
  made->core = std::make_unique<gossip::core>(
      std::move(chosen), std::move(self), prng(random_seed()), on.now());
  made->port = std::move(bound->port);
  made->seal = gossip_seal(std::string(pool) + "/" + datacenter);
  made->time = &on;
  made->pool = pool;
  made->log_name = where.log_name;
  if (auto ok = take_keys(*made, config, where.keyring_name); !ok)
    return fail(ok.failure().code,
                "Failed to configure keyring: " + ok.failure().text);
  return made;
}

const std::string& or_else(const std::string& wished,
                           const std::string& usual) {
  return wished.empty() ? usual : wished;
}

// Higher than in any earlier run of this node, so that members believe it
// (SWIM, section 4.2).
std::uint64_t new_incarnation() {
  return wall_now_ms();
}

// The members known before the restart. None if the node had left on purpose,
// unless `rejoin_after_leave` is set.
std::vector<model::known_member> recall(member_file& file,
                                        const agent_config& config) {
  auto known = file.load();
  if (known.left && !config.join.rejoin_after_leave)
    known.others.clear();
  return std::move(known.others);
}

std::shared_ptr<member_file> make_file(const agent_config& config,
                                       const char* name) {
  return std::make_shared<member_file>(std::make_shared<storage::posix_disk>(),
                                       config.data_dir + "/serf", name);
}

void save_since(const std::string& folder, const gossip::feature& feature,
                std::int64_t since) {
  storage::posix_disk disk;
  if (auto ok = storage::replace_file(disk, folder, feature.file,
                                      gossip::encode_since(since));
      !ok)
    log::warn("agent: failed to save the upgrade time: {}", ok.failure().text);
}

// Since when this server has the feature. Its first run on data without the
// feature begins the time for a rollback.
std::int64_t find_since(const agent_config& config,
                        const gossip::feature& feature, bool has_history) {
  if (config.dev_mode || !config.server)
    return gossip::known_ever;
  storage::posix_disk disk;
  constexpr std::size_t digits_max = 20;
  auto folder = config.data_dir + "/serf";
  auto bytes = disk.read_all(folder + "/" + feature.file, digits_max);
  auto kept = bytes ? gossip::decode_since(*bytes) : std::nullopt;
  auto now = static_cast<std::int64_t>(wall_now_ms() / 1000);
  if (kept)
    return std::min(*kept, now); // the clock may have been wrong
  auto since = has_history ? now : gossip::known_ever;
  save_since(folder, feature, since);
  return since;
}

// A new server may join a cluster of 0.6.0, and be rolled back with it. Without
// its file, that release would also trust agents that send no token.
void save_retired_features(const std::string& folder) {
  for (const auto& feature : gossip::retired_features)
    save_since(folder, feature, gossip::known_ever);
  storage::posix_disk disk;
  if (auto ok = storage::replace_file(disk, folder, "agent_tokens", "required");
      !ok)
    log::warn("agent: failed to prepare a rollback: {}", ok.failure().text);
}

server_roles make_server_roles(const agent_config& config,
                               const std::shared_ptr<shared_state>& node) {
  if (!config.tls.enrollment.is_applied)
    return {};
  auto* confirms = config.server ? is_connected_server : is_listed_server;
  return server_roles([=, own = config.node_name](const auto& member) {
    return member.name == own || confirms(*node, member);
  });
}

} // namespace

gossip::tag_map make_tags(const agent_config& config, const std::string& id) {
  gossip::tag_map tags{{"acls", config.acl.enabled ? "1" : "0"},
                       {"build", std::string(api_version) + ":"},
                       {"dc", config.datacenter},
                       {"id", id},
                       {"praetor", product_version},
                       {"role", config.server ? "consul" : "node"},
                       {"segment", ""},
                       {"vsn", "2"},
                       {"vsn_max", "3"},
                       {"vsn_min", "2"}};
  // Without this tag, a client agent of 0.6.0 sends a server no token, and a
  // server of 0.6.0 may not begin to require them.
  tags["agent_tokens"] = config.server ? "required" : "sent";
  if (config.advertise_reconnect_timeout > span{})
    tags["rc_tm"] = format_duration(config.advertise_reconnect_timeout);
  if (!config.server)
    return tags;
  tags["ft_fs"] = "1"; // answers about the states of federated datacenters
  gossip::add_feature_tags(tags, {});
  for (const auto& feature : gossip::retired_features)
    tags[feature.tag] = gossip::encode_since(gossip::known_ever);
  auto ports = lan_ports(config);
  tags["port"] = std::to_string(ports.server);
  tags["raft_vsn"] = "3";
  if (config.ports.grpc_tls > 0 || config.advertise_ports.grpc_tls > 0)
    tags["grpc_tls_port"] = std::to_string(ports.grpc_tls);
  if (auto address = advertised_peering_address(config);
      address != host_and_port(config.addresses.advertise, ports.grpc_tls))
    tags[storage::peering_address_tag] = address;
  if (ports.serf_wan > 0)
    tags["wan_join_port"] = std::to_string(ports.serf_wan);
  if (config.connect.enable_mesh_gateway_wan_federation)
    tags[gossip::gateway_federation_tag] = "1";
  if (config.bootstrap)
    tags["bootstrap"] = "1";
  if (config.bootstrap_expect > 0)
    tags["expect"] = std::to_string(config.bootstrap_expect);
  if (config.non_voting_server)
    tags["nonvoter"] = "1";
  return tags;
}

gossip::identity make_identity(const agent_config& config,
                               const std::string& id) {
  gossip::identity self;
  self.name = config.node_name;
  self.at = {config.addresses.advertise, static_cast<std::uint16_t>(std::max(
                                             0, lan_ports(config).serf_lan))};
  self.tags = make_tags(config, id);
  self.incarnation = new_incarnation();
  return self;
}

gossip::identity make_wan_identity(const agent_config& config,
                                   const std::string& id) {
  auto self = make_identity(config, id);
  self.tags.erase("wan_join_port");
  self.tags.erase(storage::peering_address_tag);
  self.tags.erase("agent_tokens");
  self.name += "." + config.datacenter;
  auto ports = wan_ports(config);
  self.at = {config.addresses.advertise_wan,
             static_cast<std::uint16_t>(ports.serf_wan)};
  self.tags["port"] = std::to_string(ports.server);
  if (self.tags.contains("grpc_tls_port"))
    self.tags["grpc_tls_port"] = std::to_string(ports.grpc_tls);
  return self;
}

bool has_wan(const agent_config& config) {
  return config.server && config.ports.serf_wan > 0;
}

status gossip_service::open(io::loop& on, const agent_config& config,
                            const std::string& id) {
  auto& own = config.addresses;
  auto chosen = make_settings(gossip::lan_settings(), config.gossip_lan,
                              config.reconnect_timeout);
  chosen.admit.datacenter = config.datacenter;
  chosen.admit.lets_in = make_rule(config.serf_lan_allowed_cidrs);
  auto log_name = config.server ? "agent.server" : "agent.client";
  for (std::size_t i = 0; i < upgrades_.size(); ++i)
    upgrades_[i] = gossip::feature_watch(
        find_since(config, gossip::features[i], has_history));
  if (config.server && !config.dev_mode && !has_history)
    save_retired_features(config.data_dir + "/serf");
  auto self = make_identity(config, id);
  chosen.has_join_addresses = joins_other_hosts(config, self.at.host);
  self.tags[health::reports_tag] = "1";
  if (config.server)
    gossip::add_feature_tags(self.tags, upgrades_);
  else if (config.tls.enrollment.is_applied)
    if (auto identity = load_host_identity(config.data_dir)) {
      self.tags[host_proof_tag] =
          http::membership_proof(identity->host, id, self.at.host);
      saved_servers_ = identity->gossip_addresses;
      if (identity->host.forget_after != span{})
        self.tags["ephemeral"] = "1";
    }
  auto lan = open_pool(on, config, lan_pool, std::move(chosen), std::move(self),
                       {or_else(own.serf_lan_bind, own.bind),
                        config.ports.serf_lan, log_name, "local.keyring"});
  if (!lan)
    return lan.failure();
  made_ = *std::move(lan);
  encrypts = !made_->seal.ring().empty();
  made_->default_port = static_cast<std::uint16_t>(default_lan_port);
  if (!config.dev_mode)
    file_ = make_file(config, "members");
  if (!has_wan(config))
    return {};
  if (!config.dev_mode)
    wan_file_ = make_file(config, "wan_members");
  chosen = make_settings(gossip::wan_settings(), config.gossip_wan,
                         config.reconnect_timeout_wan);
  chosen.admit.servers_only = true;
  chosen.admit.lets_in = make_rule(config.serf_wan_allowed_cidrs);
  auto wide = open_pool(on, config, wan_pool, std::move(chosen),
                        make_wan_identity(config, id),
                        {or_else(own.serf_wan_bind, own.bind),
                         config.ports.serf_wan, log_name, "remote.keyring"});
  if (!wide)
    return wide.failure();
  made_wan_ = *std::move(wide);
  made_wan_->default_port = static_cast<std::uint16_t>(default_wan_port);
  return {};
}

void gossip_service::spawn_router(caf::actor_system& system, io::loop& on,
                                  const agent_config& config,
                                  const server& core, io::carrier* carrier) {
  made_wan_->metrics = {core.readers->metrics.get(), &on};
  bool uses_gateways = config.connect.enable_mesh_gateway_wan_federation;
  if (uses_gateways)
    made_wan_->port = spawn_gossip_tunnel(system, on, *carrier,
                                          {config.datacenter, config.node_name},
                                          std::move(made_wan_->port));
  wan = io::spawn_main(system, &on, gossip_prober, std::move(made_wan_));
  if (uses_gateways)
    spawn_gateway_locator(system, {config.datacenter, config.primary_datacenter,
                                   config.join.primary_gateways,
                                   config.join.primary_gateways_interval, wan,
                                   core.cluster, core.readers, carrier, &on});
  auto parts = std::make_shared<datacenter_router_parts>();
  parts->datacenter = config.datacenter;
  if (config.acl.enabled && config.primary_datacenter != config.datacenter)
    parts->acl_primary = config.primary_datacenter;
  parts->wan = wan;
  parts->lan = lan;
  parts->is_enrolled = config.tls.enrollment.is_applied;
  parts->uses_gateways = uses_gateways;
  auto& join = config.join;
  parts->wanted.at_start =
      join_addresses(join.start_join_wan, default_wan_port);
  parts->wanted.addresses =
      join_addresses(join.retry_join_wan, default_wan_port);
  parts->wanted.retry_max = join.retry_interval_wan;
  parts->wanted.failures_max = join.retry_max_wan;
  parts->wanted.give_up = on_failure;
  // The servers of our own datacenter are joined by way of the LAN.
  if (wan_file_ && !uses_gateways)
    for (auto& one : recall(*wan_file_, config))
      if (!one.name.ends_with("." + config.datacenter))
        parts->remembered.push_back(one);
  parts->readers = core.readers;
  parts->time = &on;
  parts->make_way = [&system, &on, carrier,
                     wait = config.performance.rpc_hold_timeout] {
    auto made = std::make_shared<server_client_parts>();
    made->readers = std::make_shared<shared_state>(); // unused
    made->time = &on;
    made->carrier = carrier;
    made->leader_wait = wait;
    made->seed = random_seed();
    return io::spawn_main(system, &on, server_client, std::move(made));
  };
  datacenters =
      io::spawn_main(system, &on, datacenter_router, std::move(parts));
  spawn_recorder(system, wan, wan_file_,
                 config.node_name + "." + config.datacenter, wan_recorder);
}

void gossip_service::spawn_recorder(caf::actor_system& system,
                                    const gossip_prober_actor& pool,
                                    const std::shared_ptr<member_file>& file,
                                    const std::string& name,
                                    member_recorder_actor& made) {
  if (!file)
    return;
  made = system.spawn(member_recorder, file, name);
  caf::anon_send(pool, at::subscribe::value,
                 caf::actor_cast<gossip_listener_actor>(made));
}

void gossip_service::spawn(caf::actor_system& system, io::loop& on,
                           const agent_config& config, const server& core,
                           bootstrapper_actor joins, const std::string& id,
                           io::carrier* carrier) {
  auto parts = std::make_shared<member_reconciler_parts>();
  parts->node_name = config.node_name;
  parts->id = id;
  parts->datacenter = config.datacenter;
  parts->cluster = core.cluster;
  parts->raft = core.raft;
  parts->joins = std::move(joins);
  parts->certificates = certificates;
  parts->readers = core.readers;
  auto* reconciler_loop = leader_loop ? leader_loop : &on;
  parts->time = reconciler_loop;
  parts->carrier = carrier;
  parts->upgrades = upgrades_;
  if (!config.dev_mode)
    parts->save_since = std::bind_front(save_since, config.data_dir + "/serf");
  parts->is_enrolled = config.tls.enrollment.is_applied;
  core.readers->gossip.set_servers_have_acls(config.server &&
                                             config.acl.enabled);
  // Until the members are known.
  core.readers->gossip.set_is_upgraded(
      std::ranges::any_of(upgrades_, [](const auto& watch) {
        return watch.since() > gossip::known_ever;
      }));
  for (std::size_t i = 0; i < upgrades_.size(); ++i)
    core.readers->gossip.set_allowed(static_cast<gossip::feature_id>(i),
                                     !has_history && upgrades_[i].since() ==
                                                         gossip::known_ever);
  core.readers->gossip.set_datacenters({config.datacenter});
  core.readers->enrollment.servers.store(
      std::make_shared<const std::vector<std::string>>(saved_servers_));
  made_->roles = make_server_roles(config, core.readers);
  made_->published = {core.readers, &core.readers->gossip};
  made_->metrics = metrics_of(*parts);
  parts->prober = lan =
      io::spawn_main(system, &on, gossip_prober, std::move(made_));
  auto& join = config.join;
  parts->wanted.at_start = join_addresses(join.start_join, default_lan_port);
  parts->wanted.addresses = join_addresses(join.retry_join, default_lan_port);
  // Set by `migrate host`, which leaves Consul's configuration files unchanged.
  if (const auto* retries = std::getenv("PRAETOR_RETRY_START_JOIN");
      outlives_servers || (retries && std::string_view(retries) == "1"))
    for (const auto& address : std::exchange(parts->wanted.at_start, {}))
      parts->wanted.addresses.push_back(address);
  parts->wanted.retry_max = join.retry_interval;
  parts->wanted.failures_max = join.retry_max;
  parts->wanted.give_up = on_failure;
  if (file_)
    parts->remembered = recall(*file_, config);
  watch_for_recovery(*parts, core, config.data_dir, make_own_disk());
  spawn_recorder(system, lan, file_, config.node_name, recorder);
  keeper = io::spawn_main(system, reconciler_loop, member_reconciler,
                          std::move(parts));
  if (core.raft)
    caf::anon_send(core.raft, at::subscribe::value,
                   caf::actor_cast<leadership_listener_actor>(keeper));
  if (made_wan_)
    spawn_router(system, on, config, core, carrier);
}

void gossip_service::leave(caf::actor_system& system) {
  caf::scoped_actor self(system);
  for (auto& one : {recorder, wan_recorder})
    if (one)
      self->request(one, leave_time_max, at::leave::value)
          .receive([](bool) {}, [](caf::error&) {});
  for (auto& pool : {wan, lan})
    if (pool)
      caf::anon_send(pool, at::leave::value);
  // Both pools leave at the same time; this waits for the slower one.
  for (auto& pool : {wan, lan})
    if (pool)
      self->request(pool, leave_time_max, at::leave::value)
          .receive([](bool) {}, [](caf::error&) {});
}

} // namespace praetor::actors
