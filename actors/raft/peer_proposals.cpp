// The writes that a Raft peer has been asked for, until each has an outcome.
// `errc::no_leader` promises that a write has not happened and never will, so
// its sender may repeat it. Any other write that loses its leader fails with
// `errc::in_doubt`.

#include "actors/raft/leader_requests.hpp"
#include "actors/raft/peer.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "actors/writes/admit.hpp"
#include "protocol/base/duration.hpp"
#include "protocol/base/errors.hpp"
#include "protocol/model/command_traits.hpp"

namespace praetor::actors {
namespace {

constexpr job_kind raft_commit_job{
    .name = "raft-commit",
    .problem = "The leader cannot commit writes",
    .advice = "Check the disks of all servers, and the network between them.",
    .level = health::severity::error,
    .grace = {},
    .expiry = 2 * write_stall_max};

void refuse(outcome_promise& promise, error why) {
  model::outcome refused;
  refused.failure = std::move(why);
  promise.deliver(std::move(refused));
}

error leadership_lost() {
  return fail(errc::in_doubt, "leadership lost while committing log");
}

template <class Predicate>
void fail_proposers_if(raft_peer_state& state, const error& why,
                       Predicate is_affected) {
  for (auto at = state.proposers.begin(); at != state.proposers.end();) {
    if (!is_affected(at->first, at->second.in_term)) {
      ++at;
      continue;
    }
    refuse(at->second.promise, why);
    at = state.proposers.erase(at);
  }
}

bool is_session_renewal(const proposal& write) {
  constexpr std::size_t renewal_bytes_max = 64;
  if (write.data.shared()->size() > renewal_bytes_max)
    return false;
  auto command = model::decode_logged(*write.data);
  return command && std::holds_alternative<model::session_renew>(command->what);
}

// A committed write gets its outcome from the applier, however late.
bool is_undecided(const raft_peer_state& state, log_index index) {
  return index > state.core->applied_index();
}

status check_fence(raft_peer_state& state, const proposal& write) {
  const auto fence = model::decode_fence(model::stamped_at(*write.data));
  if (!fence || !state.core->is_leader())
    return {};
  return state.fences.admit(model::stamped_node(*write.data), *fence,
                            state.core->current_term().value);
}

// Another server may have encoded a command that would stop this one.
bool needs_decoding(const raft_peer_state& state, const proposal& write) {
  return write.is_forwarded && !write.decoding && state.core->is_leader();
}

status check_decoding(const raft_peer_state& state, const proposal& write) {
  if (!needs_decoding(state, write))
    return write.decoding.value_or(status());
  const auto command = model::decode_logged(*write.data);
  return command ? status() : command.failure();
}

void append(raft_peer_ptr self, const proposal& given,
            outcome_promise promise) {
  auto& state = self->state;
  if (state.refused_save && state.core->is_leader())
    return refuse(promise, fail(errc::unavailable,
                                "the disk of the Raft log is full: writes are "
                                "rejected until space is freed"));
  if (state.to_apply.bytes() >= apply_backlog_bytes_max &&
      !is_session_renewal(given))
    return refuse(promise,
                  !state.leads
                      ? no_leader()
                      : fail(errc::unavailable,
                             "the leader has " +
                                 std::to_string(apply_backlog_bytes_max >> 20) +
                                 " MiB of writes left to apply, which is the "
                                 "limit; try again later"));
  if (auto ok = check_decoding(state, given); !ok)
    return refuse(promise, ok.failure());
  if (auto ok = check_fence(state, given); !ok)
    return refuse(promise, ok.failure());
  auto fitted = given;
  auto growth = fit_into_quota(state, fitted);
  if (!growth)
    return refuse(promise, growth.failure());
  const auto& bytes = fitted.data.shared();
  auto index =
      state.core->propose(state.wall ? model::stamped(bytes, state.wall())
                                     : model::unstamped(bytes));
  if (!index)
    return refuse(promise, index.failure());
  state.ledger.charge(*index, *growth);
  auto [slot, is_new] = state.proposers.try_emplace(*index);
  // Our entry of an earlier term is gone here, but another server may have it.
  if (!is_new)
    refuse(slot->second.promise, leadership_lost());
  slot->second = {state.core->current_term(), std::move(promise)};
  if (given.is_forwarded) {
    slot->second.timer = traits_of(model::command_kind(*bytes)).request_timer;
    slot->second.appended_at = state.time->now();
  }
  follow(self, *index, given);
  flush_soon(self);
}

using growth_meter_actor =
    caf::typed_actor<caf::replies_to<at::propose, proposal>::with<proposal>>;

growth_meter_actor::behavior_type
growth_meter(std::shared_ptr<const shared_state> node) {
  return {[node = std::move(node)](at::propose, const proposal& write) {
    return measure_growth(*node, write);
  }};
}

void measure_first_deferred(raft_peer_ptr self) {
  auto& state = self->state;
  const auto& write = state.deferred.front().first;
  const std::shared_ptr<const shared_state> node = state.readers;
  state.is_measuring = true;
  request(self, self->system().spawn(growth_meter, node), at::propose::value,
          proposal(write))
      .then(
          [self, bytes = write.data.shared()](const proposal& measured) {
            self->state.is_measuring = false;
            // `fail_proposers` may have rejected the write in the meantime.
            auto& queue = self->state.deferred;
            if (!queue.empty() && queue.front().first.data.shared() == bytes)
              queue.front().first = measured;
            resume_proposals(self);
          },
          [self](caf::error&) { self->state.is_measuring = false; });
}

// Later writes wait while a worker measures a large one, because an agent
// relies on the order of its registrations.
void append_or_defer(raft_peer_ptr self, const proposal& given,
                     outcome_promise promise) {
  auto& state = self->state;
  const bool must_wait = state.core->is_transferring() || state.is_measuring ||
                         !state.deferred.empty();
  const bool is_slow =
      model::is_slow_to_decode(*given.data) &&
      (needs_decoding(state, given) || needs_measuring(state, given));
  if ((must_wait || is_slow) &&
      state.deferred.size() < deferred_proposals_max) {
    state.deferred.emplace_back(given, std::move(promise));
    if (!must_wait)
      measure_first_deferred(self);
  } else if (is_slow) {
    refuse(promise, write_overload());
  } else {
    append(self, given, std::move(promise));
  }
}

} // namespace

outcome_promise propose(raft_peer_ptr self, const proposal& given) {
  auto promise = self->make_response_promise<model::outcome>();
  if (given.is_forwarded && metrics_of(self->state))
    self->state.measured->count(request_counter::rpc);
  append_or_defer(self, given, promise);
  return promise;
}

result<log_index> append_own(raft_peer_state& state, model::command command,
                             wall_ns time) {
  auto write =
      admit(std::move(command), command_origin::server, *state.readers, {time});
  if (!write)
    return write.failure();
  return state.core->propose(write->data.shared());
}

void resume_proposals(raft_peer_ptr self) {
  auto& state = self->state;
  if (state.deferred.empty() || state.core->is_transferring() ||
      state.is_measuring)
    return;
  for (auto& [given, promise] : std::exchange(state.deferred, {}))
    append_or_defer(self, given, std::move(promise));
}

void answer_proposers(raft_peer_ptr self, const applied& done) {
  auto& proposers = self->state.proposers;
  for (auto& [index, outcome] : done.outcomes) {
    measure_applied(self, index);
    auto found = proposers.find(index);
    if (found == proposers.end())
      continue;
    if (const auto& write = found->second; write.timer != nullptr) {
      const auto now = self->state.time->now();
      self->state.measured->time(write.timer, now - write.appended_at, now);
    }
    found->second.promise.deliver(outcome);
    proposers.erase(found);
  }
}

// Terms never decrease along a log. So a committed entry rules out every entry
// of another term at its index, and of an earlier term after it.
void reject_overwritten(raft_peer_ptr self,
                        const std::vector<raft::entry>& committed) {
  PRAETOR_ASSERT(!committed.empty());
  auto first = committed.front().index;
  auto& last = committed.back();
  fail_proposers_if(
      self->state, no_leader(), [&](log_index index, term in_term) {
        if (index > last.index)
          return in_term < last.in_term;
        return index >= first &&
               committed[index.value - first.value].in_term != in_term;
      });
}

// Without a later term, this server has lost its quorum and will hear nothing.
void await_next_leader(raft_peer_ptr self) {
  auto& state = self->state;
  auto current = state.core->current_term();
  fail_proposers_if(state, leadership_lost(),
                    [&](log_index index, term in_term) {
                      return in_term == current && is_undecided(state, index);
                    });
  if (!state.proposers.empty() && !state.undecided_until)
    state.undecided_until = state.time->now() + undecided_wait;
}

void expire_undecided(raft_peer_ptr self) {
  auto& state = self->state;
  if (!state.undecided_until || state.time->now() < *state.undecided_until)
    return;
  state.undecided_until.reset();
  auto current = state.core->current_term();
  fail_proposers_if(state, leadership_lost(),
                    [&](log_index index, term in_term) {
                      return in_term != current && is_undecided(state, index);
                    });
}

// Heartbeats go on while a majority of the disks hang or are full.
void expire_stuck_writes(raft_peer_ptr self) {
  auto& state = self->state;
  const auto now = state.time->now();
  const auto applied = state.core->applied_index();
  if (std::exchange(state.writes_moved_to, applied) != applied ||
      state.proposers.upper_bound(applied) == state.proposers.end())
    state.writes_moved_at = now;
  if (now - state.writes_moved_at < write_stall_max)
    return;
  auto overdue = state.core->commit_index();
  for (const auto& batch : state.proposed)
    if (now - batch.since >= write_stall_max)
      overdue = batch.upto;
  if (state.proposers.upper_bound(applied)->first > overdue)
    return;
  state.readers->jobs.fail(raft_commit_job,
                           "no entry for " + format_duration(write_stall_max));
  fail_proposers_if(
      state,
      fail(errc::in_doubt, "timed out committing log: the servers have saved "
                           "no write for " +
                               format_duration(write_stall_max) +
                               "; this one may still be applied"),
      [&](log_index index, term) {
        return applied < index && index <= overdue;
      });
}

void fail_proposers(raft_peer_ptr self, const char* why) {
  auto& state = self->state;
  fail_proposers_if(state, fail(errc::in_doubt, why),
                    [](log_index, term) { return true; });
  for (auto& [given, promise] : std::exchange(state.deferred, {}))
    refuse(promise, no_leader());
}

} // namespace praetor::actors
