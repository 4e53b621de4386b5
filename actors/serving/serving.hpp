#pragma once

// What those who carry out requests on one loop share, and what an answer says
// of where it comes from.

#include "actors/acl/access.hpp"
#include "actors/backup/backup_report.hpp"
#include "actors/base/clock.hpp"
#include "actors/messages/acl_interfaces.hpp"
#include "actors/messages/migration_interfaces.hpp"
#include "actors/messages/peering_interfaces.hpp"
#include "actors/messages/remote_interfaces.hpp"
#include "actors/metrics/recorder.hpp"
#include "actors/metrics/traces.hpp"
#include "actors/serving/cache/response_cache.hpp"
#include "actors/serving/prepared_queries.hpp"
#include "http/agent_action.hpp"
#include "http/node_context.hpp"

#include <optional>

namespace praetor::actors {

struct admission_gates;
struct adoption_parts;
struct backup_access;
class agent_cache;
class answer_store;
class server_rate_limiter;
struct client_throttle;
class loop_usage;
class node_usage;
namespace io {
class carrier;
}

/// What those who serve share on one loop. Outlives them.
struct serving_parts {
  response_cache* readers = nullptr;
  clock* time = nullptr;
  std::shared_ptr<const http::node_context> node_context;
  blocking_queries_actor watches;
  cluster_client_actor cluster;
  raft_peer_actor raft; // takes writes while it leads; none: `cluster` does
  snapshot_archiver_actor snapshot_archiver;
  datacenters_actor datacenters; // none: there is only ours
  agent_actor agent;
  peering_actor peering;                // null on client agents
  coordinate_batcher_actor coordinates; // none: not a server
  std::shared_ptr<metrics_registry> measured =
      std::make_shared<metrics_registry>();
  std::shared_ptr<trace_log> traces; // null: none are made
  std::shared_ptr<asked_before> cached;
  acl_copier_actor acl_copier;      // none: no copy of access control is kept
  access_control* access = nullptr; // null: everybody may do everything
  std::shared_ptr<token_store> tokens;
  /// For answers in random order. All of them are on one thread.
  mutable prng chance{1};
  /// Tells when a write was asked for, for the journal; none: there is none.
  std::function<wall_ns()> wall;
  /// What is known of the backups that the leader makes.
  std::shared_ptr<const backup_reports> backups = no_backups();
  std::shared_ptr<backup_access> stored_backups; // null on client agents
  server_rate_limiter* rate_limiter = nullptr;   // null on client agents
  std::shared_ptr<admission_gates> admission;    // null: no load is shed
  std::shared_ptr<const agent_cache> views;    // null: everything is forwarded
  std::shared_ptr<answer_store> store;         // null on servers
  consul_forwarder_actor consul_forwarder;     // null on client agents
  migration_operator_actor migration_operator; // null on client agents
  std::shared_ptr<const adoption_parts> adoption; // null on client agents

  /// These three are null on simulated nodes, which do not count their clients.
  loop_usage* usage = nullptr; // of this loop; part of `all_usage`
  std::shared_ptr<node_usage> all_usage;
  io::carrier* carrier = nullptr;
  std::shared_ptr<client_throttle> throttle; // null on client agents

  /// Metrics that every request would update take a lock, so they are recorded
  /// only if Prometheus or a sink is configured.
  bool measures_requests() const {
    return measured->is_sent() || node_context->prometheus;
  }
  metrics_recorder metrics() const {
    return {measures_requests() ? measured.get() : nullptr, time};
  }
  void count_request(request_counter counter) const {
    if (measures_requests())
      measured->count(counter);
  }
  void count_request(std::string_view metric) const { metrics().count(metric); }
};

/// What an answer says of where it comes from.
http::read_source source_of(const serving_parts& with,
                            const http::read_options& options,
                            const http::rendered& what);
http::read_source source_of(const serving_parts& with,
                            const http::read_action& asked,
                            const http::rendered& what);

/// Whether what is published here may answer at once, without asking whoever
/// leads.
bool is_fresh(const serving_parts& with, const http::read_options& options);

/// How long this server's state may have missed changes: 0 while it has a
/// leader.
span replica_age(const serving_parts& with);

/// A server's cache is its replica of the state. Returns true if that may serve
/// a `?cached` read without the leader, which confirms the first read of a
/// `key`.
bool is_replica_hit(const serving_parts& with,
                    const http::read_options& options, const std::string& key,
                    client_id client);

/// Whether there is nothing to wait for: an answer that does not exist has no
/// source either.
bool is_nowhere(const storage::state& newest, const http::read_action& asked);

/// The rights of whoever has the token; null: access control is off.
result<model::rights> rights_of(const serving_parts& with,
                                const std::string& token);

/// What an answer says of its source that refuses a read; nothing of keys.
std::optional<http::read_source> refusal_source(const serving_parts& with,
                                                const http::read_action& asked,
                                                const http::rendered& what);

/// The answer of a prepared query at the state that is published here, and
/// whether it tells its source.
struct query_answer {
  http::rendered_ptr what;
  std::optional<http::read_source> source;
};
query_answer explain_query(const serving_parts& with,
                           const http::query_action& asked);
/// `token` is that of whoever asks.
query_asker asker_of(const serving_parts& with, const storage::state& now,
                     const std::string& token);
/// Adds the source to the rendered result of a prepared query.
query_answer with_source(const serving_parts& with,
                         const http::query_action& asked,
                         http::rendered_ptr response);

/// What a token that nobody knows is told by an agent.
http::rendered_ptr refuse_agent(const http::agent_action& asked,
                                const error& why);

/// The answer to `/v1/status/...`.
http::rendered_ptr render_status(const shared_state& source,
                                 const http::agent::status& what, bool pretty);

} // namespace praetor::actors
