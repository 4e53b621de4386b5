#include "actors/agent/mesh/ca_manager.hpp"

#include "actors/agent/mesh/authority.hpp"
#include "actors/base/log_line.hpp"
#include "actors/base/random.hpp"
#include "actors/config/node_settings.hpp"
#include "actors/messages/job_board.hpp"
#include "http/ca/providers.hpp"
#include "storage/state/mesh/mesh_reads.hpp"
#include "storage/state/migration/record.hpp"

namespace praetor::actors {
namespace {

constexpr job_kind ca_maintenance_job{
    .name = "connect-ca",
    .problem = "The Connect CA is failing",
    .advice = "Check the CA provider's address, token and permissions: praetor "
              "connect ca get-config",
    .level = health::severity::error,
    .grace = std::chrono::seconds(3),
    .expiry = std::chrono::minutes(1),
    .must_recur = true};

constexpr span ca_retry_delay = std::chrono::seconds(3);

} // namespace

void ca_manager::store(const model::authority_set& command,
                       const on_done& done) {
  propose_mesh_change(self_, *context_, command, [done](auto& outcome) {
    if (outcome.failure.code != errc::ok)
      done(outcome.failure);
    else if (!outcome.accepted)
      done(fail(errc::conflict, "failed to update the CA configuration: it was "
                                "modified concurrently; retry the request"));
    else
      done({});
  });
}

void ca_manager::configure(const http::agent::set_authority& request,
                           const on_done& done) {
  auto& context = *context_;
  bool wants_vault = request.provider == http::ca::vault_provider;
  auto snapshot = context.published->state.newest();
  auto old_ca = storage::mesh_of(*snapshot).authority();
  auto cluster_id =
      old_ca ? old_ca->cluster_id : wanted_cluster_id(context.config().connect);
  http::ca::config_update update{
      .old_ca = old_ca,
      .command = {.cluster_id = cluster_id.empty() ? make_uuid() : cluster_id,
                  .provider = request.provider,
                  .config_json = request.config_json,
                  .without_cross_signing = request.without_cross_signing,
                  .index = old_ca ? old_ca->modified : 0},
      .is_primary = is_primary_datacenter(context),
      .is_imported = is_ca_imported(context),
      .serial = storage::newest_index(*snapshot) + 1,
      .now = context.unix_seconds()};
  runner_.run<model::authority_set>(
      self_, wants_vault || (old_ca && http::ca::uses_vault(*old_ca)),
      [update](auto& providers) { return providers.plan_update(update); },
      [this, done](auto& command) {
        if (command)
          store(*command, done);
        else // Consul reports every failure of a provider with status 500
          done(fail(errc::io, command.failure().text));
      });
}

void ca_manager::finish_maintenance(const char* action, const status& outcome) {
  next_maintenance_ =
      context_->time->now() + (outcome ? span{} : ca_retry_delay);
  auto& jobs = context_->published->jobs;
  // After a conflict, another server has done the work.
  if (outcome || outcome.failure().code == errc::conflict) {
    last_error_.clear();
    return jobs.succeed(ca_maintenance_job);
  }
  const auto& cause = outcome.failure().text;
  if (outcome.failure().code != errc::no_leader)
    jobs.fail(ca_maintenance_job,
              std::string("failed to ") + action + ": " + cause);
  if (std::exchange(last_error_, cause) != cause)
    log::error("connect: failed to {}, will retry: {}", action, last_error_);
}

void ca_manager::initialize(const std::string& provider) {
  next_maintenance_ = instant::max();
  configure({provider, http::complete_authority_config(
                           context_->config().connect.ca_config_json)},
            [this, provider](const status& outcome) {
              if (outcome)
                log::info("connect: initialized CA with provider: provider={}",
                          provider);
              finish_maintenance("initialize the CA", outcome);
            });
}

void ca_manager::maintain_vault(const model::mesh_authority_ptr& ca) {
  next_maintenance_ = instant::max();
  auto finish = [this](const status& outcome) {
    finish_maintenance("maintain the Vault CA", outcome);
  };
  runner_.run<std::optional<model::authority_set>>(
      self_, true,
      [ca, is_primary = is_primary_datacenter(*context_),
       is_imported = is_ca_imported(*context_)](auto& providers) {
        return providers.maintain_vault(*ca, is_primary, is_imported);
      },
      [this, finish](auto& plan) {
        if (!plan)
          return finish(plan.failure());
        auto& command = *plan;
        if (!command)
          return finish({});
        log::info("connect: replacing the intermediate CA certificate");
        store(*command, finish);
      });
}

void ca_manager::remove_retired_roots(const model::mesh_authority& ca) {
  auto settings = http::read_authority_settings(ca.config_json);
  // A secondary without an intermediate still serves leaves of the old root.
  if (!settings || !http::ca::has_signing_certificate(ca))
    return;
  auto ids = retired_.expired(ca, settings->leaf_ttl, context_->time->now());
  if (ids.empty() || !context_->published->raft.is_leader())
    return;
  propose_mesh_change(
      self_, *context_, model::roots_remove{std::move(ids)}, [](auto& outcome) {
        if (outcome.failure.code == errc::ok && outcome.accepted)
          log::info("connect: removed the roots of earlier CAs");
      });
}

void ca_manager::maintain() {
  if (next_maintenance_ == instant::max())
    return;
  auto ca = current_ca(*context_);
  if (ca)
    remove_retired_roots(*ca);
  auto& provider = ca ? ca->provider : context_->config().connect.ca_provider;
  if (provider != http::ca::vault_provider)
    return ca ? void() : initialize("consul");
  // Raft cannot undo a change in Vault, so only a leader with the current state
  // makes one.
  if (!context_->published->raft.is_leader() ||
      context_->time->now() < next_maintenance_)
    return;
  // Until the cut-over, Consul maintains the CA and this cluster replicates it.
  if (auto snapshot = context_->published->state.newest();
      storage::is_fenced(*snapshot))
    return;
  if (ca)
    maintain_vault(ca);
  else
    initialize(provider);
}

} // namespace praetor::actors
