#pragma once

// Spawns and connects the actors that serve a node's clients: the link to the
// servers, ACLs, the agent, views, HTTP and DNS. The real node and the
// simulator both use it, and add their own sockets, probes and gossip.

#include "actors/agent/agent.hpp"
#include "actors/dns/dns_service.hpp"
#include "actors/lookups/servers/server_client.hpp"
#include "actors/node/access.hpp"
#include "actors/serving/clients/usage.hpp"
#include "actors/serving/http/http_session.hpp"
#include "actors/serving/rate_limiter.hpp"

namespace praetor::storage {
class undo_files;
}

namespace praetor::actors {

/// What differs between a real node and a simulated one.
struct node_environment {
  caf::actor_system* system = nullptr;
  io::loop_ref core_loop;
  std::vector<io::loop_ref> client_loops;
  io::carrier* carrier = nullptr;
  /// Each call gives another thread access to the data directory.
  std::function<std::unique_ptr<storage::disk>()> open_disk;
  std::function<host_time()> read_host_time;
  std::function<wall_ns()> wall = wall_now;
  std::uint64_t memory_bytes = 0;
  unsigned job_cores = 1;
  std::function<void()> release_memory = [] {};
  std::shared_ptr<metrics_registry> measured =
      std::make_shared<metrics_registry>();
  /// The same registry if Prometheus or a sink is configured, otherwise null.
  std::shared_ptr<metrics_registry> collected;
  std::shared_ptr<node_usage> usage; // null: clients are not counted

  /// Starts gossip, and completes the context with the pools, the store of
  /// registrations and the probes. `core` and `access` exist by then.
  std::function<void(agent_context&)> equip_agent;
};

class node_services {
public:
  /// What the sessions of one loop share.
  struct loop_services {
    std::unique_ptr<response_cache> cache;
    std::optional<audit_trail> audit;
    http_services services;
  };

  node_services() = default;
  node_services(const node_services&) = delete;
  node_services& operator=(const node_services&) = delete;

  /// `config` must not have the definitions of services and checks.
  void identify(const agent_config& config, const std::string& node_id);
  /// On a server, set `core` first.
  void spawn(const node_environment& environment);
  /// Applies the reloadable settings, at the start and after each reload.
  void configure(const agent_config& config,
                 std::vector<model::service_definition> services,
                 std::vector<model::check_definition> checks,
                 model::kept_local saved = {});

  std::shared_ptr<const agent_info> facts;
  std::shared_ptr<shared_cell<agent_config>> live_config;
  server core; // a client agent has only `cluster` and `readers`
  node_access access;
  unsent_answers unsent;
  std::vector<std::unique_ptr<loop_services>> per_loop;
  std::vector<rpc_server_actor> rpc_servers; // of a server, one for each loop
  std::shared_ptr<answer_file> last_answers; // of a client agent with a disk
  /// Keeps the store current on a client agent, and sends notices on a server.
  caf::actor upkeep;
  /// The agent has answers to give even if it cannot join.
  bool outlives_servers = false;
  agent_actor own;
  dns_service dns;
  std::shared_ptr<backup_reports> backups = no_backups();

private:
  const agent_config& config() const { return facts->config; }
  void spawn_agent(const node_environment& environment);
  snapshot_archiver_actor spawn_archiver(const node_environment& environment,
                                         const http::node_context& context);
  serving_parts common_parts(const node_environment& environment);
  void spawn_loop_services(const node_environment& environment);
  void spawn_dns(const node_environment& environment);

  // rpc.cpp
  void spawn_client(const node_environment& environment);
  void spawn_agent_cache(const node_environment& environment);
  void spawn_rpc_servers(const node_environment& environment);

  datacenters_actor datacenters_;
  std::shared_ptr<storage::undo_files> undo_files_; // of a server
  std::shared_ptr<answer_store> store_;             // of a client agent
  server_rate_limiter rate_limiter_;
  std::shared_ptr<request_limit> limit_ = std::make_shared<request_limit>();
};

} // namespace praetor::actors
