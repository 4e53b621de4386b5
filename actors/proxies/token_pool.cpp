#include "actors/proxies/token_pool.hpp"

#include "protocol/base/blake2b.hpp"

namespace praetor::actors {
namespace {

// Equal rules here are not enough, because queries also go to other
// datacenters. A field that is added to tokens separates scopes by default.
std::string packed_grants(model::acl_token token) {
  token.accessor = token.secret = token.description = token.name = token.hash =
      "";
  token.expires = token.made = 0;
  token.created = token.modified = 0;
  return storage::pack(token);
}

} // namespace

result<scoped_token> token_pool::resolve(const std::string& secret) {
  if (!access_)
    return scoped_token{};
  auto state = state_.newest();
  auto rights = access_->rights_of(secret, *state);
  if (!rights)
    return rights.failure();
  scoped_token token{.secret = secret, .rights = *rights};
  if (access_->is_known_here(secret))
    token.record = state->acl.token_of_secret(secret);
  token.rules =
      token.record ? token.rights->id() : access_->told_rules_hash(secret);
  return token;
}

result<scoped_token_ptr> token_pool::add(const std::string& secret) {
  auto token = resolve(secret);
  if (!token)
    return token.failure();
  token->serial = ++serials_;
  // A changed policy wakes no blocking query, so it must change the scope.
  token->scope =
      blake2b_256(std::to_string(token->rules) +
                  (token->record ? "+" + packed_grants(*token->record)
                                 : "=" + token->secret));
  token->reads_catalog =
      token->record &&
      token->rights->allows_reading_all(model::resource::service) &&
      token->rights->allows_reading_all(model::resource::node);
  auto added = std::make_shared<const scoped_token>(*std::move(token));
  by_scope_[{added->scope, added->serial}] = added;
  if (added->reads_catalog)
    by_scope_[{catalog_readers, added->serial}] = added;
  return added;
}

void token_pool::remove(const scoped_token& token) {
  by_scope_.erase({catalog_readers, token.serial});
  by_scope_.erase({token.scope, token.serial});
}

bool token_pool::is_current(const scoped_token& token) {
  auto now = resolve(token.secret);
  return now && now->record == token.record && now->rules == token.rules;
}

scoped_token_ptr token_pool::borrow(const std::string& scope) {
  for (auto entry = by_scope_.lower_bound({scope, 0});
       entry != by_scope_.end() && entry->first.first == scope; ++entry)
    if (is_current(*entry->second))
      return entry->second;
  return nullptr;
}

} // namespace praetor::actors
