#pragma once

// Runs on the servers of a secondary datacenter and is active on the leader. It
// replicates configuration entries, intentions and the root certificate from
// the primary datacenter with blocking queries. The root's private key is not
// replicated, so the replicator also generates a key and has the primary sign
// an intermediate certificate, with which this datacenter issues certificates.

#include "actors/agent/context.hpp"
#include "actors/agent/mesh/replication_plan.hpp"
#include "actors/certificates/ca_runner.hpp"

namespace praetor::actors {

using mesh_replicator_actor = caf::typed_actor<
    /// Timer: query the primary datacenter for this data again.
    caf::reacts_to<at::sync, replicated_data>,
    /// Timer: check whether a new intermediate certificate is needed.
    caf::reacts_to<at::renew>,
    /// Timer: check whether the replication token has changed.
    caf::reacts_to<at::tick>>;

struct mesh_replicator_state {
  mesh_replicator_state() = default;
  static inline const char* name = "mesh_replicator";

  agent_context_ptr context;
  ca_runner provider;
  prng rng{1};
  struct feed {
    query_watch watch;
    std::uint64_t ticket = 0; // of the pending blocking query, or 0
    bool lacked_permissions = false;
  };
  std::map<replicated_data, feed> feeds; // only on the leader
  std::string token; // the replication token at the last check
  instant next_signing_attempt{};
  std::int64_t intermediate_signed_at = 0; // Unix time in seconds
  std::string last_signing_error;          // logged only when it changes
};

using mesh_replicator_ptr =
    io::pinned_ptr<mesh_replicator_actor, mesh_replicator_state>;

mesh_replicator_actor::behavior_type mesh_replicator(mesh_replicator_ptr self,
                                                     agent_context_ptr context,
                                                     std::uint64_t seed);

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::replicated_data)
