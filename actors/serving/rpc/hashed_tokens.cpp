#include "actors/serving/rpc/hashed_tokens.hpp"

#include "protocol/base/errors.hpp"
#include "protocol/model/acl/read_scope.hpp"

namespace praetor::actors {

namespace {

// Nothing if the token cannot make the query.
std::optional<std::string> query_scope(const std::string& secret,
                                       const model::read_query& query,
                                       access_control& access,
                                       const storage::state& state) {
  if (!access.is_known_here(secret))
    return std::nullopt;
  const auto rights = access.rights_of(secret, state);
  return rights && may_ask(**rights, query, {access.rules().lists_need_rights})
             ? model::read_scope(**rights, query)
             : std::nullopt;
}

} // namespace

void hashed_token_index::update(const storage::acl_table& acl) {
  indexed_.each_change(acl.tokens(), [&](auto&, auto* before, auto* after) {
    if (before) {
      auto [first, last] =
          by_topic_.equal_range(notices::token_topic((*before)->secret));
      const auto found = std::find_if(first, last, [&](const auto& item) {
        return item.second == *before;
      });
      PRAETOR_ASSERT(found != last);
      by_topic_.erase(found);
    }
    if (after)
      by_topic_.emplace(notices::token_topic((*after)->secret), *after);
  });
  indexed_ = acl.tokens();
}

result<std::string>
hashed_token_index::find_secret(const hashed_token& wanted,
                                const storage::acl_table& acl) {
  update(acl);
  for (auto [next, last] = by_topic_.equal_range(notices::topic{wanted.topic});
       next != last; ++next)
    if (notices::token_digest(wanted.node_id, next->second->secret) ==
        wanted.digest)
      return next->second->secret;
  return fail(errc::not_found, token_not_found().text);
}

bool has_witness(const hashed_token& hashed, const std::string& secret,
                 const model::read_query& query, access_control& access,
                 const storage::state& state) {
  const auto own_scope = query_scope(secret, query, access, state);
  return std::ranges::any_of(hashed.witnesses, [&](const auto& witness) {
    const auto scope = query_scope(witness, query, access, state);
    return scope && (scope->empty() || scope == own_scope);
  });
}

} // namespace praetor::actors
