#include "protocol/raft/autopilot.hpp"

#include <algorithm>

namespace praetor::raft {
namespace {

using presence = seen_server::presence;
using known_servers = std::vector<known_server>;
using seen_servers = std::vector<seen_server>;

/// What became of a server of Raft's configuration.
enum class fate {
  present,
  left,
  replaced, // another server has its name: its disk was lost, or it is new
  failed,
  stranger, // a member of another cluster
  unknown,  // to gossip
};

const seen_server* find_seen(const seen_servers& seen, const node_id& id) {
  auto found = std::find_if(seen.begin(), seen.end(),
                            [&](auto& one) { return one.id == id; });
  return found == seen.end() ? nullptr : &*found;
}

fate fate_of(const known_server& one, const seen_servers& seen) {
  if (one.is_self)
    return fate::present;
  auto* there = find_seen(seen, one.id);
  if (there && there->is_of_other_cluster && !one.votes)
    return fate::stranger;
  if (there)
    return there->state == presence::alive    ? fate::present
           : there->state == presence::failed ? fate::failed
                                              : fate::left;
  auto has_name = [&](auto& other) {
    return !one.name.empty() && other.name == one.name &&
           other.state == presence::alive;
  };
  return std::any_of(seen.begin(), seen.end(), has_name) ? fate::replaced
                                                         : fate::unknown;
}

/// Whether the leader, too, has not heard it for so long.
bool is_silent(const known_server& one, span at_least) {
  return !one.healthy && one.stable_for >= at_least;
}

/// Those that are not coming back. They can never vote again, so the cluster
/// has its majority without them, and needs fewer servers for the next one.
/// First those that are silent already: the others may be needed for that.
const known_server* find_gone(const known_servers& known,
                              const seen_servers& seen) {
  const known_server* found = nullptr;
  for (auto& one : known) {
    auto what = fate_of(one, seen);
    if (!one.healthy && (what == fate::left || what == fate::replaced))
      return &one;
    if (!found && (what == fate::left || what == fate::stranger))
      found = &one;
  }
  return found;
}

bool is_lost(const known_server& server, const seen_servers& seen) {
  auto what = fate_of(server, seen);
  return what == fate::failed || what == fate::unknown;
}

/// A failed voter without whose removal the cluster would have no quorum once
/// `leaving` is gone. `leaving` is still there to commit that removal.
const known_server* find_obstacle(const known_server& leaving,
                                  const known_servers& known,
                                  const seen_servers& seen) {
  std::size_t remaining = 0, lost = 0;
  const known_server* found = nullptr;
  for (auto& server : known) {
    if (!server.votes || &server == &leaving)
      continue;
    ++remaining;
    if (!server.healthy && is_lost(server, seen)) {
      ++lost;
      found = &server;
    }
  }
  return leaving.votes && 2 * lost >= remaining ? found : nullptr;
}

const known_server* find_failed(const autopilot_rules& rules,
                                const known_servers& known,
                                const seen_servers& seen) {
  std::size_t voters = 0, lost = 0;
  for (auto& server : known) {
    voters += server.votes;
    lost += server.votes && is_lost(server, seen);
  }
  // When half of the servers fail at once, a cut network is likelier than dead
  // machines, and the servers will be back.
  if (2 * lost >= voters)
    return nullptr;
  const bool has_spare_voters =
      voters >= lost + std::max(rules.voters_min, voters_kept_min);
  for (auto& server : known)
    if ((has_spare_voters || !server.votes) && is_lost(server, seen) &&
        is_silent(server, rules.patience))
      return &server;
  return nullptr;
}

/// Whether this server lives and no other one of the configuration has its
/// name. Until its predecessor is removed it waits: else both would count.
bool may_join(const seen_server& one, const known_servers& known) {
  return one.state == presence::alive && !one.stays_out &&
         !one.is_of_other_cluster &&
         std::none_of(known.begin(), known.end(), [&](auto& other) {
           return other.id != one.id && !one.name.empty() &&
                  other.name == one.name;
         });
}

bool is_known(const seen_server& one, const known_servers& known) {
  return std::any_of(known.begin(), known.end(),
                     [&](auto& other) { return other.id == one.id; });
}

bool may_vote(const autopilot_rules& rules, const known_server& one,
              const known_servers& known, const seen_servers& seen) {
  auto* there = find_seen(seen, one.id);
  return !one.votes && one.healthy && one.stable_for >= rules.stabilization &&
         there && !there->never_votes && may_join(*there, known);
}

/// A silent voter that is no member and that this leader has never met. Its
/// name is unknown, so any newcomer may be its successor.
const known_server* find_forgotten(const autopilot_rules& rules,
                                   const known_servers& known,
                                   const seen_servers& seen) {
  for (auto& one : known)
    if (one.votes && one.name.empty() && fate_of(one, seen) == fate::unknown &&
        is_silent(one, rules.patience))
      return &one;
  return nullptr;
}

} // namespace

std::optional<membership_change> next_change(const autopilot_rules& rules,
                                             const known_servers& known,
                                             const seen_servers& seen) {
  if (auto* gone = find_gone(known, seen)) {
    auto* first =
        rules.removes_failed ? find_obstacle(*gone, known, seen) : nullptr;
    return membership_change{change_kind::remove, (first ? first : gone)->id};
  }
  if (auto* failed =
          rules.removes_failed ? find_failed(rules, known, seen) : nullptr)
    return membership_change{change_kind::remove, failed->id};
  for (auto& one : seen)
    if (!is_known(one, known) && may_join(one, known))
      return membership_change{change_kind::add_nonvoter, one.id};
  for (auto& one : known)
    if (may_vote(rules, one, known, seen)) {
      auto* before = find_forgotten(rules, known, seen);
      return before ? membership_change{change_kind::remove, before->id}
                    : membership_change{change_kind::promote, one.id};
    }
  return std::nullopt;
}

bool has_quorum_without(const node_id& removed, const known_servers& known) {
  std::size_t remaining = 0, silent = 0;
  for (auto& server : known)
    if (server.votes && server.id != removed) {
      ++remaining;
      silent += !server.is_self && is_silent(server, removal_silence_min);
    }
  return silent == 0 || 2 * silent < remaining;
}

std::vector<std::string> to_forget(const autopilot_rules& rules,
                                   const known_servers& known,
                                   const seen_servers& seen) {
  std::vector<std::string> found;
  for (auto& one : seen)
    if (rules.removes_failed && one.state == presence::failed &&
        !is_known(one, known) && !one.has_sessions)
      found.push_back(one.name);
  return found;
}

} // namespace praetor::raft
