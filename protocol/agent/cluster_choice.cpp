#include "protocol/agent/cluster_choice.hpp"

#include <algorithm>

namespace praetor::agent {
namespace {

// A cluster of generation zero gains an ID, but never loses it.
bool is_same_cluster(const model::cluster_identity& known,
                     const model::cluster_identity& seen) {
  return known.id.matches(seen.id) &&
         (seen.id.key() != 0 || known.id.key() == 0);
}

// The backup that was restored may predate a recovery or a restore of `known`.
bool continues(const model::cluster_identity& seen,
               const model::cluster_identity& known) {
  const auto is_source = [&](const auto& id) { return seen.descends_from(id); };
  return is_source(known.id) ||
         (!seen.restored_from.empty() &&
          (std::ranges::any_of(known.recovered_from, is_source) ||
           std::ranges::any_of(known.restored_from, is_source)));
}

} // namespace

void cluster_choice::use(const model::cluster_identity& identity) {
  known_ = identity;
  std::erase(rivals_, identity.id.key());
  is_rejecting_ = false;
}

cluster_verdict cluster_choice::observe(const shown_cluster& seen,
                                        std::optional<span> leaderless_for,
                                        bool is_strict) {
  const auto& identity = seen.identity;
  const bool is_restored = !identity.restored_from.empty();
  if (!known_ || is_same_cluster(*known_, identity)) {
    if (seen.has_leader || !known_ || known_->id != identity.id)
      use(identity);
    if (seen.is_confirmed || is_restored)
      former_.reset();
    return cluster_verdict::own;
  }
  if (!seen.has_leader)
    return cluster_verdict::unused;
  if (former_ && is_same_cluster(*former_, identity)) {
    former_.reset();
    use(identity);
    return cluster_verdict::replacement;
  }
  const bool is_rival = std::ranges::count(rivals_, identity.id.key()) > 0;
  if (!leaderless_for || (is_rival && *leaderless_for < rival_wait))
    return cluster_verdict::unused;
  const auto home = former_.value_or(*known_);
  // Each of these accepts our tokens, but lacks writes that we have seen: an
  // ancestor, and a copy that was made while our generation went on.
  const bool is_outdated =
      home.descends_from(identity.id) ||
      (is_rival && (is_restored || !identity.recovered_from.empty()));
  const bool is_successor = !is_outdated && continues(identity, home);
  if (is_successor || seen.is_confirmed) {
    former_.reset();
  } else if (is_outdated || is_strict) {
    is_rejecting_ = true;
    return cluster_verdict::rejected;
  } else {
    former_ = home;
  }
  const bool has_own_data = known_->id == home.id;
  use(identity);
  return is_successor && has_own_data ? cluster_verdict::successor
                                      : cluster_verdict::replacement;
}

void cluster_choice::note_rival(std::uint64_t key) {
  if (key == 0 || std::ranges::count(rivals_, key) > 0)
    return;
  if (rivals_.size() == rivals_max)
    rivals_.erase(rivals_.begin());
  rivals_.push_back(key);
}

void cluster_choice::write(byte_writer& output) const {
  for (const auto* cluster : {&known_, &former_})
    output.bytes(*cluster ? encode_cluster_identity(**cluster) : std::string());
  output.varint(rivals_.size());
  for (const auto key : rivals_)
    output.u64(key);
}

std::optional<cluster_choice> cluster_choice::read(byte_reader& input) {
  cluster_choice choice;
  for (auto* cluster : {&choice.known_, &choice.former_})
    if (const auto encoded = input.view(); !encoded.empty()) {
      auto identity = model::decode_cluster_identity(encoded);
      if (!identity)
        return std::nullopt;
      *cluster = *std::move(identity);
    }
  for (auto count = input.varint(); count > 0 && !input.failed(); --count)
    choice.note_rival(input.u64());
  return input.failed() ? std::nullopt : std::optional(std::move(choice));
}

} // namespace praetor::agent
