#include "actors/acl/access.hpp"

#include "actors/acl/owner_secret.hpp"
#include "protocol/base/blake2b.hpp"
#include "protocol/base/errors.hpp"

#include <algorithm>
#include <utility>

namespace praetor::actors {
namespace {

// Longer than any secret that is its own key, so the two cannot collide.
std::string hashed_key(const std::string& secret) {
  return std::string(cached_secret_bytes_max, '#') + blake2b_256(secret);
}

model::rights token_rights(const shared_rules& rules, const std::string& secret,
                           const std::string& accessor) {
  return std::make_shared<const model::authorizer>(rules.authorizer.for_token(
      secret.empty() ? model::anonymous_token_id : accessor));
}

} // namespace

access_rules make_access_rules(const agent_config& config) {
  access_rules made;
  auto& acl = config.acl;
  made.allows_by_default = acl.default_policy == "allow";
  made.lists_need_rights = acl.enable_key_list_policy;
  made.has_open_discovery = acl.open_discovery;
  made.datacenter = config.datacenter;
  made.node = config.node_name;
  if (!config.server && config.tls.enrollment.is_applied)
    made.owner_secret = owner_secret();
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

const access_control::known*
access_control::find(const std::string& secret) const {
  auto found = secret.size() > cached_secret_bytes_max
                   ? known_.find(hashed_key(secret))
                   : known_.find(secret);
  if (found == known_.end())
    return nullptr;
  found->second.used_at = ++lookups_;
  return &found->second;
}

access_control::known* access_control::find(const std::string& secret) {
  return const_cast<known*>(std::as_const(*this).find(secret));
}

// Frees a quarter of the cache, so that this takes constant time per token.
void access_control::evict() {
  constexpr std::size_t retained = known_tokens_max / 4 * 3;
  // A flood of unknown tokens must not evict those that are in use.
  std::erase_if(known_, [](auto& entry) {
    return !entry.second.is_told && entry.second.version == 0;
  });
  if (known_.size() <= retained)
    return;
  std::vector<std::uint64_t> uses;
  for (auto& [secret, entry] : known_)
    uses.push_back(entry.used_at);
  auto oldest_retained = uses.end() - retained;
  std::ranges::nth_element(uses, oldest_retained);
  std::erase_if(known_, [&](auto& entry) {
    return entry.second.used_at < *oldest_retained;
  });
}

access_control::known& access_control::insert(const std::string& secret) {
  if (known_.size() >= known_tokens_max && !find(secret))
    evict();
  auto& entry =
      known_[secret.size() > cached_secret_bytes_max ? hashed_key(secret)
                                                     : secret];
  entry.used_at = ++lookups_;
  return entry;
}

result<model::rights> access_control::rights_of(const std::string& secret,
                                                const storage::state& state) {
  auto* found = find(secret);
  if (!is_known_here(secret)) {
    if (found && has_expired(*found))
      return token_not_found();
    if (found)
      return found->who;
    return std::make_shared<const model::authorizer>(model::acl_rules(),
                                                     rules_.allows_by_default);
  }
  auto version = acl_version(state);
  if (found && found->version != version &&
      found->records.is_current(state.acl, secret))
    found->version = version;
  // Most tokens never expire: then no clock is read.
  if (found && found->version == version &&
      (found->expires == 0 || found->expires > wall_now()))
    return found->who;
  auto rules =
      storage::rules_of(state.acl, secret, rules_.datacenter, wall_now());
  if (!rules)
    return rules.failure();
  auto& entry = insert(secret);
  entry.version = version;
  entry.expires = rules->expires;
  entry.records = {state.acl, secret};
  auto token = state.acl.token_of_secret(secret);
  entry.is_own = token && is_own_token(*token);
  entry.is_told = false;
  entry.rules =
      rules_.pool->compile(*std::move(rules), rules_.allows_by_default);
  entry.who = token_rights(*entry.rules, secret, accessor_of(secret, state));
  return entry.who;
}

result<model::rights> access_control::rights_here(const std::string& secret,
                                                  const storage::state& state) {
  if (is_owner(secret))
    return model::rights(std::make_shared<const model::authorizer>(
        model::agent_owner_rights(rules_.node)));
  auto& master = own()->agent_master;
  if (!secret.empty() && secret == master)
    return model::rights(std::make_shared<const model::authorizer>(
        model::agent_master_rights(rules_.node)));
  return rights_of(secret, state);
}

std::optional<token_grant>
access_control::grant_of(const std::string& secret,
                         const storage::state& state) {
  if (!rights_of(secret, state))
    return token_grant{};
  const auto* entry = find(secret);
  if (!entry || !entry->rules)
    return std::nullopt;
  // Its decimal form then needs no allocation.
  constexpr std::uint64_t digest_limit = std::uint64_t{1} << 48U;
  token_grant grant{digest_limit + (entry->rules->digest % digest_limit)};
  if (!is_known_here(secret))
    grant.lifetime = lifetime_of(secret);
  else if (entry->expires != 0)
    grant.lifetime = span(entry->expires - wall_now());
  return grant;
}

modify_index access_control::edit_index(const std::string& secret,
                                        const storage::state& state) {
  const auto* entry = find(secret);
  if (!entry || entry->version != acl_version(state))
    entry = is_known_here(secret) && rights_of(secret, state) ? find(secret)
                                                              : nullptr;
  return entry ? std::min(entry->records.edit_index(state.acl),
                          storage::newest_index(state))
               : 0;
}

std::string access_control::accessor_of(const std::string& secret,
                                        const storage::state& state) const {
  return identify(secret, state).first;
}

std::pair<std::string, std::string>
access_control::identify(const std::string& secret,
                         const storage::state& state) const {
  if (auto token = state.acl.token_of_secret(secret))
    return {token->accessor, token->user};
  if (auto* found = find(secret))
    return {found->accessor, found->user};
  return {};
}

bool access_control::must_ask(const std::string& secret) const {
  if (!rules_.asks_others || (!secret.empty() && secret == own()->agent_master))
    return false;
  if (is_known_here(secret) || is_owner(secret))
    return false;
  auto* found = find(secret);
  return !found || found->until <= time_->now();
}

result<std::string>
access_control::told_rules(const std::string& secret) const {
  auto* found = find(secret);
  if (!found)
    return fail(errc::unavailable,
                "failed to resolve the ACL token: no server responded");
  auto& one = *found;
  if (has_expired(one))
    return token_not_found();
  if (one.is_told)
    return one.rules ? one.rules->text() : one.unparsed_rules;
  return one.who ? fail(errc::unavailable,
                        "failed to resolve the ACL token: no server responded")
                 : one.who.failure();
}

std::size_t access_control::told_rules_hash(const std::string& secret) const {
  const auto* entry = find(secret);
  return entry && entry->is_told && !has_expired(*entry) ? entry->text_hash : 0;
}

std::optional<span>
access_control::lifetime_of(const std::string& secret) const {
  auto* found = find(secret);
  if (!found || !found->valid_until)
    return std::nullopt;
  return *found->valid_until - time_->now();
}

void access_control::doubt(const std::string& secret) {
  if (find(secret))
    insert(secret).until = time_->now();
}

void access_control::learn(const std::string& secret,
                           const result<std::string>& rules,
                           std::string accessor, std::optional<span> lifetime,
                           std::string user, bool is_local) {
  PRAETOR_ASSERT(rules_.asks_others);
  bool is_down = !rules && rules.failure().code != errc::denied;
  // Otherwise client agents would extend the cache of a revoked local token for
  // as long as the primary is down.
  if (const auto* entry = find(secret);
      is_down && !(entry && entry->is_told) && rules_.has_all_tokens()) {
    learn(secret, token_not_found());
    return doubt(secret);
  }
  if (is_down && find(secret) && rules_.while_down == down_policy::extend_cache)
    return; // and ask again the next time
  auto& made = insert(secret);
  auto hash = std::hash<std::string>()(rules ? *rules : rules.failure().text);
  // An invented token must not invalidate the cached responses of all others.
  bool is_new =
      made.until == instant{} ? rules || is_down : made.text_hash != hash;
  changes_ += is_new ? 1 : 0;
  made.text_hash = hash;
  made.accessor = std::move(accessor);
  made.user = std::move(user);
  made.is_local = is_local;
  made.is_told = static_cast<bool>(rules);
  made.version = 0; // of no state
  made.records = {};
  made.until = time_->now() + (is_down ? span{} : rules_.ttl);
  made.valid_until.reset();
  if (lifetime) {
    made.valid_until = time_->now() + std::min(*lifetime, model::token_ttl_max);
    made.until = std::min(made.until, *made.valid_until);
  }
  auto parsed = rules ? rules_.pool->parse(*rules, rules_.allows_by_default)
                      : rules.failure();
  made.rules = parsed ? *parsed : nullptr;
  made.unparsed_rules = rules && !parsed ? *rules : std::string();
  if (parsed)
    made.who = token_rights(*made.rules, secret, made.accessor);
  else if (!is_down)
    made.who = parsed.failure();
  else
    made.who = model::rights(std::make_shared<const model::authorizer>(
        model::acl_rules(), rules_.while_down == down_policy::allow,
        unresolved_accessor));
}

} // namespace praetor::actors
