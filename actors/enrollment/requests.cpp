#include "actors/enrollment/requests.hpp"

#include "actors/base/random.hpp"
#include "actors/base/wall_clock.hpp"
#include "actors/config/adoption_check.hpp"
#include "actors/enrollment/adoption.hpp"
#include "actors/enrollment/api_records.hpp"
#include "actors/enrollment/record_times.hpp"
#include "actors/enrollment/secrets.hpp"
#include "actors/serving/execution.hpp"
#include "actors/writes/submit.hpp"
#include "http/pki/host_certificates.hpp"
#include "http/records/operator/rotation.hpp"
#include "protocol/base/uuid.hpp"
#include "storage/state/enrollment/table.hpp"

namespace praetor::actors {
namespace {

using cluster_verb = http::cluster_action::verb_of;
using http::render_cluster_failure;

// A join token yields ACL tokens, so operator:write alone is not enough.
status authorize_cluster_action(const model::rights& rights,
                                const http::cluster_action& action) {
  using model::access;
  using model::resource;
  if (!rights)
    return {};
  if (action.is_read())
    return require(*rights, resource::operators, access::read);
  auto ok = require(*rights, resource::operators, access::write);
  return ok ? require(*rights, resource::acl, access::write) : ok;
}

void change_enrollment(
    const open_request& to, const serving_parts& with,
    const model::enrollment_change& change,
    const http::rendered_ptr& success = http::empty_reply(200)) {
  auto write =
      admit(to_command(change), command_origin::server, with.readers->source());
  if (!write) {
    to.answer(render_cluster_failure(write.failure()));
    return;
  }
  auto respond = [to, success](const model::outcome& outcome) {
    to.answer(outcome.failure.code == errc::ok
                  ? success
                  : render_cluster_failure(outcome.failure));
  };
  submit(to.actor(), with.cluster, std::move(write),
         if_awaited<model::outcome>(to, respond));
}

status create_join_token(const open_request& to, const serving_parts& with,
                         const http::cluster_action& action,
                         const storage::enrollment_table& table) {
  auto wanted = read_join_token_request(action.body, wall_now());
  if (!wanted)
    return wanted.failure();
  auto secret = make_secret_bytes(16);
  if (!secret)
    return secret.failure();
  auto& record = wanted->record;
  model::join_token token{.role = record.role,
                          .ca_pin = table.trust->authorities.front().pin,
                          .secret = to_hex(*secret),
                          .addresses = wanted->addresses};
  auto& addresses = token.addresses;
  if (addresses.empty())
    addresses =
        with.readers->source().raft.current_leadership()->peer_addresses;
  std::erase(addresses, "");
  addresses.resize(std::min(addresses.size(), model::join_addresses_max));
  record.created_at =
      token_creation_time(table, record.created_at,
                          with.readers->source().enrollment.witnessed_time);
  record.id = http::join_token_id(token.secret);
  record.secret_hash = http::join_secret_hash(token.secret);
  change_enrollment(to, with, model::join_token_create{record},
                    render_new_join_token(record, token, action.pretty));
  return {};
}

status adopt_cluster(const open_request& to, const serving_parts& with,
                     const http::cluster_action& action,
                     const model::cluster_trust* existing) {
  auto wanted = read_adoption_request(action.body, wall_seconds());
  if (!wanted)
    return wanted.failure();
  if (existing != nullptr) {
    if (std::ranges::count(existing->lineage, wanted->ca.certificate) == 0)
      return fail(errc::conflict, "the cluster already has another agent CA");
    to.answer(http::empty_reply(200));
    return {};
  }
  if (with.readers->source().gossip.datacenters()->size() > 1)
    return fail(
        errc::conflict,
        "a cluster that is federated over the WAN cannot use enrollment, "
        "because other datacenters would not receive new keys");
  if (!with.adoption)
    return fail(errc::conflict, "this server has no TLS certificate");
  if (auto ok = check_adoption(*with.adoption->config->load(), wanted->ca); !ok)
    return ok;
  auto propose = [to, &with, wanted = *wanted](const gossip_members_ptr& pool) {
    model::trust_create change;
    change.trust = make_cluster_trust(wanted.ca, pool->primary_key,
                                      wanted.certificate_ttl);
    change_enrollment(to, with, change);
  };
  request(to.actor(), with.adoption->lan, at::read::value)
      .then(if_awaited<gossip_members_ptr>(to, propose), answer_failure(to));
  return {};
}

status configure_cluster(const open_request& to, const serving_parts& with,
                         const http::cluster_action& action,
                         model::cluster_trust trust) {
  auto ttl = read_cluster_settings(action.body);
  if (!ttl)
    return ttl.failure();
  trust.certificate_ttl = *ttl;
  ++trust.generation;
  change_enrollment(to, with, model::trust_update{std::move(trust)});
  return {};
}

// Responds unless it fails.
status run_cluster_action(const open_request& to, const serving_parts& with,
                          const http::cluster_action& action) {
  auto state = with.readers->newest().shared();
  const auto* trust = storage::trust_of(*state);
  if (action.verb == cluster_verb::adopt)
    return adopt_cluster(to, with, action, trust);
  if (action.verb == cluster_verb::status)
    to.answer(render_enrollment(state->enrollment.get(), action.pretty));
  else if (trust == nullptr)
    return fail(errc::conflict,
                "this cluster was not created with 'praetor cluster init'; "
                "enable enrollment with 'praetor cluster adopt'");
  else if (action.verb == cluster_verb::configure)
    return configure_cluster(to, with, action, *trust);
  else if (action.verb == cluster_verb::create_token)
    return create_join_token(to, with, action, *state->enrollment);
  else if (action.verb == cluster_verb::list_tokens)
    to.answer(
        render_join_tokens(*state->enrollment, wall_now(), action.pretty));
  else if (action.verb != cluster_verb::revoke_token)
    execute_rotation(to, with, action);
  else if (storage::find_join_token(*state, action.name))
    change_enrollment(to, with, model::join_token_revoke{action.name});
  else
    return fail(errc::not_found, "no join token has this ID");
  return {};
}

} // namespace

void execute(const open_request& to, const serving_parts& with,
             http::cluster_action&& action) {
  auto token = action.token;
  auto proceed = [to, &with,
                  action = std::move(action)](const model::rights& rights) {
    if (auto ok = authorize_cluster_action(rights, action); !ok) {
      to.answer(render_cluster_failure(ok.failure()));
      return;
    }
    when_fresh(to, with, {}, [to, &with, action] {
      if (auto ok = run_cluster_action(to, with, action); !ok)
        to.answer(render_cluster_failure(ok.failure()));
    });
  };
  with_rights(to, with, token, std::move(proceed));
}

} // namespace praetor::actors
