// Counts the faults of a world, with the situations in which they occur.

#include "actors/sim/world.hpp"

#include <set>

namespace praetor::actors::sim {

void world::note_situations(const char* fault) {
  using enum situation;
  std::set<situation> now = {any};
  auto note = [&](bool is_so, situation which) {
    if (is_so)
      now.insert(which);
  };
  std::size_t leaders = 0;
  for (auto& one : nodes_) {
    auto* core = one->core();
    note(!core, server_down);
    note(one->is_paused(), paused);
    note(one->disk.room().has_value(), disk_full);
    for (auto& other : nodes_)
      note(net_->is_cut(one->number(), other->number()), cut);
    if (!core)
      continue;
    bool leads = core->is_leader();
    leaders += leads ? 1 : 0;
    note(!leads && core->current_role() != raft::role::follower, election);
    note(leads && core->is_transferring(), transfer);
    note(leads && core->last_index() > core->commit_index(), uncommitted);
    note(core->last_index() > core->saved_index(), unsaved);
    note(core->reads_waiting() > 0, reads);
    for (auto& [id, follower] : core->followers())
      note(follower.how == raft::sending::snapshot, snapshot);
  }
  note(leaders == 0, no_leader);
  note(leaders > 1, two_leaders);
  for (auto one : now)
    kept.counts.covered.count(fault, one);
}

void world::note_fault(const char* name, const std::string& detail) {
  ++kept.counts.faults[name];
  note_situations(name);
  if (on_fault)
    on_fault(name);
  kept.note(time.now(), '!', kept.counts.faults[name]);
  kept.line(time.now(), [&] {
    return "fault: " + std::string(name) + (detail.empty() ? "" : " ") + detail;
  });
}

} // namespace praetor::actors::sim
