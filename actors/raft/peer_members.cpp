// What a Raft peer tells operators of the cluster, and how they change it.

#include "actors/base/log_line.hpp"
#include "actors/raft/peer.hpp"
#include "actors/raft/peers_file.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "protocol/base/errors.hpp"

namespace praetor::actors {
namespace {

raft::health_limits limits_of(const storage::state& state) {
  raft::health_limits limits;
  if (auto& wanted = state.autopilot) {
    limits.silence_max = wanted->last_contact_threshold;
    limits.lag_max = wanted->max_trailing_logs;
  }
  return limits;
}

// Where it is and what it is called, as far as we know.
void name_server(const raft_peer_state& state, server_view& seen) {
  auto found = state.neighbours.find(seen.id);
  if (seen.id == state.core->chosen().self) {
    seen.name = state.own_name;
    seen.address = state.own_address;
  } else if (found != state.neighbours.end()) {
    seen.name = found->second.name;
    seen.address = found->second.address;
  }
}

server_view view_of(const raft_peer_state& state, const node_id& id,
                    bool votes) {
  auto& core = *state.core;
  auto now = state.time->now();
  server_view seen;
  seen.id = id;
  name_server(state, seen);
  seen.votes = votes;
  seen.leads = id == core.leader();
  bool own = id == core.chosen().self;
  auto follower = core.followers().find(id);
  if (own) {
    seen.last_term = core.entries().last_term();
    seen.last_index = core.last_index();
  } else if (follower != core.followers().end()) {
    seen.last_index = follower->second.match;
    auto of = core.entries().term_at(seen.last_index);
    seen.last_term = of.value_or(term{});
    seen.silent_for = raft::silence_of(core, id, now).value_or(span::max());
  }
  if (auto* found = state.health.of(id)) {
    seen.healthy = found->healthy;
    seen.stable_for = now - found->since;
  }
  return seen;
}

std::string names_of(const raft_peer_state& state,
                     const std::vector<node_id>& ids) {
  std::string text;
  for (auto& id : ids) {
    server_view one;
    one.id = id;
    name_server(state, one);
    text += " " + (one.name.empty() ? id : one.name);
  }
  return text;
}

} // namespace

error bootstrap(raft_peer_ptr self, const std::vector<node_id>& voters) {
  auto ok =
      self->state.core->bootstrap({voters, {}}, draw_generation(self->state));
  perform(self);
  tick_soon(self); // it stands for election at once
  return ok ? error{errc::ok, {}} : ok.failure();
}

caf::typed_response_promise<error> transfer(raft_peer_ptr self,
                                            const node_id& to) {
  auto promise = self->make_response_promise<error>();
  // A slow successor can still take over after the leader has resumed writes.
  constexpr span late_takeover_wait = std::chrono::seconds(2);
  if (auto ok = self->state.core->transfer_leadership(to); ok)
    self->state.transfers.push_back(
        {promise, self->state.core->current_term(),
         self->state.time->now() + late_takeover_wait});
  else
    promise.deliver(ok.failure());
  perform(self);
  return promise;
}

void conclude_transfers(raft_peer_state& state) {
  std::erase_if(state.transfers, [&](auto& pending) {
    auto& [promise, in_term, deadline] = pending;
    if (state.core->current_term() != in_term)
      promise.deliver(error{errc::ok, {}});
    else if (!state.core->is_transferring() && state.time->now() >= deadline)
      promise.deliver(fail(errc::in_doubt,
                           "failed to transfer leadership: the other "
                           "server did not take over in time"));
    else
      return false;
    return true;
  });
}

void observe_health(raft_peer_ptr self) {
  auto& state = self->state;
  auto now = state.time->now();
  if (now < state.health_due)
    return;
  state.health_due = now + health_interval;
  auto newest = state.readers->state.newest();
  state.health.observe(*state.core, limits_of(*newest), now);
  measure_cluster(self);
}

void watch_disk(raft_peer_ptr self) {
  auto& state = self->state;
  if (state.time->now() < state.disk_due)
    return;
  state.disk_due = instant::max(); // the disk may take its time
  auto look_again = [=] {
    self->state.disk_due = self->state.time->now() + disk_interval;
  };
  request(self, state.writer, at::read::value)
      .then(
          [=](const storage::disk_space& room) {
            look_again();
            auto& readers = *self->state.readers;
            bool before = readers.disk.is_nearly_full();
            bool now = storage::is_nearly_full(room, before);
            readers.disk.set_space(room, now);
            if (now && !before)
              log::warn("agent.raft: the disk of the Raft log is nearly full: "
                        "free_mb={} total_mb={}. When it is full, this server "
                        "rejects writes until space is freed",
                        room.free >> 20, room.total >> 20);
            if (before && !now)
              log::info("agent.raft: the disk of the Raft log has enough free "
                        "space again: free_mb={}",
                        room.free >> 20);
          },
          [=](caf::error&) { look_again(); });
}

void warn_without_leader(raft_peer_ptr self) {
  auto& state = self->state;
  auto& core = *state.core;
  if (!core.leader().empty() || !core.may_stand() ||
      state.readers->raft.is_superseded()) {
    state.leaderless_since.reset();
    return;
  }
  auto now = state.time->now();
  if (!state.leaderless_since) {
    state.leaderless_since = now;
    state.leaderless_due = now + leaderless_patience;
  }
  if (now < state.leaderless_due)
    return;
  state.leaderless_due = now + leaderless_interval;
  auto& voters = core.members().voters;
  log::warn(
      "agent.raft: no leader for {} s: {} of these servers must be running and "
      "able to reach one another:{}. If too many are permanently lost, see "
      "'praetor recover -h' or raft/{} in the data directory",
      std::chrono::duration_cast<std::chrono::seconds>(now -
                                                       *state.leaderless_since)
          .count(),
      voters.size() / 2 + 1, names_of(state, voters), peers_info_name);
}

cluster_view view_members(raft_peer_ptr self, bool stale) {
  auto& state = self->state;
  cluster_view seen;
  if (!stale && !state.core->is_leader()) {
    seen.failure = no_leader();
    return seen;
  }
  // Until a leader is heard after a start, only what the snapshot has is known
  // to be committed, and the members may all have changed since.
  auto& core = *state.core;
  auto& members =
      core.leader().empty() ? core.members() : core.committed_members();
  for (auto& id : members.voters)
    seen.servers.push_back(view_of(state, id, true));
  for (auto& id : members.nonvoters)
    seen.servers.push_back(view_of(state, id, false));
  std::sort(seen.servers.begin(), seen.servers.end(),
            [](auto& a, auto& b) { return a.id < b.id; });
  return seen;
}

caf::typed_response_promise<error>
change_members(raft_peer_ptr self, const raft::membership_change& wanted) {
  auto& state = self->state;
  auto promise = self->make_response_promise<error>();
  if (!state.core->is_leader()) {
    promise.deliver(no_leader());
    return promise;
  }
  auto at = state.core->change_membership(wanted);
  if (at) {
    log::info("agent.raft: updating configuration: command={} server-id={}",
              raft::to_text(wanted.kind), wanted.who);
    state.changes.push_back({*at, state.core->current_term(), promise});
  } else {
    promise.deliver(at.failure());
  }
  perform(self);
  return promise;
}

void answer_changers(raft_peer_ptr self) {
  auto& core = *self->state.core;
  std::erase_if(self->state.changes, [&](pending_change& one) {
    auto in_log = core.entries().term_at(one.index);
    bool is_replaced = in_log && *in_log != one.in_term;
    if (!is_replaced && core.commit_index() >= one.index) {
      one.whom.deliver(error{errc::ok, {}});
      return true;
    }
    if (!is_replaced && core.is_leader())
      return false;
    one.whom.deliver(
        fail(errc::in_doubt, "leadership lost while committing log"));
    return true;
  });
}

} // namespace praetor::actors
