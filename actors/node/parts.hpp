#pragma once

// Everything that a node owns. Members end in the reverse order, so those that
// use others stand below them.

#include "actors/agent/probes.hpp"
#include "actors/agent/watch_service.hpp"
#include "actors/certificates/signer.hpp"
#include "actors/config/loop_plan.hpp"
#include "actors/config/node_settings.hpp"
#include "actors/gossip/service.hpp"
#include "actors/node/certificate_guard.hpp"
#include "actors/node/certificates.hpp"
#include "actors/node/identity.hpp"
#include "actors/node/node.hpp"
#include "actors/node/services.hpp"
#include "actors/node/system_config.hpp"
#include "actors/proxies/service.hpp"
#include "actors/raft/bootstrapper.hpp"
#include "actors/server/server.hpp"
#include "actors/serving/http/http_service.hpp"
#include "actors/serving/rpc/rpc_server.hpp"
#include "storage/disk/posix_disk.hpp"

#include <caf/actor_system.hpp>

namespace praetor::actors {

struct identity_keeper_parts;

class node::parts {
public:
  explicit parts(agent_config given) : config(std::move(given)) {}
  // -- before it runs ---------------------------------------------------------
  agent_config config;
  std::shared_ptr<log_hub> log;
  std::string id;
  std::optional<storage::directory_lock> lock;
  recovered_server recovered;
  bool has_history = false;
  std::shared_ptr<local_persistence> kept_files;
  std::shared_ptr<audit_files> audited; // null: there is no audit log
  model::kept_local kept;               // taken by the agent when it starts
  http_service http;
  proxy_service proxies;
  std::vector<std::unique_ptr<io::listener>> dns_listeners;
  std::vector<int> udp_sockets;
  /// By setting, the addresses that have appeared since the start.
  std::map<std::string, std::set<std::string>> later_addresses;

  std::shared_ptr<identity_keeper_parts> enrolled; // null without an identity

  status open_ports();
  status open_dns(const std::string& address);
  status open_identity();

  // -- while it runs ----------------------------------------------------------
  std::shared_ptr<node_usage> usage =
      std::make_shared<node_usage>(config.server);
  system_config caf_config{config};
  caf::actor_system system{caf_config};
  loop_plan plan = plan_loops(config.performance, process_cpu_budget());
  /// Of Raft, gossip and a server's connections to other nodes, which never
  /// queue behind clients.
  std::unique_ptr<io::loop> core_loop;
  std::vector<std::unique_ptr<io::loop>> loops; // of the clients
  /// Servers only. The first applies the log, and may be busy for seconds. The
  /// second runs the leader's jobs that grow with the sessions or the members.
  std::unique_ptr<io::loop> apply_loop;
  std::unique_ptr<io::loop> leader_loop;
  std::shared_ptr<io::disposer> disposer; // on `apply_loop`
  node_certificates certificates;
  certificate_guard tls_guard;
  std::unique_ptr<io::carrier> carrier;
  std::unique_ptr<loop_probes> probes; // of the clients' first loop
  std::unique_ptr<praetor::io::http_prober> collector; // of traces, if any

  node_services serving;
  server& core = serving.core;
  std::shared_ptr<metrics_registry> measured;
  /// The same registry if Prometheus or a sink is configured, otherwise null.
  std::shared_ptr<metrics_registry> collected;
  std::shared_ptr<trace_log> traces;  // null: none are made
  caf::strong_actor_ptr trace_sender; // lives as long as somebody knows it

  bootstrapper_actor joins; // of a server
  gossip_service gossip;
  acl_copier_actor copier; // none: no copy of access control is kept
  watch_service watches;
  void hand_over();
  void drain();
  void await_removal();
  void spawn_trace_sender();
  void spawn_state();
  void spawn_migration();
  void spawn_acl_copier();
  void spawn_peering_manager();
  void spawn_rotation();
  void spawn_signer();
  void spawn_auto_config_server(const certificate_signer_parts& signing);
  void spawn_certificate_keeper();
  caf::actor serve_enrollment();
  void spawn_enrollment();
  void spawn_bootstrapper();
  void spawn_services(std::function<void()> on_leave, reload_handler on_reload);
  void equip_agent(agent_context& context);
  void equip_loops();
  void serve_udp_sockets();
  status listen_for_dns(const std::string& address);
  void serve();
};

} // namespace praetor::actors
