// Executes the reads of /v1/internal/grpc/. They work without a leader, so that
// proxies can move to another server during an election.

#include "actors/serving/execution.hpp"
#include "http/grpc/messages.hpp"
#include "http/records/mesh/escape_hatches.hpp"
#include "protocol/base/errors.hpp"
#include "storage/state/mesh/mesh_reads.hpp"

namespace praetor::actors {
namespace {

status require_authentication(const serving_parts& with,
                              const std::string& token) {
  if (!with.access)
    return {};
  if (token.empty() || token == model::anonymous_secret)
    return token_not_found("this call needs a token in the "
                           "metadata x-consul-token");
  if (with.access->is_known_here(token) ||
      with.access->rules().while_down == down_policy::allow)
    return {};
  // While the primary datacenter is down, any secret gets an authorizer.
  auto rules = with.access->told_rules(token);
  return rules ? status() : rules.failure();
}

http::rendered_ptr read_bootstrap_params(const serving_parts& with,
                                         const http::agent::grpc_read& query,
                                         const model::rights& who) {
  auto state = with.readers->newest();
  auto node = query.node_id.empty() ? state->catalog.node(query.node)
                                    : state->catalog.node_by_id(query.node_id);
  auto instance =
      node ? state->catalog.service(node->name, query.proxy_id) : nullptr;
  // One text for both cases, because the token may lack node:read.
  if (!instance)
    return http::error_reply(
        404, "the catalog has no service with this ID on this node");
  if (who)
    if (auto ok = require_stored(*who, model::resource::service, instance->name,
                                 model::access::read, "this proxy");
        !ok)
      return http::error_reply(403, ok.failure().text);
  if (who && http::has_escape_hatch(*instance->proxy))
    return http::error_reply(400, http::catalog_escape_hatch_text);
  auto response = std::make_shared<http::rendered>();
  response->content_type = "application/octet-stream";
  response->body =
      std::make_shared<const std::string>(http::grpc::bootstrap_message(
          *instance, storage::mesh_of(*state),
          {with.node_context->datacenter, node->name, who != nullptr}));
  return response;
}

} // namespace

void execute_grpc_read(const open_request& to, const serving_parts& with,
                       const http::agent::grpc_read& query,
                       const std::string& token) {
  using kind = http::agent::grpc_read::kind;
  auto respond = [to, &with, query, token](const model::rights& who) {
    auto ok = query.what == kind::authenticated
                  ? require_authentication(with, token)
                  : status();
    if (!ok)
      refuse(to, ok.failure());
    else if (query.what == kind::bootstrap_params)
      to.answer(read_bootstrap_params(with, query, who));
    else
      to.answer(http::empty_reply(200));
  };
  // A follower must see the registration or logout that has just succeeded.
  http::read_options freshness;
  if (query.what == kind::any_token ||
      !with.readers->source().raft.current_leadership()->leader_known)
    freshness.level = http::consistency::stale;
  when_fresh(to, with, freshness, [to, &with, token, respond] {
    with_rights(to, with, token, respond, true);
  });
}

} // namespace praetor::actors
