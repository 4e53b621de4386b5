#pragma once

#include "actors/agent/context.hpp"
#include "actors/agent/mesh/retired_roots.hpp"
#include "actors/certificates/ca_runner.hpp"
#include "http/agent_action.hpp"
#include "protocol/model/mesh/mesh_change.hpp"

namespace praetor::actors {

/// The part of the `connect_ca` actor that changes the CA: it initializes and
/// reconfigures it, removes old roots, and renews Vault's token and
/// intermediate certificate.
class ca_manager {
public:
  using on_done = std::function<void(const status&)>;

  ca_manager() = default;
  ca_manager(caf::scheduled_actor* self, const agent_context_ptr& context)
      : self_(self), context_(context),
        runner_(context->config().connect.ca_config_json) {}

  /// Fails with `errc::conflict` if the CA was changed in the meantime.
  void configure(const http::agent::set_authority& request,
                 const on_done& done);

  /// Initializes the CA or renews whatever is due. To be called periodically on
  /// a server while the cluster has a leader.
  void maintain();

private:
  void initialize(const std::string& provider);
  void maintain_vault(const model::mesh_authority_ptr& ca);
  void remove_retired_roots(const model::mesh_authority& ca);
  void store(const model::authority_set& command, const on_done& done);
  void finish_maintenance(const char* action, const status& outcome);

  caf::scheduled_actor* self_ = nullptr;
  agent_context_ptr context_;
  /// Separate from the one for leaves, whose queue could delay a token renewal.
  ca_runner runner_;
  retired_roots retired_;
  instant next_maintenance_ = instant::min(); // the maximum while it runs
  std::string last_error_;                    // logged only when it changes
};

} // namespace praetor::actors
