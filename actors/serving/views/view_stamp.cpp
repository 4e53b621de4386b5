#include "actors/serving/views/view_stamp.hpp"

#include "actors/serving/execution.hpp"
#include "actors/serving/views/view_protocol.hpp"
#include "protocol/model/acl/permitted.hpp"
#include "protocol/model/acl/read_scope.hpp"
#include "storage/state/clients/limits.hpp"

namespace praetor::actors {
namespace {

model::acl_token_ptr stored_token(const storage::acl_table& acl,
                                  std::string_view secret) {
  return acl.token_of_secret(secret.empty() ? model::anonymous_secret : secret);
}

// A restore can bring other data with the same indexes.
std::string rights_stamp(const serving_parts& with, const std::string& secret) {
  if (!with.access)
    return std::string(view_protocol::no_acls);
  auto newest = with.readers->newest();
  auto grant = with.access->grant_of(secret, *newest).value_or(token_grant{});
  return std::to_string(grant.rights + newest->restored);
}

std::string_view replica_condition(const serving_parts& with) {
  if (replica_age(with) > replica_grace)
    return view_protocol::leaderless;
  return with.readers->source().is_lagging_follower() ? "lagging" : "";
}

// The primary datacenter does not announce changes of its tokens, so their
// subscriptions start over once per `token_ttl`.
std::string token_ttl_period(const serving_parts& with) {
  auto ttl = std::max<span>(with.access->rules().ttl, std::chrono::seconds(1));
  return std::to_string(with.time->now().time_since_epoch() / ttl);
}

} // namespace

bool verifies_token(const http::request& request) {
  return request.policy().cache != http::cache_rule::polled &&
         !request.policy().has(http::trait::any_token);
}

std::string view_stamp(const serving_parts& with, const std::string& token) {
  auto stamp = rights_stamp(with, token) + '/';
  if (with.access && !with.access->is_known_here(token))
    stamp += token_ttl_period(with);
  return stamp.append(replica_condition(with));
}

std::string stamp_inputs(const serving_parts& with) {
  std::string inputs(replica_condition(with));
  if (!with.access)
    return inputs;
  auto newest = with.readers->newest();
  inputs += std::to_string(with.access->version_without_tokens(*newest)) + ' ';
  return with.access->rules().asks_others ? inputs + token_ttl_period(with)
                                          : inputs;
}

std::optional<span> time_to_expiry(const serving_parts& with,
                                   const std::string& secret) {
  if (!with.access)
    return std::nullopt;
  if (!with.access->is_known_here(secret))
    return with.access->lifetime_of(secret);
  auto newest = with.readers->newest();
  auto token = stored_token(newest->acl, secret);
  if (!token || token->expires == 0)
    return std::nullopt;
  return span(token->expires - wall_now());
}

std::optional<std::string> shareable_scope(const serving_parts& with,
                                           const model::read_query& query,
                                           const std::string& secret) {
  // An anonymous response does not say whether ACLs have hidden records.
  if (!with.access || secret.empty() || secret == model::anonymous_secret ||
      !with.access->is_known_here(secret))
    return std::nullopt;
  auto newest = with.readers->newest();
  auto rights = with.access->rights_of(secret, *newest);
  if (!rights || !model::may_ask(**rights, query,
                                 {with.access->rules().lists_need_rights}))
    return std::nullopt;
  // A throttled token would delay the others, or escape its limit behind them.
  if (newest->client_limits &&
      storage::client_limits_of(*newest).find(
          std::string(model::token_limit_prefix) +
          model::fold(with.access->accessor_of(secret, *newest))))
    return std::nullopt;
  return model::response_scope(**rights, query);
}

} // namespace praetor::actors
