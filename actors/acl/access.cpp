#include "actors/acl/access.hpp"

#include "protocol/model/acl_rules.hpp"

#include <algorithm>

namespace praetor::actors {

access_rules make_access_rules(const agent_config& config) {
  access_rules made;
  auto& acl = config.acl;
  made.allows_by_default = acl.default_policy == "allow";
  made.lists_need_rights = acl.enable_key_list_policy;
  made.datacenter = config.datacenter;
  made.node = config.node_name;
  bool is_primary = config.primary_datacenter.empty() ||
                    config.primary_datacenter == config.datacenter;
  made.asks_others = !config.server || !is_primary;
  // A client's servers pass the question on.
  if (config.server && !is_primary)
    made.primary = config.primary_datacenter;
  // One entry holds what a token allows by its roles and policies, so the
  // shortest of their times counts.
  made.ttl = acl.token_ttl;
  for (auto other : {acl.policy_ttl, acl.role_ttl})
    if (other > span{})
      made.ttl = std::min(made.ttl, other);
  if (acl.down_policy == "allow")
    made.while_down = down_policy::allow;
  else if (acl.down_policy == "deny")
    made.while_down = down_policy::deny;
  return made;
}

result<model::rights>
access_control::made_of(result<model::acl_rules> rules) const {
  if (!rules)
    return rules.failure();
  return model::rights(std::make_shared<const model::authorizer>(
      *std::move(rules), rules_.allows_by_default));
}

result<model::rights> access_control::rights_of(const std::string& secret,
                                                const storage::state& state) {
  auto found = known_.find(secret);
  if (!is_known_here(secret))
    return found == known_.end() ? made_of(model::acl_rules())
                                 : found->second.who;
  auto version = state.acl.changed();
  // Most tokens never expire: then no clock is read.
  if (found != known_.end() && found->second.version == version &&
      (found->second.expires == 0 || found->second.expires > wall_now()))
    return found->second.who;
  if (known_.size() >= known_tokens_max)
    known_.clear();
  auto& made = known_[secret];
  made.version = version;
  auto rules =
      storage::rules_of(state.acl, secret, rules_.datacenter, wall_now());
  made.expires = rules ? rules->expires : 0;
  made.who = rules ? made_of(std::move(rules->rules))
                   : result<model::rights>(rules.failure());
  return made.who;
}

result<model::rights> access_control::rights_here(const std::string& secret,
                                                  const storage::state& state) {
  auto& master = own()->agent_master;
  if (!secret.empty() && secret == master)
    return model::rights(std::make_shared<const model::authorizer>(
        model::agent_master_rights(rules_.node)));
  return rights_of(secret, state);
}

std::string access_control::accessor_of(const std::string& secret,
                                        const storage::state& state) const {
  if (auto token = state.acl.token_of_secret(secret))
    return token->accessor;
  auto found = known_.find(secret);
  return found == known_.end() ? std::string() : found->second.accessor;
}

bool access_control::must_ask(const std::string& secret) const {
  if (!rules_.asks_others || (!secret.empty() && secret == own()->agent_master))
    return false;
  if (is_known_here(secret))
    return false;
  auto found = known_.find(secret);
  return found == known_.end() || found->second.until <= time_->now();
}

result<std::string>
access_control::told_rules(const std::string& secret) const {
  auto found = known_.find(secret);
  if (found == known_.end())
    return fail(errc::unavailable, "no server answers");
  auto& one = found->second;
  if (one.is_told)
    return one.text;
  return one.who ? fail(errc::unavailable, "no server answers")
                 : one.who.failure();
}

void access_control::doubt(const std::string& secret) {
  if (auto found = known_.find(secret); found != known_.end())
    found->second.until = time_->now();
}

void access_control::learn(const std::string& secret,
                           const result<std::string>& rules,
                           std::string accessor) {
  PRAETOR_ASSERT(rules_.asks_others);
  bool is_down = !rules && rules.failure().code != errc::denied;
  auto found = known_.find(secret);
  if (is_down && found != known_.end() &&
      rules_.while_down == down_policy::extend_cache)
    return; // and ask again the next time
  if (known_.size() >= known_tokens_max)
    known_.clear();
  auto& made = known_[secret];
  auto text = rules ? *rules : rules.failure().text;
  bool is_new = made.text != text || made.until == instant{};
  changes_ += is_new ? 1 : 0;
  made.text = text;
  made.accessor = std::move(accessor);
  made.is_told = static_cast<bool>(rules);
  made.version = 0; // of no state
  made.until = time_->now() + (is_down ? span{} : rules_.ttl);
  if (rules)
    made.who = made_of(model::parse_acl_rules(*rules));
  else if (!is_down)
    made.who = rules.failure();
  else
    made.who = model::rights(std::make_shared<const model::authorizer>(
        model::acl_rules(), rules_.while_down == down_policy::allow));
}

} // namespace praetor::actors
