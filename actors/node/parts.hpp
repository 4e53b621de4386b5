#pragma once

// Everything that a node owns. Members end in the reverse order, so those that
// use others stand below them.

#include "actors/agent/agent.hpp"
#include "actors/agent/probes.hpp"
#include "actors/agent/watch_service.hpp"
#include "actors/certificates/signer.hpp"
#include "actors/config/loop_plan.hpp"
#include "actors/config/node_settings.hpp"
#include "actors/dns/dns_service.hpp"
#include "actors/gossip/service.hpp"
#include "actors/node/access.hpp"
#include "actors/node/certificate_guard.hpp"
#include "actors/node/certificates.hpp"
#include "actors/node/identity.hpp"
#include "actors/node/node.hpp"
#include "actors/node/system_config.hpp"
#include "actors/proxies/service.hpp"
#include "actors/raft/bootstrapper.hpp"
#include "actors/server/server.hpp"
#include "actors/serving/clients/usage.hpp"
#include "actors/serving/http/http_service.hpp"
#include "actors/serving/rate_limiter.hpp"
#include "actors/serving/rpc/rpc_server.hpp"
#include "actors/serving/rpc/server_client.hpp"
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

  std::shared_ptr<identity_keeper_parts> enrolled; // null without an identity

  status open_ports();
  status open_identity();

  // -- while it runs ----------------------------------------------------------
  std::shared_ptr<node_usage> usage =
      std::make_shared<node_usage>(config.server);
  system_config caf_config{config};
  caf::actor_system system{caf_config};
  loop_plan plan = plan_loops(config.performance, process_cpu_budget());
  /// Of Raft, gossip and the connections between nodes, which never queue
  /// behind clients.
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

  node_access access;

  // What the sessions of one loop share.
  struct loop_services {
    std::unique_ptr<response_cache> cache;
    std::string date;
    std::optional<audit_trail> audit;
    http_services services;
  };
  unsent_answers unsent;
  std::vector<std::unique_ptr<loop_services>> per_loop;
  std::vector<blocking_queries_actor> watches_of_loops() const {
    std::vector<blocking_queries_actor> all;
    for (auto& one : per_loop)
      all.push_back(one->services.watches);
    return all;
  }
  std::shared_ptr<const agent_info> facts;
  std::shared_ptr<shared_cell<agent_config>> live_config;
  std::shared_ptr<metrics_registry> measured;
  /// The same registry if Prometheus or a sink is configured, otherwise null.
  std::shared_ptr<metrics_registry> collected;
  std::shared_ptr<trace_log> traces;  // null: none are made
  caf::strong_actor_ptr trace_sender; // lives as long as somebody knows it

  server core;                 // of a client the gateway and the readers alone
  rpc_server_actor rpc_server; // of a server
  std::shared_ptr<answer_file>
      last_answers;         // of a client with a data directory
  bootstrapper_actor joins; // of a server
  gossip_service gossip;
  acl_copier_actor copier; // none: no copy of access control is kept
  agent_actor own;
  dns_service dns;
  watch_service watches;
  server_rate_limiter rate_limiter;
  /// How often a client may ask servers.
  std::shared_ptr<request_limit> limit = std::make_shared<request_limit>();
  std::shared_ptr<backup_reports> backups = no_backups();
  void limit_requests(const agent_config& fresh);
  void hand_over();
  void drain();
  void await_removal();
  void spawn_trace_sender();
  void spawn_state();
  void spawn_client();
  void spawn_agent_cache();
  void count_clients();
  void spawn_rpc_server();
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
  void spawn_agent(std::function<void()> on_leave, reload_handler on_reload);
  void spawn_lanes();
  /// Null on a client agent.
  snapshot_archiver_actor spawn_archiver(const http::node_context& context);
  void spawn_dns();
  void serve();
};

} // namespace praetor::actors
