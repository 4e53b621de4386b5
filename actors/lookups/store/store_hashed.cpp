// How copies stay current while their token's secret is unknown.

#include "actors/lookups/store/answer_store.hpp"

namespace praetor::actors {

// Without notices, a copy is refreshed only with its token's secret.
bool answer_store::can_refresh(const stored_copy& copy) const {
  return copy.token->secret || (copy.topic && copy.kind() != copy_kind::dns &&
                                !copy.lacks_witness && notices_.is_supported());
}

std::shared_ptr<const hashed_token>
answer_store::hashed_token_for(const stored_copy& copy, instant now) const {
  const auto& token = *copy.token;
  hashed_token hashed{.node_id = settings_.node_id,
                      .digest = token.digest,
                      .topic = static_cast<std::uint32_t>(token.topic),
                      .witnesses = {dns_token_}};
  auto& witnesses = hashed.witnesses;
  for (const bool has_equal_rights : {true, false})
    for (const auto* other : copy.topic->copies) {
      if (witnesses.size() == hashed_token::witnesses_max)
        break;
      if (const auto& witness = *other->token;
          witness.secret && witness.rights > token_grant::no_acls &&
          (witness.rights == token.rights) == has_equal_rights &&
          now < witness.valid_until &&
          std::ranges::count(witnesses, *witness.secret) == 0)
        witnesses.push_back(*witness.secret);
    }
  return std::make_shared<const hashed_token>(std::move(hashed));
}

// A server that ignores the hash responds for the anonymous token, which is
// right only while ACLs are disabled.
bool answer_store::accept_hashed(const stored_read& read, int status,
                                 const reply_facts& facts) {
  auto& token = *read.token;
  if (status != hashed_token::refused_status)
    return facts.token_topic ||
           (facts.grant && facts.grant->rights == token_grant::no_acls);
  if (auto* copy = copies_.find(token, read.request.key);
      copy && copy->topic->witness_changes == read.witness_changes)
    copy->lacks_witness = copy->topic->has_refusals = true;
  return false;
}

// Only a new token or new permissions can make a difference to a refusal.
void answer_store::note_witness(stored_copy& copy, instant now) {
  const auto generation = copy.rights.generation;
  if (!copy.topic || !copy.token->secret ||
      std::exchange(copy.witnessed, generation) == generation)
    return;
  auto& topic = *copy.topic;
  ++topic.witness_changes;
  if (!std::exchange(topic.has_refusals, false))
    return;
  for (auto* other : topic.copies)
    if (std::exchange(other->lacks_witness, false))
      review(*other, now);
}

void answer_store::set_dns_token(const std::string& token) {
  const std::scoped_lock lock(mutex_);
  token_for(token);
  if (std::exchange(dns_token_, token) == token)
    return;
  copies_.each([&](stored_copy& copy) {
    copy.lacks_witness = false;
    if (copy.topic)
      ++copy.topic->witness_changes;
  });
  must_review_ = true;
  wake_by(instant::min());
}

} // namespace praetor::actors
