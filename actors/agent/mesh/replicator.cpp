#include "actors/agent/mesh/replicator.hpp"

#include "actors/agent/mesh/authority.hpp"
#include "actors/base/log_line.hpp"
#include "actors/messages/replication_job.hpp"
#include "actors/metrics/recorder.hpp"
#include "actors/runtime/api_client.hpp"
#include "http/ca/providers.hpp"
#include "http/pki/agent_certificates.hpp"
#include "http/pki/intermediate.hpp"

namespace praetor::actors {
namespace {

// The delay before the next query or the next check for leadership.
constexpr span replication_delay = std::chrono::seconds(2);
constexpr span token_check_interval = std::chrono::seconds(1);
// Determines how soon a new root certificate gets an intermediate.
constexpr span intermediate_check_interval = std::chrono::seconds(2);
constexpr span intermediate_retry_delay = std::chrono::seconds(10);
// Without this limit, a clock that is far ahead of the primary's would renew
// the intermediate certificate in an endless loop.
constexpr std::int64_t intermediate_renewal_seconds_min = 3600;

void call_primary(mesh_replicator_ptr self, api_request call,
                  const api_callback& done) {
  auto& context = *self->state.context;
  if (call.ticket == 0)
    call.ticket = self->state.rng.next();
  call.node = context.node_name();
  call.token = self->state.token;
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
  const char* problem;
};

replication_source replication_source_of(replicated_data data) {
  switch (data) {
  case replicated_data::config_entries:
    return {"replication-config-entries", "/v1/config/",
            "Failed to replicate config entries"};
  case replicated_data::intentions:
    return {"replication-intentions", "/v1/connect/intentions",
            "Failed to replicate intentions"};
  case replicated_data::roots:
    break;
  }
  return {"replication-ca-roots", "/v1/connect/ca/roots",
          "Failed to replicate the Connect CA roots"};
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

void restart_replication(mesh_replicator_ptr self, replicated_data data,
                         span delay = replication_delay) {
  measure_replication(*self->state.context, data, std::nullopt);
  self->state.feeds.erase(data);
  schedule_replication(self, data, delay);
}

// With an `index`, the next query waits for a change in the primary.
void finish_replication(mesh_replicator_ptr self, replicated_data data,
                        const status& outcome, modify_index index) {
  measure_replication(*self->state.context, data,
                      outcome ? std::optional(index) : std::nullopt);
  auto& watch = self->state.feeds.at(data).watch;
  schedule_replication(self, data,
                       outcome ? watch.on_success(index)
                               : watch.on_failure(outcome.failure(), index));
}

void apply_primary_data(mesh_replicator_ptr self, replicated_data data,
                        const replication_plan& plan, modify_index index) {
  if (plan.changes.empty())
    return finish_replication(self, data, plan.outcome, index);
  struct progress {
    std::size_t pending;
    status outcome;
    modify_index index;
  };
  auto round = std::make_shared<progress>(
      progress{plan.changes.size(), plan.outcome, index});
  for (auto& change : plan.changes)
    propose_mesh_change(
        self, *self->state.context, change,
        [=, record = replicated_record_name(change)](auto& write) {
          if (write.failure.code != errc::ok) {
            // The write may succeed once its dependencies have arrived.
            round->index = 0;
            if (round->outcome)
              round->outcome =
                  named("failed to store " + record, write.failure);
          }
          if (--round->pending == 0)
            finish_replication(self, data, round->outcome, round->index);
        },
        command_origin::replication);
}

void compare_with_primary(mesh_replicator_ptr self, replicated_data data,
                          const http::api_response& list, status permissions) {
  auto& context = *self->state.context;
  // The permissions may have been granted after the list was read.
  bool was_denied = std::exchange(self->state.feeds.at(data).lacked_permissions,
                                  !permissions);
  if (!is_raft_leader(context) || (was_denied && permissions))
    return restart_replication(self, data, {});
  auto snapshot = context.published->state.newest();
  auto plan = plan_replication(data, storage::mesh_of(*snapshot), list);
  bool is_filtered =
      !list.header_value("X-Consul-Results-Filtered-By-ACLs").empty();
  if (is_filtered && permissions)
    permissions = fail(errc::denied, "ACLs hide some records of the primary "
                                     "datacenter from the replication token");
  // A federation without a service mesh does not need the permissions.
  bool is_incomplete = !permissions && (drop_deletions(plan) || is_filtered ||
                                        context.config().connect.enabled);
  if (is_incomplete)
    plan.outcome = permissions;
  apply_primary_data(self, data, plan, is_incomplete ? 0 : list.index);
}

void on_primary_data(mesh_replicator_ptr self, replicated_data data,
                     std::uint64_t ticket, const http::api_response& list) {
  auto feed = self->state.feeds.find(data);
  if (feed == self->state.feeds.end() || feed->second.ticket != ticket)
    return;
  feed->second.ticket = 0;
  // A federation without a service mesh has no roots, which is not a failure.
  if (data == replicated_data::roots && !list.is_ok() &&
      !self->state.context->config().connect.enabled)
    return restart_replication(self, data);
  if (!list.is_ok())
    return finish_replication(self, data, list.failure(), 0);
  if (data == replicated_data::roots)
    return compare_with_primary(self, data, list, {});
  // A filtered list is not marked as such for the anonymous token.
  call_primary(self,
               {.method = "POST",
                .target = "/v1/internal/acl/authorize",
                .token = {},
                .body = replication_permissions(data)},
               [=](const http::api_response& verdicts) {
                 compare_with_primary(self, data, list,
                                      check_replication_permissions(verdicts));
               });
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
  auto report = [&context, source](const job_status& job) {
    log_job_failure(job);
    report_replication(context.published->jobs, source.job, source.problem,
                       job.last_error);
  };
  auto& feed = self->state.feeds.insert({data, {{source.job, timing, report}}})
                   .first->second;
  feed.ticket = self->state.rng.next() | 1;
  call_primary(self,
               {.target = feed.watch.target(source.path),
                .token = {},
                .ticket = feed.ticket},
               std::bind_front(on_primary_data, self, data, feed.ticket));
}

// A blocking query with the previous token could wait for minutes.
void check_replication_token(mesh_replicator_ptr self) {
  auto& state = self->state;
  auto& context = *state.context;
  context.time->remind(self, token_check_interval, at::tick::value);
  auto token = replication_secret(*context.tokens->now());
  if (std::exchange(state.token, token) == token)
    return;
  state.next_signing_attempt = {};
  for (auto& [data, feed] : state.feeds) {
    feed.watch.forget_index();
    if (auto ticket = std::exchange(feed.ticket, 0)) {
      self->send(context.datacenters, at::unwatch::value, ticket);
      schedule_replication(self, data, {});
    }
  }
}

// -- the intermediate certificate ---------------------------------------------

void schedule_intermediate_check(mesh_replicator_ptr self) {
  self->state.context->time->remind(self, intermediate_check_interval,
                                    at::renew::value);
}

job_kind intermediate_job(bool is_denied) {
  auto job = replication_job("replication-intermediate",
                             "Failed to get an intermediate CA certificate",
                             is_denied ? errc::denied : errc::unavailable);
  if (!is_denied)
    job.advice = "Run doctor in the primary datacenter, and check the CA of "
                 "both datacenters: praetor connect ca get-config";
  return job;
}

void on_signing_failure(mesh_replicator_ptr self, const std::string& reason,
                        bool is_denied = false) {
  auto& context = *self->state.context;
  context.published->jobs.fail(intermediate_job(is_denied), reason);
  self->state.next_signing_attempt =
      context.time->now() + intermediate_retry_delay;
  if (std::exchange(self->state.last_signing_error, reason) != reason)
    log::warn("connect: failed to get an intermediate CA certificate from the "
              "primary datacenter: {}",
              reason);
  schedule_intermediate_check(self);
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
  if (!root || !context.config().connect.enabled || !is_raft_leader(context))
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
                   on_signing_failure(self,
                                      "status " +
                                          std::to_string(response.status) +
                                          ": " + response.body,
                                      response.status == 403);
               });
}

void renew_intermediate(mesh_replicator_ptr self) {
  auto& context = *self->state.context;
  auto ca = current_ca(context);
  bool is_due = is_intermediate_due(self->state, ca);
  if (!is_due && ca && is_raft_leader(context))
    context.published->jobs.succeed(intermediate_job(false));
  if (!is_due || context.time->now() < self->state.next_signing_attempt)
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
  if (self->state.context->tokens)
    check_replication_token(self);
  return {
      [=](at::tick) { check_replication_token(self); },
      [=](at::sync, replicated_data data) { replicate(self, data); },
      [=](at::renew) { renew_intermediate(self); },
  };
}

} // namespace praetor::actors
