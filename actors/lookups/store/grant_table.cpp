#include "actors/lookups/store/grant_table.hpp"

#include "protocol/model/acl/permitted.hpp"

namespace praetor::actors {

namespace {

constexpr std::size_t token_state_bytes = 384;

} // namespace

const token_handle& grant_table::with_digest(const std::string& digest) {
  auto& token = by_digest_[digest];
  if (!token) {
    token = std::make_shared<token_state>(token_state{digest});
    bytes_ += token_state_bytes;
  }
  return token;
}

const token_handle& grant_table::with_secret(const std::string& secret) {
  if (auto known = by_secret_.find(secret); known != by_secret_.end())
    return *known->second;
  if (bytes_ >= sweep_bytes_)
    remove_unused();
  const auto& token = with_digest(notices::token_digest(node_id_, secret));
  if (token.use_count() > 1)
    has_news_ = token->has_news = true;
  token->is_anonymous = secret.empty();
  token->topic = notices::token_topic(
      secret.empty() ? model::anonymous_secret : std::string_view(secret));
  by_secret_.emplace(token->secret.emplace(secret), &token);
  bytes_ += secret.size();
  return token;
}

// Sweeping whenever the table has doubled takes constant time for each token.
void grant_table::remove_unused() {
  constexpr std::size_t sweep_bytes_min = 512 * token_state_bytes;
  std::erase_if(by_digest_, [&](const auto& item) {
    const auto& token = item.second;
    if (token.use_count() > 1)
      return false;
    bytes_ -= token_state_bytes;
    if (token->secret) {
      bytes_ -= token->secret->size();
      by_secret_.erase(*token->secret);
    }
    if (token->topic != notices::topic::none)
      removed_.push_back(token->topic);
    return true;
  });
  sweep_bytes_ = std::max(2 * bytes_, sweep_bytes_min);
}

std::uint64_t grant_table::note(token_state& token, const reply_facts& facts,
                                instant now) {
  if (!facts.grant)
    return token.generation;
  const auto& grant = *facts.grant;
  // A server reads the grant when it responds.
  const auto index = facts.state_index.value_or(facts.read_from);
  if (facts.serial <= token.serial || (index > 0 && index < token.through))
    return token.rights == grant.rights ? token.generation : 0;
  if (token.rights != grant.rights &&
      (token.rights || grant.rights == token_grant::revoked)) {
    ++token.generation;
    has_news_ = token.has_news = true;
  }
  token.rights = grant.rights;
  token.valid_until =
      grant.lifetime ? now + std::clamp(*grant.lifetime, {}, saved_time_max)
                     : instant::max();
  token.confirmed_at = now;
  token.through = std::max(token.through, index);
  token.serial = facts.serial;
  return token.generation;
}

void grant_table::doubt(token_state& token, const token_grant& grant) {
  if (token.rights.value_or(grant.rights) == grant.rights)
    return;
  ++token.generation;
  has_news_ = token.has_news = true;
}

bool grant_table::may_serve(const token_state& token, const copy_rights& copy,
                            span age, instant now) const {
  if (copy.generation != token.generation ||
      now >= std::min(token.valid_until, copy.valid_until))
    return false;
  if (age <= token_ttl_ || copy.is_open || !token.has_acls())
    return true;
  return !denies_when_down_ &&
         (token.rights || token.is_anonymous || copy.has_known_expiry);
}

// No notice announces a change of a token that another datacenter resolves.
bool grant_table::is_recent(const token_state& token, instant now) const {
  return token.rights &&
         (!token.has_acls() ||
          now - token.confirmed_at <=
              std::max<span>(token_ttl_, std::chrono::seconds(1)));
}

void grant_table::each(const std::function<void(token_state&)>& visit) const {
  for (const auto& [digest, token] : by_digest_)
    visit(*token);
}

void grant_table::forget_indexes() {
  for (const auto& [digest, token] : by_digest_)
    token->through = 0;
}

} // namespace praetor::actors
