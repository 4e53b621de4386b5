// A revoked host remains a member until the gossip key is replaced. Meanwhile,
// the leader keeps it out of the catalog and out of Raft.

#include "actors/gossip/member_reconciler.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "protocol/model/enrollment/rotation.hpp"
#include "storage/state/enrollment/table.hpp"

#include <algorithm>

namespace praetor::actors {

bool is_barred_from_raft(const storage::state& state, const std::string& name) {
  auto host = storage::find_host_by_name(state, name);
  if (!host)
    return false;
  auto progress = model::rotation_of(*state.enrollment->trust);
  return host->revoked_at != 0 ||
         std::ranges::count(progress.revoking, host->id) > 0;
}

bool evict_if_revoked(member_reconciler_ptr self, const storage::state& state,
                      const gossip::member& member) {
  auto host = storage::find_host_by_name(state, member.name);
  if (!host || host->revoked_at == 0)
    return false;
  // A live member would refute this.
  if (!gossip::is_present(member) && self->state.prober &&
      !is_of_other_generation(self->state, member))
    request(self, self->state.prober, at::remove::value,
            gossip_force_leave{.name = member.name, .prune = true})
        .then([](const error&) {}, [](caf::error&) {});
  return true;
}

void mark_revoked_members(member_reconciler_state& state) {
  auto newest = state.readers->state.newest();
  const auto* trust = storage::trust_of(*newest);
  if (!state.leads || trust == nullptr)
    return;
  if (std::exchange(state.restore_index, newest->restored) != newest->restored)
    state.reconcile_due = {};
  else if (state.trust_generation == trust->generation)
    return;
  state.trust_generation = trust->generation;
  newest->enrollment->last_revoked.each(
      "", [&](const auto& name, const auto& host) {
        if (state.members.contains(host->node))
          state.dirty.insert(host->node);
        else if (storage::member_check(newest->catalog, name) &&
                 storage::find_host_by_name(*newest, name) == host)
          state.unlisted[name] = member_return_time_max;
        return true;
      });
}

} // namespace praetor::actors
