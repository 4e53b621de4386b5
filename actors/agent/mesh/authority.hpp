#pragma once

// Reads and changes the service mesh's replicated state, above all its
// certificate authority (CA).

#include "actors/agent/context.hpp"
#include "actors/writes/submit.hpp"
#include "protocol/model/mesh/mesh_change.hpp"

namespace praetor::actors {

/// How often a server polls its state for mesh changes that affect its agent.
inline constexpr span mesh_poll_interval = std::chrono::seconds(1);
/// The shorter interval that applies until the CA is initialized.
inline constexpr span mesh_startup_poll_interval =
    std::chrono::milliseconds(100);

/// Null until the CA is initialized.
model::mesh_authority_ptr current_ca(const agent_context& context);

span next_mesh_poll_delay(const agent_context& context);

/// Only the primary datacenter has the private key of the root certificate.
bool is_primary_datacenter(const agent_context& context);

/// Proposes a change to Raft and passes the outcome to `done`.
void propose_mesh_change(caf::scheduled_actor* self,
                         const agent_context& context,
                         const model::mesh_change& change,
                         const outcome_handler& done,
                         command_origin origin = command_origin::server);

/// On the leader, enables virtual IPs once all servers support them.
void enable_virtual_ips(caf::scheduled_actor* self,
                        const agent_context& context);

/// On a server, proposes the configuration entries of
/// `config_entries.bootstrap`, unless they exist already.
void bootstrap_mesh(caf::scheduled_actor* self, const agent_context& context);

/// Whether the CA may stem from another cluster that still uses it. A snapshot
/// does not say which cluster saved it, so every restore counts.
bool is_ca_imported(const agent_context& context);

/// Whether KIND/NAME is in `config_entries.bootstrap` but does not exist.
bool lacks_bootstrap_entry(const agent_context& context,
                           const std::string& key);

} // namespace praetor::actors
