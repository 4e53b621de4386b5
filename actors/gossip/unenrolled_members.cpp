// Every client agent has the gossip key, so in an enrolled cluster the key
// alone does not put a member into the catalog.

#include "actors/gossip/member_reconciler.hpp"
#include "actors/gossip/member_tags.hpp"
#include "http/pki/host_certificates.hpp"
#include "protocol/model/enrollment/rotation.hpp"
#include "storage/state/enrollment/table.hpp"

namespace praetor::actors {
namespace {

constexpr job_kind unenrolled_members_job{
    .name = "enrollment-members",
    .problem = "Members have the gossip key but are not enrolled, as seen",
    .advice = "Run 'praetor cluster join' on them, or lock them out with: "
              "praetor cluster rotate-gossip-key",
    .is_leader_only = true};

} // namespace

bool is_unenrolled(const member_reconciler_state& state,
                   const gossip::member& member) {
  if (!state.is_enrolled || is_server(member))
    return false;
  auto newest = state.readers->state.newest();
  auto id = tag(member, "id");
  // An agent that is configured by hand has no proof. It registers its own
  // node, which needs a certificate and a token.
  if (auto node = newest->catalog.node(member.name);
      node && !id.empty() && node->id == id && node->address == member.at.host)
    return false;
  auto host = storage::find_host_by_name(*newest, member.name);
  auto proof = tag(member, host_proof_tag);
  return !host || proof.empty() ||
         proof != http::membership_proof(*host, id, member.at.host);
}

void review_unenrolled(member_reconciler_state& state) {
  if (!state.leads || !state.is_enrolled)
    return;
  std::vector<std::string> live;
  std::erase_if(state.unenrolled, [&](const std::string& name) {
    auto member = state.members.find(name);
    if (member == state.members.end())
      return true;
    if (!is_unenrolled(state, member->second)) {
      state.unlisted.erase(model::fold(name));
      state.dirty.insert(name);
      return true;
    }
    if (gossip::is_present(member->second))
      live.push_back(name);
    return false;
  });
  if (live.empty())
    state.readers->jobs.succeed(unenrolled_members_job);
  else
    state.readers->jobs.fail(unenrolled_members_job,
                             model::abbreviate_hosts(std::move(live)));
}

} // namespace praetor::actors
