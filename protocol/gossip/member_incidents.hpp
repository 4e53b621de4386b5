#pragma once

// Problems that the member list does not show: servers that were removed after
// they failed, and agents that claim the name of another member.

#include "protocol/gossip/output.hpp"

#include <map>
#include <set>

namespace praetor::gossip {

/// The tag of a member while ACLs block its anti-entropy sync. Such an agent
/// may have no token with which it could report that to a server.
inline constexpr const char* sync_blocked_tag = "acl_blocked";

class member_incidents {
public:
  /// A claimant that keeps running repeats its claim in every push/pull.
  static constexpr span conflict_lifetime = std::chrono::minutes(10);
  static constexpr std::size_t conflicts_max = 64;

  void on_event(const event& event, instant now);

  /// The servers that failed and then left, until they rejoin or are reaped.
  const std::set<std::string>& lost_servers() const { return lost_; }
  std::vector<conflict> name_conflicts(instant now) const;

private:
  struct recent_conflict {
    conflict claim;
    instant last_seen;
    /// The claim is an outdated rumor of a member's former address.
    bool is_outdated = false;
  };

  void on_member_change(const member_change& update, instant now);
  void note_conflict(const conflict& claim, instant now, bool is_outdated);

  std::set<std::string> failed_servers_;
  std::set<std::string> lost_;
  std::map<std::string, endpoint> addresses_; // by member name
  std::vector<recent_conflict> conflicts_;
};

} // namespace praetor::gossip
