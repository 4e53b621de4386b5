#pragma once

// The configuration and dependencies that the agent shares with its components.

#include "actors/acl/ask_rights.hpp"
#include "actors/agent/health_checker.hpp"
#include "actors/backup/backup_report.hpp"
#include "actors/base/clock.hpp"
#include "actors/base/shared_cell.hpp"
#include "actors/base/wall_clock.hpp"
#include "actors/config/config.hpp"
#include "actors/messages/gossip_interfaces.hpp"
#include "actors/messages/interfaces.hpp"
#include "actors/messages/proxy_board.hpp"
#include "actors/messages/remote_interfaces.hpp"
#include "actors/metrics/metrics.hpp"
#include "actors/runtime/loop.hpp"
#include "actors/transport/carrier.hpp"

namespace praetor::actors {

class node_usage;

/// The agent's identity and configuration at startup.
struct agent_info {
  agent_config config; // with the node name, ID and ports resolved
  std::string version;
  /// A reload can change the node's metadata; `local_summary::node` is current.
  model::node node;
};

/// Immutable once the agent is spawned.
struct agent_context {
  std::shared_ptr<const agent_info> info;
  cluster_client_actor cluster;
  gossip_prober_actor lan;
  gossip_prober_actor wan;       // null unless this server has a WAN pool
  datacenters_actor datacenters; // null if other datacenters are unreachable
  local_store_actor store;       // null if registrations are not persisted
  coordinate_batcher_actor coordinates; // null on client agents
  std::shared_ptr<shared_state> published;
  clock* time = nullptr;
  /// Runs the agent, its components and its checkers. Null in tests.
  io::loop* loop = nullptr;
  std::vector<const io::loop*> all_loops; // the core loop first
  probe_starter start_probe;
  std::shared_ptr<praetor::io::listener_source> listeners; // may be null
  std::shared_ptr<metrics_registry> metrics =
      std::make_shared<metrics_registry>();
  std::uint64_t seed = 1;
  /// Unix time in milliseconds, for deadlines that outlive the process.
  std::function<std::uint64_t()> wall_ms = wall_now_ms;
  /// Timestamps the agent's writes for the journal. If it is empty, writes
  /// carry neither time nor author.
  std::function<wall_ns()> journal_time;
  /// Implements PUT /v1/agent/reload. Returns the keys of the changed settings
  /// that need a restart.
  std::function<result<std::vector<std::string>>()> on_reload;
  /// Starts a graceful leave of the cluster.
  std::function<void()> on_leave;
  access_control* access = nullptr; // belongs to `loop`; null without ACLs
  std::shared_ptr<token_store> tokens;
  std::shared_ptr<const backup_reports> backups = no_backups();
  /// When the configured TLS certificate expires, as Unix time in seconds; 0 if
  /// there is no certificate.
  std::function<std::int64_t()> certificate_expiry = [] { return 0; };
  /// When the CA of the TLS files expires, in the same form.
  std::function<std::int64_t()> ca_expiry = [] { return 0; };
  /// Updates the jobs about the TLS files for a Unix time in seconds.
  std::function<void(std::int64_t)> report_tls_files = [](std::int64_t) {};
  io::carrier* carrier = nullptr; // null if there are no other nodes
  /// Returns the `blocking_queries` actor of every loop.
  std::function<std::vector<blocking_queries_actor>()> query_actors;
  /// Spawns an HTTP session on `loop`, for `own_api`. Empty in tests.
  std::function<http_session_actor()> open_api_session;
  /// Returns the actor behind the DNS port. Empty in tests.
  std::function<dns_responder_actor()> dns_responder;
  std::function<rpc_server_actor()> rpc_server;
  /// The time since a client agent last knew that no server had a leader.
  /// `at::lead` reports only outages that outlast an election.
  std::function<span()> since_outage = [] { return span::max(); };
  /// Called when a request has replaced one of `tokens`.
  std::function<void(const own_tokens&)> on_new_tokens = [](auto&) {};
  std::shared_ptr<proxy_board> proxies = std::make_shared<proxy_board>();
  std::shared_ptr<node_usage> usage; // null in tests
  /// Null if the configuration is never reloaded.
  std::shared_ptr<const shared_cell<agent_config>> live_config;

  const agent_config& config() const { return info->config; }
  /// Unlike `config`, this reflects reloads.
  std::shared_ptr<const agent_config> current_config() const {
    if (live_config)
      return live_config->load();
    return {info, &info->config};
  }
  const std::string& node_name() const { return info->node.name; }
  std::int64_t unix_seconds() const {
    return static_cast<std::int64_t>(wall_ms() / 1000);
  }
  /// The ACL token for the agent's own requests.
  std::string agent_token() const {
    return tokens ? agent_secret(*tokens->now()) : std::string();
  }
};

using agent_context_ptr = std::shared_ptr<const agent_context>;

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::agent_context_ptr)
