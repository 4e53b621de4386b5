// How copies stay current while their token's secret is unknown.

#include "actors/lookups/store/answer_store.hpp"

namespace praetor::actors {

namespace {

// Servers report filtering neither to the anonymous token nor by DNS, nor in a
// sample, whose service is never empty.
bool is_hidden_by_acls(const stored_copy& copy) {
  if (!copy.content || !copy.is_negative)
    return false;
  const auto& response = *copy.content->response();
  return response.status == 403 || copy.token->is_anonymous ||
         copy.kind() == copy_kind::dns || copy.is_sample ||
         std::ranges::count(response.headers,
                            "X-Consul-Results-Filtered-By-ACLs",
                            &http::header::name) > 0;
}

} // namespace

// Without notices, a copy is refreshed only with its token's secret.
bool answer_store::can_refresh(const stored_copy& copy) const {
  return copy.token->secret || (copy.topic && copy.kind() != copy_kind::dns &&
                                !copy.lacks_witness && notices_.is_supported());
}

// A copy that no server would refresh cannot catch up with other tokens, which
// may have seen no more than an empty result. So it answers regardless of them.
void answer_store::note_stranding(stored_copy& copy) {
  if (can_refresh(copy) || !copy.topic || copy.kind() == copy_kind::dns ||
      copy.is_overtaken || std::exchange(copy.is_stranded, true))
    return;
  copy.topic->has_refusals = true;
  // The refresh that ends this state is due even if nothing changes.
  settle(copy);
  copy.is_unverified = true;
  note_change(copy, unsaved_change::content);
}

// What a token has seen does count for all tokens with the same permissions.
void answer_store::overtake_stranded(stored_copy& shown, modify_index index) {
  auto& topic = *shown.topic;
  if (!topic.has_refusals || std::exchange(shown.compared_at, index) == index)
    return;
  const auto& rights = shown.token->rights;
  topic.has_refusals = false;
  for (auto* other : topic.copies) {
    if (other->is_stranded && other->through < index &&
        (other->token == shown.token ||
         (rights && other->token->rights == rights))) {
      other->is_stranded = false;
      other->is_overtaken = true;
      note_change(*other, unsaved_change::content);
    }
    topic.has_refusals |= other->is_stranded || other->lacks_witness;
  }
}

bool answer_store::would_go_back(const stored_copy& copy) const {
  return !copy.is_stranded && is_behind(copy);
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
// Until a server has refused the token as a witness, its data counts for all.
void answer_store::note_witness(stored_copy& copy, instant now) {
  const auto generation = copy.rights.generation;
  if (!copy.topic || !copy.token->secret ||
      std::exchange(copy.witnessed, generation) == generation)
    return;
  auto& topic = *copy.topic;
  ++topic.witness_changes;
  if (!topic.has_refusals)
    return;
  const bool has_no_data = is_hidden_by_acls(copy);
  for (auto* other : topic.copies)
    if (other->lacks_witness || other->is_stranded) {
      other->lacks_witness = false;
      other->is_stranded = other->is_stranded && has_no_data;
      review(*other, now);
    }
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
