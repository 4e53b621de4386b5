#include "actors/agent/mesh/replicator.hpp"

#include "actors/agent/mesh/authority.hpp"
#include "actors/base/log_line.hpp"
#include "actors/metrics/recorder.hpp"
#include "actors/runtime/api_client.hpp"
#include "http/ca/providers.hpp"
#include "http/pki/agent_certificates.hpp"
#include "http/pki/intermediate.hpp"

namespace praetor::actors {
namespace {

// The delay before the next query or the next check for leadership.
constexpr span replication_delay = std::chrono::seconds(2);
// Determines how soon a new root certificate gets an intermediate.
constexpr span intermediate_check_interval = std::chrono::seconds(2);
constexpr span intermediate_retry_delay = std::chrono::seconds(10);
// Without this limit, a clock that is far ahead of the primary's would renew
// the intermediate certificate in an endless loop.
constexpr std::int64_t intermediate_renewal_seconds_min = 3600;

void call_primary(mesh_replicator_ptr self, api_request call,
                  const api_callback& done) {
  auto& context = *self->state.context;
  call.ticket = self->state.rng.next();
  call.node = context.node_name();
  if (context.tokens)
    call.token = replication_secret(*context.tokens->now());
  call_api(self,
           {.router = context.datacenters,
            .datacenter = context.config().primary_datacenter},
           std::move(call), done);
}

bool is_raft_leader(const agent_context& context) {
  return context.published->raft.current_leadership()->is_leader;
}

// -- replication --------------------------------------------------------------

struct replication_source {
  const char* job;
  const char* path;
};

replication_source replication_source_of(replicated_data data) {
  switch (data) {
  case replicated_data::config_entries:
    return {"replication-config-entries", "/v1/config/"};
  case replicated_data::intentions:
    return {"replication-intentions", "/v1/connect/intentions"};
  case replicated_data::roots:
    break;
  }
  return {"replication-ca-roots", "/v1/connect/ca/roots"};
}

void schedule_replication(mesh_replicator_ptr self, replicated_data data,
                          span delay = replication_delay) {
  self->state.context->time->remind(self, delay, at::sync::value, data);
}

// A failed round has no index.
void measure_replication(const agent_context& context, replicated_data data,
                         std::optional<modify_index> index) {
  if (data != replicated_data::config_entries)
    return;
  metrics_recorder metrics(context.published->metrics.get(), context.time);
  if (is_raft_leader(context))
    metrics.set_replication("config-entries", index);
  else
    metrics.drop_replication("config-entries");
}

void restart_replication(mesh_replicator_ptr self, replicated_data data) {
  measure_replication(*self->state.context, data, std::nullopt);
  self->state.watches.erase(data);
  schedule_replication(self, data);
}

void apply_primary_data(mesh_replicator_ptr self, replicated_data data,
                        const std::vector<model::mesh_change>& changes) {
  auto& context = *self->state.context;
  for (auto& change : changes)
    propose_mesh_change(
        self, context, change,
        [self, data](auto& outcome) {
          if (outcome.failure.code == errc::ok)
            return;
          measure_replication(*self->state.context, data, std::nullopt);
          log::warn(
              "agent.server.replication: failed to apply a change from the "
              "primary datacenter: {}",
              outcome.failure.text);
        },
        command_origin::replication);
}

void on_primary_data(mesh_replicator_ptr self, replicated_data data,
                     const http::api_response& response) {
  auto& context = *self->state.context;
  // A federation without a service mesh has no roots, which is not a failure.
  if (data == replicated_data::roots && !response.is_ok() &&
      !context.config().connect.enabled)
    return restart_replication(self, data);
  // Unchanged data is compared too: a change that was rejected earlier may
  // succeed now that its dependencies have arrived.
  auto snapshot = context.published->state.newest();
  auto plan = plan_replication(data, storage::mesh_of(*snapshot), response);
  measure_replication(context, data,
                      plan.outcome ? std::optional(response.index)
                                   : std::nullopt);
  apply_primary_data(self, data, plan.changes);
  auto& watch = self->state.watches.at(data);
  schedule_replication(
      self, data,
      plan.outcome ? watch.on_success(response.index)
                   : watch.on_failure(plan.outcome.failure(),
                                      response.is_ok() ? response.index : 0));
}

void replicate(mesh_replicator_ptr self, replicated_data data) {
  auto& context = *self->state.context;
  // A root that arrived first would initialize the built-in provider.
  bool awaits_vault =
      data == replicated_data::roots && !current_ca(context) &&
      context.config().connect.ca_provider == http::ca::vault_provider;
  if (!is_raft_leader(context) || awaits_vault)
    return restart_replication(self, data);
  constexpr watch_timing timing{.interval = replication_delay,
                                .retry = replication_delay};
  auto source = replication_source_of(data);
  auto [watch, is_new] = self->state.watches.try_emplace(
      data, source.job, timing,
      context.published->jobs.reporter(*context.time));
  call_primary(self, {.target = watch->second.target(source.path), .token = {}},
               std::bind_front(on_primary_data, self, data));
}

// -- the intermediate certificate ---------------------------------------------

void schedule_intermediate_check(mesh_replicator_ptr self,
                                 span delay = intermediate_check_interval) {
  self->state.context->time->remind(self, delay, at::renew::value);
}

void on_signing_failure(mesh_replicator_ptr self, const std::string& reason) {
  if (std::exchange(self->state.last_signing_error, reason) != reason)
    log::warn("connect: failed to get an intermediate CA certificate from the "
              "primary datacenter: {}",
              reason);
  schedule_intermediate_check(self, intermediate_retry_delay);
}

void store_intermediate(mesh_replicator_ptr self,
                        const result<model::authority_set>& command) {
  if (!command)
    return on_signing_failure(self, command.failure().text);
  propose_mesh_change(
      self, *self->state.context, *command, [self](auto& outcome) {
        if (outcome.failure.code != errc::ok)
          return on_signing_failure(self, outcome.failure.text);
        if (outcome.accepted)
          log::info(
              "connect: received a new intermediate CA certificate from the "
              "primary datacenter");
        self->state.intermediate_signed_at =
            self->state.context->unix_seconds();
        self->state.last_signing_error.clear();
        schedule_intermediate_check(self);
      });
}

bool is_intermediate_due(const mesh_replicator_state& state,
                         const model::mesh_authority_ptr& ca) {
  auto& context = *state.context;
  auto* root = ca ? ca->active() : nullptr;
  // Servers of the first release cannot sign with an intermediate.
  if (!root || !context.config().connect.enabled || !is_raft_leader(context) ||
      context.published->gossip.has_older_servers())
    return false;
  if (!http::ca::has_signing_certificate(*ca))
    return true;
  auto now = context.unix_seconds();
  return now - state.intermediate_signed_at >=
             intermediate_renewal_seconds_min &&
         http::needs_intermediate(*root, now);
}

void accept_intermediate(mesh_replicator_ptr self,
                         const model::mesh_authority_ptr& ca,
                         const std::string& chain, const std::string& key) {
  self->state.provider.run<model::authority_set>(
      self, http::ca::uses_vault(*ca),
      [=, is_imported = is_ca_imported(*self->state.context)](auto& providers) {
        return providers.accept_intermediate(*ca, chain, key, is_imported);
      },
      std::bind_front(store_intermediate, self));
}

void send_signing_request(mesh_replicator_ptr self,
                          const model::mesh_authority_ptr& ca,
                          const result<http::signing_request>& csr) {
  if (!csr)
    return on_signing_failure(self, csr.failure().text);
  call_primary(self,
               {.method = "PUT",
                .target = "/v1/internal/connect/sign-intermediate",
                .token = {},
                .body = csr->request},
               [self, ca, key = csr->key](const http::api_response& response) {
                 if (response.is_ok())
                   accept_intermediate(self, ca, response.body, key);
                 else if (response.status == 0)
                   on_signing_failure(self, response.body);
                 else
                   on_signing_failure(
                       self, "status " + std::to_string(response.status) +
                                 ": " + response.body);
               });
}

void renew_intermediate(mesh_replicator_ptr self) {
  auto ca = current_ca(*self->state.context);
  if (!is_intermediate_due(self->state, ca))
    return schedule_intermediate_check(self);
  self->state.provider.run<http::signing_request>(
      self, http::ca::uses_vault(*ca),
      [ca](auto& providers) { return providers.request_intermediate(*ca); },
      std::bind_front(send_signing_request, self, ca));
}

} // namespace

mesh_replicator_actor::behavior_type mesh_replicator(mesh_replicator_ptr self,
                                                     agent_context_ptr context,
                                                     std::uint64_t seed) {
  self->state.provider = ca_runner(context->config().connect.ca_config_json);
  self->state.context = std::move(context);
  self->state.rng = prng(seed);
  for (auto data : {replicated_data::config_entries,
                    replicated_data::intentions, replicated_data::roots})
    schedule_replication(self, data);
  schedule_intermediate_check(self);
  return {
      [=](at::sync, replicated_data data) { replicate(self, data); },
      [=](at::renew) { renew_intermediate(self); },
  };
}

} // namespace praetor::actors
