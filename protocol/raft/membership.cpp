// Membership changes (thesis, chapter 4). One server at a time is added,
// removed, promoted or demoted, so that a majority of the old voters and one of
// the new always share a server and cannot elect two leaders in one term.

#include "protocol/base/assert.hpp"
#include "protocol/base/errors.hpp"
#include "protocol/raft/core.hpp"

#include <utility>

namespace praetor::raft {

const configuration& core::members() const {
  PRAETOR_ASSERT(!configurations_.empty());
  return configurations_.rbegin()->second;
}

const configuration& core::committed_members() const {
  auto after = configurations_.upper_bound(commit_);
  PRAETOR_ASSERT(after != configurations_.begin());
  return std::prev(after)->second;
}

// A server uses the newest configuration in its log, committed or not (thesis,
// section 4.1).
void core::learn_configuration(const entry& one) {
  if (one.kind != entry_kind::configuration)
    return;
  auto read = decode_configuration(one.bytes());
  PRAETOR_ASSERT(read.has_value());
  configurations_[one.index] = *std::move(read);
  if (role_ == role::leader)
    follow_members(one.index);
}

// Keeps one `progress` for each other member. New ones are probed at the entry
// before `next`.
void core::follow_members(log_index next) {
  PRAETOR_ASSERT(role_ == role::leader);
  auto& followers = lead_.followers;
  std::erase_if(followers,
                [this](auto& each) { return !members().has(each.first); });
  for (auto* ids : {&members().voters, &members().nonvoters})
    for (auto& id : *ids)
      if (id != settings_.self && !followers.contains(id))
        followers[id].next = next;
  for (auto& [id, of] : followers)
    of.is_voter = members().is_voter(id);
  PRAETOR_ASSERT(!followers.contains(settings_.self));
}

std::optional<error>
core::change_obstacle(const membership_change& change) const {
  if (role_ != role::leader)
    return no_leader();
  if (is_transferring())
    return fail(errc::unavailable,
                "Raft: leadership is being transferred to " + lead_.successor);
  // An earlier leader may have appended a change that this log lacks. Both
  // changes together could make two majorities without a common server. Once an
  // entry of this term is committed, no server with that other change can be
  // elected (Ongaro, "bug in single-server membership changes", raft-dev,
  // 2015).
  if (!has_committed_in_term())
    return fail(errc::unavailable,
                "Raft: the leader has not committed an entry in its term yet");
  if (configurations_.rbegin()->first > commit_)
    return fail(errc::unavailable,
                "Raft: the previous membership change is not committed yet");
  if (change.kind != change_kind::promote)
    return {};
  auto found = lead_.followers.find(change.who);
  if (found == lead_.followers.end())
    return {}; // `changed` refuses it: it is no non-voter
  auto lacks = log_.last_index().value - found->second.match.value;
  if (found->second.how != sending::replicate ||
      lacks > settings_.promotion_lag_max)
    return fail(errc::unavailable,
                "Raft: " + change.who + " lags behind by " +
                    std::to_string(lacks) +
                    " entries; the limit for a promotion is " +
                    std::to_string(settings_.promotion_lag_max));
  return {};
}

// The first configuration is an entry of term 1, in which nobody is elected.
// The first election is for term 2, so no leader's entry can conflict with it.
status core::bootstrap(const configuration& first, std::uint64_t generation) {
  if (auto ok = check_configuration(first); !ok)
    return ok;
  if (!first.is_voter(settings_.self))
    return fail(errc::bad_input, "Raft: " + settings_.self +
                                     " is not a voter of the new cluster");
  // A crash between saving term 1 and the entry leaves only the term; then the
  // server may begin again.
  if (log_.last_index().value > 0 || state_.current.value > 1 ||
      !state_.voted_for.empty())
    return fail(errc::conflict,
                "Raft: this server already has Raft state, up to term " +
                    std::to_string(state_.current.value) + ", index " +
                    std::to_string(log_.last_index().value));
  PRAETOR_ASSERT(role_ == role::follower);
  if (state_.current.value == 0)
    enter_term({1}, {});
  enter_generation(generation);
  append(entry_kind::configuration,
         std::make_shared<const std::string>(encode(first)));
  // Nobody else can stand yet, so there is no leader to wait for.
  election_due_ = now_;
  report_change();
  return {};
}

result<log_index> core::change_membership(const membership_change& change) {
  if (auto why = change_obstacle(change))
    return *std::move(why);
  auto next = changed(members(), change);
  if (!next)
    return next.failure();
  PRAETOR_ASSERT(voters_apart(members(), *next) <= 1);
  auto data = std::make_shared<const std::string>(encode(*next));
  return append(entry_kind::configuration, std::move(data));
}

} // namespace praetor::raft
