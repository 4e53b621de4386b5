#pragma once

// Elects the server that creates the cluster, among those that have the same
// generated token and no data. No I/O.
//
// In each round, a server tries to join at every address. Servers without a
// cluster respond with a ballot. The election must be unanimous, because a
// silent server may have the cluster's data. The lowest ID becomes a candidate,
// and collects the votes in the next round. A vote is binding for some time, so
// that servers that discover different peers cannot both win.

#include "protocol/model/enrollment/identity.hpp"

#include <set>

namespace praetor::model {

/// Time for the winner to start its agent and to enroll the voters.
inline constexpr span founding_vote_time = std::chrono::seconds(30);

struct founding_ballot {
  std::string voter;     // host IDs
  std::string candidate; // empty: the vote is free
};
std::string encode_ballot(const founding_ballot& ballot);
std::optional<founding_ballot> decode_ballot(std::string_view bytes);

class founding_election {
public:
  founding_election(std::string id, std::uint64_t servers)
      : id_(std::move(id)), servers_(servers) {}

  /// Responds to a server, which may be this one. `candidate` is its ID if it
  /// asks for the vote, and otherwise empty.
  founding_ballot vote(const std::string& candidate, instant now);

  /// Returns whether the round's requests ask for votes.
  bool begin_round(instant now);
  /// Nothing stands for any response but a ballot, and for silence.
  void record(const std::string& address,
              const std::optional<founding_ballot>& ballot);
  /// Succeeds if this server has won. The error says what it waits for.
  status end_round(instant now);

private:
  status check_round() const;

  std::string id_;
  std::uint64_t servers_;
  std::string voted_for_;
  instant vote_ends_at_;
  bool is_candidate_ = false;

  instant round_began_at_;
  std::set<std::string> voters_;
  std::set<std::string> votes_;
  std::vector<std::string> abstainers_; // addresses
};

/// What the first server stores, in this order.
std::vector<enrollment_change> founding_changes(const host_identity& founder);

} // namespace praetor::model
