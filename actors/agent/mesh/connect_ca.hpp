#pragma once

// Serves the service mesh's security endpoints on a server: leaf and
// intermediate certificates, the CA configuration, and intention checks.

#include "actors/agent/authorized.hpp"
#include "actors/agent/context.hpp"
#include "actors/agent/mesh/ca_manager.hpp"
#include "actors/agent/mesh/leaf_cache.hpp"

#include <set>

namespace praetor::actors {

/// Limits the blocking queries on leaf certificates. Further queries are
/// answered without blocking.
inline constexpr std::size_t leaf_queries_max = 16'384;
/// Limits the CSRs that wait for Vault.
inline constexpr std::size_t pending_csrs_max = 256;
/// Limits the services that are remembered for the `X-Cache` header.
inline constexpr std::size_t authorized_targets_max = 16'384;

using connect_ca_actor = caf::typed_actor<
    serves<http::agent::leaf_certificate>, serves<http::agent::authorize>,
    serves<http::agent::set_authority>, serves<http::agent::sign_intermediate>,
    serves<http::agent::sign_csr>,
    /// Whether the cluster has a known leader, which bootstrapping requires.
    caf::reacts_to<at::lead, bool>,
    /// Timer: maintain the CA.
    caf::reacts_to<at::renew>,
    /// Timer: check whether blocked queries have a new certificate.
    caf::reacts_to<at::tick>,
    /// Timer: the blocking query with this ID has timed out.
    caf::reacts_to<at::expire, std::uint64_t>>;

struct connect_ca_state {
  connect_ca_state() = default;
  static inline const char* name = "connect_ca";

  struct blocked_query {
    authorized<http::agent::leaf_certificate> call;
    reply_callback respond;
    timer_id timeout;
    quota_lease lease;
  };

  agent_context_ptr context;
  ca_manager manager;
  bool has_leader = false;
  ca_runner signer;
  std::string last_signing_error; // logged only when it changes
  leaf_cache leaves;
  std::map<std::uint64_t, blocked_query> queries; // by ID
  fair_quota query_quota{leaf_queries_max};
  fair_quota csr_quota{pending_csrs_max};
  std::uint64_t next_query_id = 1;
  bool is_poll_scheduled = false;
  /// Hashes of the target services of earlier intention checks, so that a
  /// repeated check reports `X-Cache: HIT` as in Consul.
  std::set<std::string> authorized_targets;
};

using connect_ca_ptr = io::pinned_ptr<connect_ca_actor, connect_ca_state>;

connect_ca_actor::behavior_type connect_ca(connect_ca_ptr self,
                                           agent_context_ptr context);

} // namespace praetor::actors
