// What a Raft peer measures, under Consul's names: how long writes take to be
// committed, how the disk keeps up, and how far the followers are. And, for
// traces, when single writes passed which step.

#include "actors/raft/peer.hpp"
#include "storage/state/catalog/member_catalog.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

constexpr const char* healthy_gauge = "autopilot.healthy";
constexpr const char* tolerance_gauge = "autopilot.failure_tolerance";

// No client waits longer for a write that another server has.
constexpr span write_age_max = std::chrono::hours(1);

bool is_pre_vote_request(const raft::message& message) {
  const auto* request = std::get_if<raft::request_vote>(&message);
  return request != nullptr && request->trial;
}

// Only the leader hears from all servers. A follower uses the health that the
// leader has recorded in the catalog.
tolerance tolerance_at_follower(raft_peer_ptr self) {
  if (self->state.core->leader().empty())
    return {.all_healthy = false};
  auto state = self->state.readers->state.newest();
  auto view = view_members(self, true);
  for (auto& server : view.servers) {
    auto node = state->catalog.node_by_id(server.id);
    auto check =
        node ? state->catalog.check(node->name, storage::alive_check) : nullptr;
    server.healthy = check && check->status == model::check_status::passing;
  }
  return tolerance_of(view);
}

tolerance measure_followers(raft_peer_ptr self) {
  auto view = view_members(self, false);
  // A voter that has never responded has been unhealthy since the election.
  for (const auto& server : view.servers)
    if (server.votes && !server.leads)
      self->state.measured->time("raft.leader.lastContact",
                                 server.silent_for == span::max()
                                     ? server.stable_for
                                     : server.silent_for,
                                 self->state.time->now());
  return tolerance_of(view);
}

} // namespace

void measure_output(raft_peer_ptr self, const raft::output& out) {
  auto& state = self->state;
  if (state.telemetry)
    state.telemetry->on_output(out);
  auto& proposed = state.proposed;
  if (!state.core->is_leader()) {
    // Without a quorum, no election gets beyond its pre-vote.
    if (std::ranges::any_of(out.send, is_pre_vote_request))
      state.measured->count("raft.state.candidate", state.time->now());
    proposed.clear();
    state.followed.clear();
    state.journal.clear();
    return;
  }
  auto now = state.time->now();
  state.journal.committed(state.core->commit_index(), now);
  if (!out.save.empty()) {
    state.measured->count("raft.apply", now, out.save.size());
    proposed.push_back({out.save.back().index, now});
  }
  while (!proposed.empty() &&
         proposed.front().upto <= state.core->commit_index()) {
    state.measured->time("raft.commitTime", now - proposed.front().since, now);
    proposed.pop_front();
  }
}

void measure_save_begin(raft_peer_ptr self, const save_request& what) {
  auto& state = self->state;
  if (state.telemetry)
    state.telemetry->on_save_begin(what.entries);
  state.save_began = state.time->now();
  if (!what.entries.empty())
    state.journal.begin_save(what.entries.back().index, state.save_began);
}

void measure_save(raft_peer_ptr self, const saved& done) {
  auto& state = self->state;
  auto now = state.time->now();
  if (state.telemetry)
    state.telemetry->on_saved(done.upto);
  state.journal.saved(done.upto, now);
  state.measured->time(state.core->is_leader()
                           ? "raft.leader.dispatchLog"
                           : "raft.rpc.appendEntries.storeLogs",
                       now - state.save_began, now);
  auto took = std::chrono::duration_cast<std::chrono::microseconds>(
      now - state.save_began);
  state.measured->smooth("raft.disk.save_us",
                         static_cast<std::uint64_t>(took.count()));
}

void measure_role(raft_peer_ptr self, raft::role now) {
  auto& state = self->state;
  if (state.role == raft::role::follower && now == raft::role::pre_candidate)
    metrics_of(state).count("raft.transition.heartbeat_timeout");
  const auto before = std::exchange(state.role, now);
  if (before == now || now == raft::role::pre_candidate)
    return;
  if (before == raft::role::pre_candidate && now == raft::role::candidate)
    return; // the election was counted with its pre-vote
  auto* name = now == raft::role::leader      ? "raft.state.leader"
               : now == raft::role::candidate ? "raft.state.candidate"
                                              : "raft.state.follower";
  state.measured->count(name, state.time->now());
}

void follow(raft_peer_ptr self, log_index at, const proposal& given) {
  if (!given.followed)
    return;
  auto& state = self->state;
  // As in the journal, entries take the place of what was there.
  state.followed.erase(state.followed.lower_bound(at), state.followed.end());
  state.followed.emplace(at, given.followed);
  state.journal.propose(at, state.time->now());
}

proposal with_origin(raft_peer_ptr self, proposal given,
                     const tracing::write_origin& from) {
  auto& state = self->state;
  if (!state.traces || !from.from.has_trace() || from.from.span_id == 0)
    return given;
  given.followed = std::make_shared<tracing::followed_write>();
  given.followed->from = from.from;
  given.followed->began =
      state.time->now() - std::clamp(from.age, span{}, write_age_max);
  given.followed->is_remote = true;
  return given;
}

void measure_applied(raft_peer_ptr self, log_index at) {
  auto& state = self->state;
  if (state.followed.empty())
    return;
  auto found = state.followed.extract(at);
  if (found.empty())
    return;
  auto& write = *found.mapped();
  auto now = state.time->now();
  auto steps = state.journal.finish(at, now);
  steps.was_held = write.steps.was_held;
  write.steps = steps;
  if (write.is_remote && state.traces->is_slow(now - write.began))
    state.traces->add(tracing::spans_of(write, state.traces->next_seed()), now);
}

void measure_cluster(raft_peer_ptr self) {
  auto& state = self->state;
  auto& core = *state.core;
  if (state.telemetry)
    state.telemetry->sample(core);
  auto& measured = *state.measured;
  measured.hold("raft.last_index", core.last_index().value);
  auto all =
      core.is_leader() ? measure_followers(self) : tolerance_at_follower(self);
  measured.hold(healthy_gauge, all.all_healthy ? 1 : 0);
  measured.hold(tolerance_gauge, all.failures());
}

} // namespace praetor::actors
