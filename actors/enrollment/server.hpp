#pragma once

// Enrolls hosts (server_join.cpp), and keeps their keys and certificates
// current (server.cpp). Every server runs one. Only joining needs a leader.

#include "actors/acl/access.hpp"
#include "actors/enrollment/admission.hpp"
#include "actors/messages/auto_config_interfaces.hpp"
#include "actors/messages/gossip_interfaces.hpp"
#include "actors/messages/shared_state.hpp"
#include "actors/runtime/loop.hpp"
#include "actors/serving/http/audit_trail.hpp"
#include "protocol/base/token_bucket.hpp"
#include "protocol/model/enrollment/clock_witnesses.hpp"

#include <set>

namespace praetor::actors {

/// Requests with unusable tokens have their own limit, so that they cannot
/// displace the others.
inline constexpr int joins_per_second = 20;
inline constexpr int failed_joins_per_second = 10;
inline constexpr int renewals_per_second = 100;
inline constexpr int host_requests_per_second = 20; // of one host
inline constexpr int host_renewals_per_second = 3;

struct enrollment_server_parts {
  std::shared_ptr<const agent_config> config;
  std::shared_ptr<const shared_state> shared;
  std::shared_ptr<const http::node_context> node;
  std::shared_ptr<metrics_registry> metrics;
  cluster_client_actor cluster;
  gossip_prober_actor lan;
  access_control* access = nullptr;
  const audit_trail* audit = nullptr; // null without an audit log
  clock* time = nullptr;
  /// Makes a server that is not enrolled itself accept the cluster's hosts.
  std::function<status(const model::cluster_trust&)> use_trust;
};

/// A request whose response is pending.
struct host_call {
  model::host_request request;
  std::string peer;
  caf::typed_response_promise<remote_reply> promise;
  instant deadline;
};

struct enrollment_server_state : enrollment_server_parts {
  enrollment_server_state() = default;
  static inline const char* const name = "enrollment_server";

  struct host_usage {
    int requests = 0;
    int renewals = 0;
  };

  std::shared_ptr<const storage::enrollment_table> table; // as of the last tick
  std::map<std::string, name_holder> members;             // by folded name
  std::map<std::string, server_record> servers;           // those alive
  // These three are by host ID.
  std::map<std::string, host_call> waiting;
  std::map<std::string, host_usage> usage; // since `usage_since`
  std::set<std::string> updating;
  std::string last_rejected; // a node name
  model::clock_witnesses clocks;
  instant usage_since;
  bool has_news = false; // for the hosts in `waiting`
  std::optional<instant> leader_seen_at;
  token_bucket joins{joins_per_second, joins_per_second};
  token_bucket failed_joins{failed_joins_per_second, failed_joins_per_second};
  token_bucket renewals{renewals_per_second, renewals_per_second};
};

using enrollment_server_actor =
    enrollment_actor::extend<caf::reacts_to<at::tick>,
                             caf::reacts_to<at::report, pool_event>>;
using enrollment_server_ptr =
    io::pinned_ptr<enrollment_server_actor, enrollment_server_state>;

/// The result accepts nothing but `at::call`, so it is safe to offer to peers.
enrollment_actor spawn_enrollment_server(caf::actor_system& system,
                                         io::loop* loop,
                                         enrollment_server_parts parts);

/// Responds with the host's identity, and a certificate if it asks for one.
void send_identity(enrollment_server_state& state, host_call call);
void reject_host(host_call call, const error& cause);
void enroll_host(enrollment_server_ptr self, const host_call& call);

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(
    std::shared_ptr<praetor::actors::enrollment_server_parts>)
