#include "actors/agent/mesh/connect_ca.hpp"

#include "actors/agent/mesh/authority.hpp"
#include "actors/base/log_line.hpp"
#include "actors/config/node_settings.hpp"
#include "actors/messages/job_board.hpp"
#include "http/ca/config_keys.hpp"
#include "http/ca/providers.hpp"
#include "http/pki/maker.hpp"
#include "http/records/agent/connect.hpp"
#include "http/records/mesh/permissions.hpp"
#include "http/uri.hpp"
#include "protocol/base/blake2b.hpp"
#include "storage/state/mesh/mesh_reads.hpp"

namespace praetor::actors {
namespace {

constexpr job_kind leaf_signing_job{
    .name = "leaf-certificates",
    .problem = "Failed to sign a mesh certificate",
    .advice = "Check the CA provider's address, token and permissions: praetor "
              "connect ca get-config",
    .level = health::severity::error,
    .grace = std::chrono::seconds(5),
    .expiry = std::chrono::minutes(1)};

// -- leaf certificates --------------------------------------------------------

using leaf_call = authorized<http::agent::leaf_certificate>;
using leaf_lookup = result<leaf_cache::lookup>;

void wake_leaf_queries(connect_ca_ptr self, const std::string& service);

void sign_leaf_in_vault(connect_ca_ptr self, const leaf_cache::order& order) {
  self->state.signer.run<http::issued_leaf>(
      self, true,
      [order,
       datacenter = self->state.context->config().datacenter](auto& providers) {
        return providers.sign_leaf({.authority = *order.ca,
                                    .datacenter = datacenter,
                                    .service = order.service,
                                    .hosts = order.dns_names});
      },
      [self, order](auto& leaf) {
        auto& state = self->state;
        state.context->published->jobs.report(leaf_signing_job, leaf);
        auto failure = leaf ? std::string() : leaf.failure().text;
        if (std::exchange(state.last_signing_error, failure) != failure &&
            !leaf)
          log::error("connect: {}", failure);
        auto snapshot = state.context->published->state.newest();
        state.leaves.complete(order, leaf, *snapshot, state.context->wall_ms());
        wake_leaf_queries(self, order.service);
      });
}

leaf_lookup look_up_leaf(connect_ca_ptr self, const leaf_call& call) {
  auto& state = self->state;
  auto& context = *state.context;
  auto snapshot = context.published->state.newest();
  auto lookup = state.leaves.get(call.request.service, call.client(), *snapshot,
                                 context.config(), context.wall_ms(),
                                 context.time->now());
  for (auto& order : state.leaves.take_orders())
    sign_leaf_in_vault(self, order);
  return lookup;
}

http::rendered_ptr leaf_response(const leaf_call& call,
                                 const leaf_lookup& lookup) {
  if (!lookup)
    return http::error_reply(500, lookup.failure().text);
  return http::with_cache_status(
      http::render_leaf(call.request.service, lookup->current->leaf,
                        lookup->current->index, call.pretty),
      lookup->is_hit);
}

// A query also blocks while the CA of a new cluster is being initialized, and
// while Vault signs the certificate.
bool must_block(const leaf_call& call, const leaf_lookup& lookup) {
  return lookup ? lookup->is_renewing ||
                      lookup->current->index <= call.request.index
                : lookup.failure().code == errc::unavailable;
}

void schedule_leaf_poll(connect_ca_ptr self) {
  auto& state = self->state;
  if (state.queries.empty() || std::exchange(state.is_poll_scheduled, true))
    return;
  state.context->time->remind(self, next_mesh_poll_delay(*state.context),
                              at::tick::value);
}

void get_leaf(connect_ca_ptr self, const leaf_call& call,
              const reply_callback& respond) {
  auto& state = self->state;
  auto lookup = look_up_leaf(self, call);
  auto lease =
      must_block(call, lookup)
          ? state.query_quota.acquire(
                call.client(),
                request_units(call.request.service.size() + call.token.size()))
          : nullptr;
  if (!lease)
    return respond(leaf_response(call, lookup));
  auto& context = *state.context;
  auto wait = lookup && lookup->current->index <= call.request.index
                  ? call.request.wait
                  : context.config().performance.rpc_hold_timeout;
  auto id = state.next_query_id++;
  state.queries[id] = {call, respond,
                       context.time->remind(self, wait, at::expire::value, id),
                       lease};
  schedule_leaf_poll(self);
}

// Answers the queries that have a new certificate. An empty name selects all.
void wake_leaf_queries(connect_ca_ptr self, const std::string& service) {
  auto& state = self->state;
  std::erase_if(state.queries, [&](auto& entry) {
    auto& query = entry.second;
    if (!service.empty() && query.call.request.service != service)
      return false;
    auto lookup = look_up_leaf(self, query.call);
    if (must_block(query.call, lookup))
      return false;
    state.context->time->cancel(query.timeout);
    query.respond(leaf_response(query.call, lookup));
    return true;
  });
}

void poll_leaves(connect_ca_ptr self) {
  self->state.is_poll_scheduled = false;
  wake_leaf_queries(self, "");
  schedule_leaf_poll(self);
}

void on_leaf_query_timeout(connect_ca_ptr self, std::uint64_t id) {
  auto entry = self->state.queries.extract(id);
  if (!entry)
    return;
  auto& query = entry.mapped();
  auto lookup = look_up_leaf(self, query.call);
  if (lookup)
    lookup->is_hit = true; // a query that times out always reports a hit
  query.respond(leaf_response(query.call, lookup));
}

void sign_workload_csr(connect_ca_ptr self,
                       const authorized<http::agent::sign_csr>& call,
                       const reply_callback& respond) {
  auto& state = self->state;
  auto& context = *state.context;
  auto ca = current_ca(context);
  if (!ca || !http::ca::can_sign(*ca))
    return respond(
        http::error_reply(503, "the CA cannot sign certificates yet"));
  http::leaf_request leaf{.authority = *ca,
                          .datacenter = context.config().datacenter,
                          .service = call.request.service,
                          .now = context.unix_seconds(),
                          .csr = call.request.request};
  if (auto uri = http::leaf_names(leaf).uri;
      http::percent_decode(uri) != call.request.uri)
    return respond(
        http::error_reply(400, "the SPIFFE ID of the CSR must be " + uri));
  auto lease = state.csr_quota.acquire(call.client());
  if (!lease)
    return respond(http::error_reply(429, "too many CSRs wait for Vault"));
  if (auto ok = state.leaves.limit().take(ca->config_json, call.client(),
                                          context.time->now());
      !ok)
    return respond(http::error_reply(429, ok.failure().text));
  auto settings = http::read_authority_settings(ca->config_json);
  leaf.ttl = (settings ? *settings : http::authority_settings()).leaf_ttl;
  state.signer.run<http::issued_leaf>(
      self, http::ca::uses_vault(*ca),
      // `leaf` refers to the CA.
      [ca, leaf](auto& providers) { return providers.sign_leaf(leaf); },
      [respond, lease](auto& issued) {
        if (issued)
          return respond(http::text_reply(issued->certificate));
        auto& failure = issued.failure();
        respond(http::error_reply(failure.code == errc::bad_input ? 400 : 503,
                                  failure.text));
      });
}

// -- intentions ---------------------------------------------------------------

const char* default_decision_reason(const agent_config& config, bool denies) {
  if (!config.default_intention_policy.empty() ||
      denies != intentions_deny_by_default(config))
    return "Default intention policy";
  return config.acl.enabled ? "Default behavior configured by ACLs"
                            : "ACLs disabled, access is allowed by default";
}

void authorize_connection(connect_ca_ptr self,
                          const authorized<http::agent::authorize>& call,
                          const reply_callback& respond) {
  auto& context = *self->state.context;
  auto& connection = call.request;
  auto snapshot = context.published->state.newest();
  auto intention = storage::decisive_intention(
      *snapshot, {connection.source_namespace, connection.source},
      {model::default_namespace, connection.target});
  bool denies_by_default = connection.denies_by_default ||
                           intentions_deny_by_default(context.config());
  // This endpoint cannot verify a JWT, so an intention that needs one denies.
  bool is_allowed = intention ? intention->action == "allow" &&
                                    !http::requires_jwt(intention->token_json)
                              : !denies_by_default;
  std::string reason =
      intention ? "Matched intention: " + describe(*intention)
                : default_decision_reason(context.config(), denies_by_default);
  auto& targets = self->state.authorized_targets;
  if (targets.size() >= authorized_targets_max)
    targets.clear();
  bool is_hit = !targets.insert(blake2b_256(connection.target)).second;
  respond(http::with_cache_status(
      http::render_authorization(is_allowed, reason, call.pretty), is_hit));
}

// -- the CA -------------------------------------------------------------------

http::rendered_ptr ca_error_response(const error& failure) {
  return http::error_reply(http::status_of(failure.code), failure.text);
}

void configure_ca(connect_ca_ptr self,
                  const authorized<http::agent::set_authority>& call,
                  const reply_callback& respond) {
  for (auto& warning : http::ca::config_warnings(call.request.config_json))
    log::warn("connect: {}", warning);
  self->state.manager.configure(call.request, [respond](const status& outcome) {
    respond(outcome ? http::empty_reply(200)
                    : ca_error_response(outcome.failure()));
  });
}

bool manages_ca(const agent_context& context) {
  return context.config().server && context.config().connect.enabled;
}

void maintain_mesh(connect_ca_ptr self) {
  enable_virtual_ips(self, *self->state.context);
  self->state.manager.maintain();
}

void maintain_ca_periodically(connect_ca_ptr self) {
  auto& state = self->state;
  if (state.has_leader)
    maintain_mesh(self);
  state.context->time->remind(self, mesh_poll_interval, at::renew::value);
}

// Serves the `mesh_replicator` of a secondary datacenter.
void sign_intermediate(connect_ca_ptr self,
                       const authorized<http::agent::sign_intermediate>& call,
                       const reply_callback& respond) {
  auto& context = *self->state.context;
  auto ca = current_ca(context);
  if (!is_primary_datacenter(context) || !ca || !http::ca::can_sign(*ca))
    return respond(ca_error_response(fail(
        errc::unavailable, "failed to sign the intermediate CA "
                           "certificate: this datacenter has no root CA")));
  self->state.signer.run<std::string>(
      self, http::ca::uses_vault(*ca),
      [ca, csr = call.request.request,
       now = context.unix_seconds()](auto& providers) {
        return providers.sign_intermediate(*ca, csr, now);
      },
      [respond](auto& chain) {
        if (!chain)
          return respond(ca_error_response(chain.failure()));
        log::info(
            "connect: signed an intermediate CA certificate for a secondary "
            "datacenter");
        respond(http::text_reply(*chain));
      });
}

} // namespace

connect_ca_actor::behavior_type connect_ca(connect_ca_ptr self,
                                           agent_context_ptr context) {
  self->state.manager = ca_manager(self, context);
  self->state.signer = ca_runner(context->config().connect.ca_config_json);
  self->state.context = std::move(context);
  if (manages_ca(*self->state.context))
    maintain_ca_periodically(self);
  return {
      api_handler(self, get_leaf),
      api_handler(self, authorize_connection),
      api_handler(self, configure_ca),
      api_handler(self, sign_intermediate),
      api_handler(self, sign_workload_csr),
      [=](at::lead, bool has_leader) {
        self->state.has_leader = has_leader;
        if (has_leader && manages_ca(*self->state.context))
          maintain_mesh(self);
        if (has_leader)
          bootstrap_mesh(self, *self->state.context);
      },
      [=](at::renew) { maintain_ca_periodically(self); },
      [=](at::tick) { poll_leaves(self); },
      [=](at::expire, std::uint64_t id) { on_leaf_query_timeout(self, id); },
  };
}

} // namespace praetor::actors
