// Finds join tokens that a group of hosts still needs, and that expire soon.

#include "protocol/base/duration.hpp"
#include "storage/state/enrollment/table.hpp"
#include "storage/state/review/review.hpp"

#include <algorithm>
#include <map>

namespace praetor::storage {

void review_join_tokens(const state& current, const review_context& context,
                        review_findings& out) {
  using std::chrono::hours;
  if (!current.enrollment)
    return;
  auto tokens = current.enrollment->tokens.values("");
  std::erase_if(tokens, [&](const auto& token) {
    return !model::check_usable(*token, context.now);
  });
  std::map<model::host_role, wall_ns> last_expiry;
  for (const auto& token : tokens)
    last_expiry[token->role] =
        std::max(last_expiry[token->role], token->expires_at);
  std::map<health::severity, std::set<std::string>> expiring;
  for (const auto& token : tokens) {
    const span lifetime(token->expires_at - token->created_at);
    const auto notice =
        std::clamp<span>(lifetime / 4, hours(1), hours(14 * 24));
    // A token for a day or less is usually meant to expire.
    const bool is_for_group =
        lifetime > hours(25) || token->forget_after != span{};
    // Revoking the old token would lock out ephemeral hosts that are cut off,
    // so creating its successor has to end the finding.
    auto is_successor = [&](const auto& next) {
      return next->role == token->role &&
             next->forget_after == token->forget_after &&
             span(token->expires_at - next->created_at) < notice &&
             span(next->expires_at - token->expires_at) > notice;
    };
    if (token->uses > 0 && span(token->expires_at - context.now) < notice &&
        (is_for_group || token->expires_at == last_expiry[token->role]) &&
        std::ranges::none_of(tokens, is_successor))
      expiring[is_for_group ? health::severity::warning
                            : health::severity::note]
          .insert(token->id + " (at " +
                  format_time(token->expires_at / std::nano::den) + ")");
  }
  for (const auto& [level, texts] : expiring)
    add_listing(
        {.level = level,
         .check = "join-tokens",
         .what = "Join tokens that are in use and expire soon",
         .advice =
             "If more hosts will join, give them a token from 'praetor cluster "
             "token create'. Otherwise, run: praetor cluster token revoke ID"},
        texts, out);
}

} // namespace praetor::storage
