#pragma once

// The agent's part in the mesh: the certificates of its services, what it
// adds to their proxies, and on servers how the mesh begins.

#include "actors/agent/agent.hpp"
#include "http/pki/mesh_certificates.hpp"
#include "http/records/decode_mesh.hpp"
#include "protocol/model/mesh/discovery_chain.hpp"
#include "protocol/model/mesh/mesh_change.hpp"

#include <array>
#include <set>

namespace praetor::actors {

/// Certificates that one agent keeps; then those that are asked for next make
/// others go. An agent has at most as many services as one machine.
inline constexpr std::size_t leaves_max = 16'384;
/// Clients that wait for another certificate, each with an open connection.
inline constexpr std::size_t leaf_waiters_max = 16'384;
/// How often a server looks whether the mesh was told something new, while
/// that concerns its agent.
inline constexpr span mesh_look_interval = std::chrono::seconds(1);
/// The same while the mesh has no authority yet.
inline constexpr span authority_look_interval = std::chrono::milliseconds(100);

/// Entries as a server told them to an agent without a state.
class told_entries final : public model::entry_source {
public:
  explicit told_entries(model::config_entry_list all) : all_(std::move(all)) {}
  model::config_entry_ptr find(model::entry_kind kind,
                               std::string_view name) const override;
  model::config_entry_list list(model::entry_kind kind) const override;

private:
  model::config_entry_list all_;
};

/// A check that reaches its service by a listener of the sidecar.
struct exposed_check {
  std::string proxy;   // its id
  std::string address; // of the listener
  model::exposed_path path;
  friend bool operator==(const exposed_check&, const exposed_check&) = default;
};

struct agent_mesh {
  struct leaf {
    http::issued_leaf what;
    modify_index index = 0;
    std::string root; // the id of the one that vouches for it
    std::uint64_t renew_ms = 0;
    std::vector<std::string>
        hosts; // that it names: those of an ingress gateway
  };
  struct leaf_waiter {
    agent_reply promise;
    http::agent::leaf_certificate asked;
    bool pretty = false;
    timer_id timer;
  };

  // What is copied out of the primary datacenter: entries, intentions, roots.
  static constexpr std::size_t copies = 3;
  struct copy {
    std::uint64_t ticket = 0; // of the pause before the next question
    modify_index index = 0;   // of the latest answer
  };

  std::map<std::string, leaf> leaves; // by service
  std::map<std::uint64_t, leaf_waiter> leaf_waiters;
  std::set<std::string> authorized; // hashes of the targets of earlier requests
  std::uint64_t look_ticket = 0;    // of the timer that is set; 0: none
  modify_index seen_entries = 0;    // on a server: when defaults were added
  /// Of a client: the question under way, and the latest answer.
  std::uint64_t question = 0;
  modify_index told_index = 0;
  std::shared_ptr<const told_entries> told;
  std::array<copy, copies> copied;
  std::uint64_t intermediate_ticket = 0; // of the next look at intermediate.cpp
  std::string intermediate_fault;        // why there is none; told once
  std::int64_t intermediate_since = 0;   // when it was signed, if for us
  std::map<std::string, exposed_check> exposed; // by the id of the check
};

/// Since 1970.
std::int64_t seconds_now(const agent_state& state);
model::mesh_authority_ptr authority_of(const agent_state& state);
/// Whether this is the datacenter whose root the mesh trusts.
bool is_primary(const agent_state& state);

// -- mesh.cpp ----------------------------------------------------------------

agent_reply give_leaf(agent_ptr self,
                      const http::agent::leaf_certificate& asked, bool pretty);
agent_reply authorize(agent_ptr self, const http::agent::authorize& asked,
                      bool pretty);
agent_reply set_authority(agent_ptr self,
                          const http::agent::set_authority& asked);
/// A server begins the mesh if nobody did: its authority, and the entries that
/// the configuration names.
void begin_mesh(agent_ptr self);
/// Looks again after a while, as long as anything here depends on the mesh.
void look_at_mesh_later(agent_ptr self);
/// False when no wait or look has that ticket.
bool end_mesh_wait(agent_ptr self, std::uint64_t ticket);

/// Proposes it and hands over what became of it.
void propose_change(agent_ptr self, const model::mesh_change& change,
                    std::function<void(const model::outcome&)> done);

// -- replication.cpp ---------------------------------------------------------

/// Begins to make the mesh here equal to that of the primary datacenter.
void follow_primary(agent_ptr self);
/// False when no pause has that ticket.
bool end_primary_wait(agent_ptr self, std::uint64_t ticket);

// -- intermediate.cpp --------------------------------------------------------

/// Begins to see to it that this secondary datacenter can sign.
void follow_intermediate(agent_ptr self);
/// False when no look has that ticket.
bool end_intermediate_wait(agent_ptr self, std::uint64_t ticket);
/// Of the primary: answers the above.
agent_reply sign_intermediate(agent_ptr self,
                              const http::agent::sign_intermediate& asked);

// -- defaults.cpp ------------------------------------------------------------

/// Adds to the proxies here what configuration entries say of them.
void follow_defaults(agent_ptr self);
/// Whether there are such proxies, and the agent is to do that.
bool needs_defaults(const agent_state& state);

// -- proxies.cpp -------------------------------------------------------------

agent_reply report_proxies(agent_ptr self,
                           const http::agent::list_proxies& asked, bool pretty);

// -- exposed_checks.cpp ------------------------------------------------------

/// Gives a port to each HTTP and gRPC check whose sidecar has `Expose.Checks`.
void expose_checks(agent_ptr self);
/// The check as it is probed: at that port, if it has one.
model::packed_definition as_probed(const agent_state& state,
                                   const std::string& id);
/// The service with a path for each check that it exposes.
model::service with_exposed_checks(const agent_state& state,
                                   model::service proxy);

} // namespace praetor::actors
