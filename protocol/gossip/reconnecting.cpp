// Keeps two pools apart when a host of one gets the address of a member of the
// other. It may even get the name, as clouds derive that from the address.
//
// A packet names its recipient, and a state lists it. Before a member returns
// to an address, it sends an empty state, which a member answers with its
// own, and checks who is there. Explicit joins are not checked.

#include "protocol/base/strings.hpp"
#include "protocol/gossip/codec.hpp"
#include "protocol/gossip/core.hpp"

#include <algorithm>

namespace praetor::gossip {
namespace {

/// What a caller finds at the address of the member that it expects.
enum class occupant : std::uint8_t {
  same_pool,
  rebuilt_servers, // a namesake, and the caller has no other server left
  rebuilt_host,    // a namesake that knows no other member
  stranger,
};

const alive* listed_as(const push_pull& state, const std::string& name) {
  for (const auto& listed : state.members)
    if (listed.what.name == name)
      return &listed.what;
  return nullptr;
}

bool has_same_tag(const alive& first, const alive& second, const char* key) {
  return tag_of(first.tags, key) == tag_of(second.tags, key);
}

// A host that has moved to the other pool is no longer alive in ours.
bool shares_member(const push_pull& caller, const push_pull& callee) {
  std::map<std::string_view, const alive*> present;
  for (const auto& [listed, state] : caller.members)
    if (state == claim::alive)
      present.emplace(listed.name, &listed);
  const auto worst = caller.members.size() == 1 ? claim::failed : claim::alive;
  return std::ranges::any_of(callee.members, [&](const auto& listed) {
    auto found = present.find(listed.what.name);
    return listed.state <= worst && found != present.end() &&
           found->second->at == listed.what.at &&
           has_same_tag(*found->second, listed.what, "id");
  });
}

bool has_other_server(const push_pull& caller, const push_pull& callee,
                      const alive& server) {
  return std::ranges::any_of(caller.members, [&](const auto& listed) {
    if (listed.state > claim::suspect ||
        !has_same_tag(listed.what, server, "role") ||
        !has_same_tag(listed.what, server, "dc"))
      return false;
    const auto* namesake = listed_as(callee, listed.what.name);
    return namesake == nullptr || namesake->at != listed.what.at;
  });
}

occupant occupant_of(const alive* expected, const push_pull& caller,
                     const push_pull& callee) {
  const auto* found = expected ? listed_as(callee, expected->name) : nullptr;
  const bool is_namesake = found != nullptr && found->at == expected->at;
  // A saved member list may lack the IDs.
  if ((is_namesake && (tag_of(expected->tags, "id").empty() ||
                       has_same_tag(*found, *expected, "id"))) ||
      shares_member(caller, callee))
    return occupant::same_pool;
  if (!is_namesake)
    return occupant::stranger;
  if (tag_of(found->tags, "role") == "consul" &&
      tag_of(expected->tags, "role") != "node" &&
      !has_other_server(caller, callee, *found))
    return occupant::rebuilt_servers;
  return callee.members.size() == 1 && has_same_tag(*found, *expected, "role")
             ? occupant::rebuilt_host
             : occupant::stranger;
}

// Hosts that restart together may get each other's addresses.
bool has_known_occupant(const push_pull& callee, const endpoint& address,
                        const std::map<std::string, std::string>& ids) {
  return std::ranges::any_of(callee.members, [&](const auto& listed) {
    const auto known = ids.find(listed.what.name);
    return listed.state == claim::alive && listed.what.at == address &&
           known != ids.end() &&
           (known->second.empty() ||
            known->second == tag_of(listed.what.tags, "id"));
  });
}

} // namespace

// -- the receiver -------------------------------------------------------------

recipient core::recipient_of(const member& target) {
  return {static_cast<std::uint32_t>(fnv1a(target.name)),
          static_cast<std::uint32_t>(fnv1a(tag_of(target.tags, "id")))};
}

bool core::is_for_us(const recipient& named, const endpoint& from) const {
  const auto actual = recipient_of(self());
  if (named.name_hash != actual.name_hash)
    return false;
  // The members of our own pool may not have heard of our new ID yet.
  return named == actual ||
         std::ranges::any_of(members_, [&](const auto& entry) {
           return entry.second.at == from && is_present(entry.second);
         });
}

// The answer has no rumours, which would introduce our members to the sender.
void core::reject_packet(const std::vector<message>& messages,
                         const endpoint& from) {
  for (const auto& heard : messages)
    if (const auto* request = std::get_if<ping>(&heard);
        request != nullptr &&
        std::holds_alternative<recipient>(messages.front())) {
      // A rebuilt host stays in use until an exchange of states decides.
      const bool may_be_rebuilt = request->target == name_ &&
                                  members_.size() == 1 &&
                                  !settings_.has_join_addresses;
      out_.packets.push_back(
          {from,
           new_packet() + (may_be_rebuilt
                               ? encode(ack{request->number, {}})
                               : encode(wrong_recipient{request->number}))});
      return;
    }
}

bool core::is_for_us(const push_pull& theirs, const push_pull& ours) const {
  if (theirs.join || theirs.members.empty())
    return true;
  const auto* expected = listed_as(theirs, name_);
  // The sender may know us by a former address that still leads here.
  if (const auto id = tag_of(self().tags, "id");
      expected != nullptr && tag_of(expected->tags, "id") == id)
    return true;
  const auto found = occupant_of(expected, theirs, ours);
  // A host with join addresses may be waiting for the servers of another pool.
  return found == occupant::rebuilt_host ? !settings_.has_join_addresses
                                         : found != occupant::stranger;
}

// -- the caller ---------------------------------------------------------------

ticket core::identify(open_exchange::purpose why, const endpoint& whom,
                      const alive& expected) {
  const auto which =
      open(why, whom, encode_stream(push_pull{}), settings_.stream_timeout);
  open_.at(which).expected = expected;
  return which;
}

result<ticket> core::rejoin(const alive& expected, instant now) {
  enter(now);
  if (auto ok = check_can_join(); !ok)
    return ok.failure();
  remembered_ids_[expected.name] = tag_of(expected.tags, "id");
  const auto which =
      identify(open_exchange::purpose::rejoin, expected.at, expected);
  promise();
  return which;
}

void core::on_identified(ticket which, open_exchange request,
                         result<push_pull> theirs) {
  using enum open_exchange::purpose;
  const bool is_rejoin = request.why == rejoin;
  if (theirs && farewell_ == farewell::none) {
    auto ours = own_state(is_rejoin);
    const auto found =
        is_rejoin && has_known_occupant(*theirs, request.whom, remembered_ids_)
            ? occupant::same_pool
            : occupant_of(&request.expected, ours, *theirs);
    // The other rejoins may yet find a server of our own.
    if (is_rejoin && found == occupant::rebuilt_servers &&
        !request.deferred_answer) {
      request.deferred_answer = *std::move(theirs);
      open_.emplace(which, std::move(request));
      return;
    }
    if (found != occupant::stranger) {
      const auto next =
          open(is_rejoin ? join : sync, request.whom,
               encode_stream(std::move(ours)), settings_.stream_timeout);
      open_.at(next).continues = which;
      return;
    }
    theirs = fail(errc::conflict, "the address of " + request.expected.name +
                                      " belongs to another cluster now");
  }
  auto failure = theirs ? std::string("leaving") : theirs.failure().text;
  if (is_rejoin)
    end_join(which, request.whom, std::move(failure));
  else
    report(note::level::debug, "serf: failed to reconnect to " +
                                   to_text(request.whom) + ": " + failure);
}

void core::resume_rejoins() {
  using enum open_exchange::purpose;
  std::vector<std::pair<ticket, push_pull>> answers;
  for (const auto& [which, request] : open_)
    if (request.deferred_answer)
      answers.emplace_back(which, *request.deferred_answer);
    else if (request.why == rejoin ||
             (request.why == join && request.continues))
      return;
  for (auto& [which, theirs] : answers)
    on_identified(which, std::move(open_.extract(which).mapped()),
                  std::move(theirs));
}

} // namespace praetor::gossip
