#pragma once

// The only entrance to the Raft log: turns a command into a proposal. The table
// in admit.cpp says which checks apply to each origin.

#include "actors/messages/proposal.hpp"
#include "actors/messages/shared_state.hpp"
#include "protocol/model/stamp.hpp"

namespace praetor::actors {

enum class command_origin : std::uint8_t {
  api,          // a request of a client, or of a client agent, to a server
  agent,        // this agent's anti-entropy and `praetor exec` jobs
  bootstrap,    // `config_entries.bootstrap`
  restore_plan, // a record of a partial restore, during the rehearsal
  restore,      // rehearsed records, whole snapshots, earlier versions of keys
  replication,  // copies from another datacenter or a peer
  migration,    // the migration record, and copies from Consul
  server,       // a server's own decisions, such as expiry and CA rotation
};

struct write_context {
  command_origin origin;
  const storage::state& state; // that the command is to change
  model::feature_set features;
  model::stamp stamp = {};
};

/// Validates the command, completes it in place, and encodes it. The caller has
/// authorized it. Any thread may call this.
result<proposal> admit(model::command& command, const write_context& context);

/// Admits a command against the node's newest state.
result<proposal> admit(model::command command, command_origin origin,
                       const shared_state& node, model::stamp stamp = {});

} // namespace praetor::actors
