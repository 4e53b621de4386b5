#include "protocol/model/enrollment/founding.hpp"

#include "protocol/model/enrollment/rotation.hpp"

#include <algorithm>
#include <utility>

namespace praetor::model {

std::string encode_ballot(const founding_ballot& ballot) {
  return ballot.voter + " " + ballot.candidate;
}

std::optional<founding_ballot> decode_ballot(std::string_view bytes) {
  const auto space = bytes.find(' ');
  if (space == 0 || space == std::string_view::npos)
    return {};
  return founding_ballot{std::string(bytes.substr(0, space)),
                         std::string(bytes.substr(space + 1))};
}

founding_ballot founding_election::vote(const std::string& candidate,
                                        instant now) {
  if (voted_for_.empty() || now >= vote_ends_at_ ||
      (voted_for_ == candidate && vote_ends_at_ != instant::max())) {
    voted_for_ = candidate;
    vote_ends_at_ = now + founding_vote_time;
  }
  return {id_, voted_for_};
}

bool founding_election::begin_round(instant now) {
  round_began_at_ = now;
  voters_.clear();
  votes_.clear();
  abstainers_.clear();
  return is_candidate_;
}

void founding_election::record(const std::string& address,
                               const std::optional<founding_ballot>& ballot) {
  if (!ballot) {
    abstainers_.push_back(address);
    return;
  }
  voters_.insert(ballot->voter);
  votes_.insert(ballot->candidate);
}

status founding_election::check_round() const {
  if (!abstainers_.empty())
    return fail(errc::unavailable, "waiting for " +
                                       abbreviate_hosts(abstainers_) +
                                       ", which may have the cluster's data");
  if (voters_.size() < servers_)
    return fail(
        errc::unavailable,
        "waiting for " + std::to_string(servers_) +
            " servers; the addresses of the token and of retry_join lead to " +
            std::to_string(voters_.size()));
  auto is_for_rival = [&](const auto& id) { return !id.empty() && id != id_; };
  if (*voters_.begin() != id_ || std::ranges::any_of(votes_, is_for_rival))
    return fail(errc::unavailable,
                "waiting for another server to create the cluster");
  return {};
}

status founding_election::end_round(instant now) {
  auto ok = check_round();
  const bool has_asked = std::exchange(is_candidate_, ok.has_value());
  if (!ok)
    return ok;
  if (!has_asked || votes_.contains("") ||
      now - round_began_at_ > founding_vote_time / 3)
    return fail(errc::unavailable, "waiting for the servers' votes");
  vote_ends_at_ = instant::max();
  return {};
}

std::vector<enrollment_change> founding_changes(const host_identity& founder) {
  std::vector<enrollment_change> changes{
      trust_create{founder.trust, founder.host}};
  for (const auto& token : founder.first_tokens)
    changes.emplace_back(join_token_create{token});
  return changes;
}

} // namespace praetor::model
