// The leader tells the journal of elections and of changes of Raft's members.

#include "actors/raft/peer.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

model::raft_server describe_server(const raft_peer_state& state,
                                   const model::roster& before,
                                   const node_id& id) {
  // A server that is down keeps the name that an earlier leader knew.
  auto known = std::ranges::find(before.servers, id, &model::raft_server::id);
  auto made = known == before.servers.end() ? model::raft_server{id} : *known;
  auto take = [&](const std::string& name, const std::string& address) {
    made.name = name.empty() ? made.name : name;
    made.address = address.empty() ? made.address : address;
  };
  if (id == state.core->chosen().self)
    take(state.own_name, state.own_address);
  else if (auto found = state.neighbours.find(id);
           found != state.neighbours.end())
    take(found->second.name, found->second.address);
  made.is_voter = state.core->committed_members().is_voter(id);
  return made;
}

model::roster roster_of(const raft_peer_state& state,
                        const model::roster& before) {
  model::roster made;
  auto& members = state.core->committed_members();
  for (auto* some : {&members.voters, &members.nonvoters})
    for (auto& id : *some)
      made.servers.push_back(describe_server(state, before, id));
  auto now = state.core->current_term().value;
  made.leader = before.leader.in_term == now
                    ? before.leader
                    : describe_server(state, before, state.core->chosen().self);
  made.leader.in_term = now;
  return made;
}

} // namespace

bool note_roster(raft_peer_ptr self) {
  auto& state = self->state;
  if (!state.leads) {
    state.roster_noted = {}; // another leader may replace that entry
    state.roster_seen.reset();
  }
  if (!state.leads || state.refused_save)
    return false;
  auto newest = state.readers->state.newest();
  auto& journal = newest->journal;
  if (newest->applied < state.roster_noted.value ||
      (state.roster_seen && state.roster_seen == journal.shared_roster()))
    return false;
  model::journal_note note{{}, false};
  if (state.wall) {
    note = {roster_of(state, journal.roster())};
    if (note.now == journal.roster()) {
      state.roster_seen = journal.shared_roster();
      return false;
    }
  } else {
    // Once in a term: a server with other settings would begin it again.
    auto now = state.core->current_term();
    if (!journal.is_kept() || std::exchange(state.journal_ended, now) == now)
      return false;
  }
  auto index =
      append_own(state, std::move(note), state.wall ? state.wall() : 0);
  if (index)
    state.roster_noted = *index;
  return index.has_value();
}

} // namespace praetor::actors
