#include "actors/agent/mesh/connect_ca.hpp"

#include "actors/agent/mesh/authority.hpp"
#include "actors/base/log_line.hpp"
#include "actors/config/node_settings.hpp"
#include "http/pki/agent_certificates.hpp"
#include "http/pki/intermediate.hpp"
#include "http/records/agent/connect.hpp"
#include "http/records/permissions.hpp"
#include "protocol/base/blake2b.hpp"
#include "storage/state/mesh_reads.hpp"

namespace praetor::actors {
namespace {

// -- leaf certificates --------------------------------------------------------

using leaf_call = authorized<http::agent::leaf_certificate>;
using leaf_lookup = result<leaf_cache::lookup>;

leaf_lookup look_up_leaf(connect_ca_state& state, const leaf_call& call) {
  auto& context = *state.context;
  auto snapshot = context.published->state.newest();
  return state.leaves.get(call.request.service, *snapshot, context.config(),
                          context.wall_ms());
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

// A query also blocks while the CA of a new cluster is being initialized.
bool must_block(const leaf_call& call, const leaf_lookup& lookup) {
  return lookup ? lookup->current->index <= call.request.index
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
  auto lookup = look_up_leaf(state, call);
  if (!must_block(call, lookup) || state.queries.size() >= leaf_queries_max)
    return respond(leaf_response(call, lookup));
  auto& context = *state.context;
  auto wait = lookup ? call.request.wait
                     : context.config().performance.rpc_hold_timeout;
  auto id = state.next_query_id++;
  state.queries[id] = {call, respond,
                       context.time->remind(self, wait, at::expire::value, id)};
  schedule_leaf_poll(self);
}

void poll_leaves(connect_ca_ptr self) {
  auto& state = self->state;
  state.is_poll_scheduled = false;
  std::erase_if(state.queries, [&](auto& entry) {
    auto& query = entry.second;
    auto lookup = look_up_leaf(state, query.call);
    if (must_block(query.call, lookup))
      return false;
    state.context->time->cancel(query.timeout);
    query.respond(leaf_response(query.call, lookup));
    return true;
  });
  schedule_leaf_poll(self);
}

void on_leaf_query_timeout(connect_ca_state& state, std::uint64_t id) {
  auto entry = state.queries.extract(id);
  if (!entry)
    return;
  auto& query = entry.mapped();
  auto lookup = look_up_leaf(state, query.call);
  if (lookup)
    lookup->is_hit = true; // a query that times out always reports a hit
  query.respond(leaf_response(query.call, lookup));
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
  auto& context = *self->state.context;
  if (!is_primary_datacenter(context))
    return respond(http::error_reply(500, "the CA configuration can only be "
                                          "changed in the primary datacenter"));
  auto command = plan_ca_update(context, call.request);
  if (!command)
    return respond(http::error_reply(500, command.failure().text));
  propose_mesh_change(self, context, *command, [respond](auto& outcome) {
    if (outcome.failure.code != errc::ok)
      respond(ca_error_response(outcome.failure));
    else if (!outcome.accepted)
      respond(http::error_reply(500,
                                "failed to update the CA configuration: it was "
                                "modified concurrently; retry the request"));
    else
      respond(http::empty_reply(200));
  });
}

// Serves the `mesh_replicator` of a secondary datacenter.
void sign_intermediate(connect_ca_ptr self,
                       const authorized<http::agent::sign_intermediate>& call,
                       const reply_callback& respond) {
  auto& context = *self->state.context;
  auto ca = current_ca(context);
  auto* root = ca ? ca->active() : nullptr;
  if (!is_primary_datacenter(context) || !root || root->private_key.empty())
    return respond(ca_error_response(fail(
        errc::unavailable, "failed to sign the intermediate CA "
                           "certificate: this datacenter has no root CA")));
  auto settings = http::read_authority_settings(ca->config_json);
  if (!settings)
    return respond(ca_error_response(settings.failure()));
  auto chain = http::issue_intermediate(*ca, call.request.request,
                                        settings->intermediate_ttl,
                                        context.unix_seconds());
  if (!chain)
    return respond(ca_error_response(chain.failure()));
  log::info("connect: signed an intermediate CA certificate for a secondary "
            "datacenter");
  respond(http::text_reply(*std::move(chain)));
}

} // namespace

connect_ca_actor::behavior_type connect_ca(connect_ca_ptr self,
                                           agent_context_ptr context) {
  self->state.context = std::move(context);
  return {
      api_handler(self, get_leaf),
      api_handler(self, authorize_connection),
      api_handler(self, configure_ca),
      api_handler(self, sign_intermediate),
      [=](at::lead, bool has_leader) {
        if (has_leader)
          bootstrap_mesh(self, *self->state.context);
      },
      [=](at::tick) { poll_leaves(self); },
      [=](at::expire, std::uint64_t id) {
        on_leaf_query_timeout(self->state, id);
      },
  };
}

} // namespace praetor::actors
