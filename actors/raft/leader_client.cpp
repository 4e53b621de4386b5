// A request that was certainly not executed is sent again, to whichever server
// leads by then. One that may have been executed is sent again only if
// repeating it does no harm.

#include "actors/raft/leader_client.hpp"

#include "actors/raft/leader_requests.hpp"
#include "actors/raft/peer.hpp"
#include "actors/raft/read_modes.hpp"
#include "actors/runtime/caf/ask.hpp"

namespace praetor::actors {
namespace {

// -- writes ------------------------------------------------------------------

struct write_job {
  proposal what;
  bool locks = false;
  instant until;
  caf::typed_response_promise<model::outcome> promise;
};
using write_ptr = std::shared_ptr<write_job>;

void refuse(const write_ptr& job, error why) {
  model::outcome refused;
  refused.failure = std::move(why);
  job->promise.deliver(std::move(refused));
}

void send_write(leader_client_ptr self, const write_ptr& job);

void hold_write(leader_client_ptr self, const write_ptr& job) {
  if (job->what.followed)
    job->what.followed->steps.was_held = true;
  hold(self, {job->until, [=] { send_write(self, job); },
              [=](error why) { refuse(job, std::move(why)); }});
}

// Sending a write again that has left this server could carry it out twice
// (Raft thesis, section 6.3).
void on_write_failure(leader_client_ptr self, const write_ptr& job,
                      const caf::error& why) {
  if (never_left(why))
    return hold_write(self, job);
  if (why == caf::sec::runtime_error)
    return refuse(job, fail(errc::unavailable, self->system().render(why)));
  refuse(job, fail(errc::in_doubt,
                   "the connection to the leader was lost during the write; it "
                   "may or may not have been applied"));
}

// Of a write whose trace another server may add to.
std::optional<tracing::write_origin> origin_of(const leader_client_state& state,
                                               const proposal& given) {
  if (!given.followed ||
      state.readers->raft.current_leadership()->leader == state.self)
    return std::nullopt;
  return tracing::write_origin{given.followed->from,
                               state.time->now() - given.followed->began};
}

template <class Handle>
void send_write_to(leader_client_ptr self, const Handle& whom,
                   const write_ptr& job) {
  if (!whom)
    return hold_write(self, job);
  auto serial = track_request(self->state, [job] {
    refuse(job, fail(errc::in_doubt, "leadership lost while committing log"));
  });
  auto answered = [=](const model::outcome& done) {
    if (!settle_request(self->state, serial))
      return;
    if (done.failure.code == errc::no_leader)
      hold_write(self, job);
    else
      job->promise.deliver(done);
  };
  auto failed = [=](caf::error& why) {
    if (settle_request(self->state, serial))
      on_write_failure(self, job, why);
  };
  if (auto origin = origin_of(self->state, job->what))
    request(self, whom, at::propose::value, job->what, *origin)
        .then(answered, failed);
  else
    request(self, whom, at::propose::value, job->what).then(answered, failed);
}

void send_write(leader_client_ptr self, const write_ptr& job) {
  auto& state = self->state;
  if (job->locks)
    send_write_to(self,
                  leader(state, state.sessions,
                         &leader_client_state::neighbour::sessions),
                  job);
  else
    send_write_to(
        self, leader(state, state.raft, &leader_client_state::neighbour::raft),
        job);
}

caf::typed_response_promise<model::outcome>
write(leader_client_ptr self, const proposal& given, bool locks) {
  auto& state = self->state;
  auto job = std::make_shared<write_job>();
  job->what = given;
  job->locks = locks;
  job->until = wait_end(state);
  job->promise = self->make_response_promise<model::outcome>();
  send_write(self, job);
  return job->promise;
}

// -- renewals ----------------------------------------------------------------

struct renew_job {
  session_id id;
  instant until;
  caf::typed_response_promise<read_index_reply> promise;
};
using renew_ptr = std::shared_ptr<renew_job>;

void send_renewal(leader_client_ptr self, const renew_ptr& job);

void hold_renewal(leader_client_ptr self, const renew_ptr& job) {
  hold(self, {job->until, [=] { send_renewal(self, job); },
              [=](error why) {
                job->promise.deliver(read_index_reply{std::move(why), {}});
              }});
}

void finish_renewal(leader_client_ptr self, const renew_ptr& job,
                    const read_index_reply& found);

void send_renewal(leader_client_ptr self, const renew_ptr& job) {
  auto& state = self->state;
  auto whom =
      leader(state, state.sessions, &leader_client_state::neighbour::renewals);
  if (!whom)
    return hold_renewal(self, job);
  auto serial = track_request(state, [=] { send_renewal(self, job); });
  request(self, whom, at::renew::value, job->id)
      .then(
          [=](const read_index_reply& found) {
            if (settle_request(self->state, serial))
              finish_renewal(self, job, found);
          },
          [=](caf::error&) {
            if (settle_request(self->state, serial))
              hold_renewal(self, job);
          });
}

caf::typed_response_promise<read_index_reply> renew(leader_client_ptr self,
                                                    const session_id& id) {
  auto& state = self->state;
  auto job = std::make_shared<renew_job>();
  job->id = id;
  job->until = wait_end(state);
  job->promise = self->make_response_promise<read_index_reply>();
  send_renewal(self, job);
  return job->promise;
}

// -- reads -------------------------------------------------------------------

void send_reads(leader_client_ptr self, read_mode proof);

// Answers now if our state has reached the index, otherwise once it has.
void grant(leader_client_ptr self, leader_client_state::reader one,
           const read_index_reply& given) {
  auto& state = self->state;
  if (one.is_probe) {
    one.promise.deliver(
        state.readers->disk.is_stalled()
            ? read_index_reply{fail(errc::unavailable, "stalled disk"), {}}
            : given);
    return;
  }
  auto newest = state.readers->state.newest();
  bool is_reached = newest->applied >= given.index.value;
  if (given.failure.code != errc::ok || is_reached) {
    if (given.failure.code == errc::ok && one.has_read_index)
      state.readers->raft.set_caught_up();
    one.promise.deliver(given);
    return;
  }
  state.behind.emplace(given.index.value, std::move(one));
  tick_soon(self);
}

void finish_renewal(leader_client_ptr self, const renew_ptr& job,
                    const read_index_reply& found) {
  if (found.failure.code == errc::no_leader)
    return hold_renewal(self, job);
  // The response shows the session from our own state, so that must catch up.
  leader_client_state::reader waiting{job->until, job->promise};
  waiting.has_read_index = false;
  auto newest = self->state.readers->state.newest();
  if (newest->catalog.session(job->id)) {
    waiting.is_renewal = true;
    waiting.until = self->state.time->now() + renewal_state_wait;
  }
  grant(self, std::move(waiting), found);
}

// A server that has just started may not have found the leader yet.
bool is_in_outage(const leader_client_state& state) {
  const auto& raft = state.readers->raft;
  return state.time->now() - std::max(raft.last_current(), state.started_at) >=
             replica_grace &&
         !raft.current_leadership()->leader_known &&
         state.readers->can_serve_stale_reads();
}

void end_reads_in_outage(const leader_client_state& state,
                         std::vector<leader_client_state::reader>& readers) {
  if (!is_in_outage(state))
    return;
  for (auto& waiting : readers)
    if (waiting.ends_in_outage)
      waiting.promise.deliver(read_index_reply{no_leader(), {}});
  std::erase_if(readers,
                [](const auto& ended) { return ended.ends_in_outage; });
}

void ask_again(leader_client_ptr self, read_mode proof,
               std::vector<leader_client_state::reader> whom) {
  end_reads_in_outage(self->state, whom);
  for (auto& one : whom)
    hold(self,
         {one.until,
          [=] {
            self->state.queues[static_cast<int>(proof)].next.push_back(one);
            send_reads(self, proof);
          },
          [promise = one.promise](error why) mutable {
            promise.deliver(read_index_reply{std::move(why), {}});
          }});
}

void send_reads(leader_client_ptr self, read_mode proof) {
  auto& state = self->state;
  auto& queue = state.queues[static_cast<int>(proof)];
  if (queue.asked || queue.next.empty())
    return;
  auto asking = std::exchange(queue.next, {});
  auto whom =
      leader(state, state.raft, &leader_client_state::neighbour::read_indexes);
  if (!whom)
    return ask_again(self, proof, std::move(asking));
  auto batch = std::make_shared<std::vector<leader_client_state::reader>>(
      std::move(asking));
  queue.asked = batch;
  queue.leader = state.readers->raft.current_leadership()->leader;
  auto finish = [=](const read_index_reply& given) {
    auto& queue = self->state.queues[static_cast<int>(proof)];
    if (queue.asked != batch)
      return; // the next leader was asked since
    queue.asked = nullptr;
    if (given.failure.code == errc::ok)
      for (auto& one : *batch)
        grant(self, std::move(one), given);
    else if (given.failure.code == errc::no_leader)
      ask_again(self, proof, std::move(*batch));
    else
      for (auto& one : *batch)
        one.promise.deliver(given);
    send_reads(self, proof);
  };
  request(self, whom, at::read::value, proof).then(finish, [=](caf::error&) {
    finish({no_leader(), {}});
  });
}

caf::typed_response_promise<read_index_reply>
read(leader_client_ptr self, read_mode mode, bool is_probe = false) {
  auto& state = self->state;
  auto promise = self->make_response_promise<read_index_reply>();
  leader_client_state::reader added{wait_end(state), promise, is_probe};
  added.ends_in_lag = has_bit(mode, ends_in_lag_bit);
  added.ends_in_delay = has_bit(mode, ends_in_delay_bit);
  const auto proof = basic_mode(mode);
  if (has_bit(mode, ends_in_outage_bit)) {
    if (is_in_outage(state)) {
      promise.deliver(read_index_reply{no_leader(), {}});
      return promise;
    }
    added.ends_in_outage = state.awaits_outage = true;
    if (!state.leader_is_known)
      tick_soon(self);
  }
  state.queues[static_cast<int>(proof)].next.push_back(std::move(added));
  send_reads(self, proof);
  return promise;
}

// A leader that stands still answers nothing until its connection is given up,
// long after there is another leader.
void ask_next_leader(leader_client_ptr self) {
  auto& state = self->state;
  auto now = state.readers->raft.current_leadership();
  if (!now->leader_known)
    return;
  for (auto proof : {read_mode::lease, read_mode::quorum}) {
    auto& queue = state.queues[static_cast<int>(proof)];
    if (!queue.asked || queue.leader == now->leader)
      continue;
    auto asked = std::exchange(queue.asked, nullptr);
    queue.next.insert(queue.next.end(), asked->begin(), asked->end());
    send_reads(self, proof);
  }
}

// -- what changes ------------------------------------------------------------

void catch_up(leader_client_ptr self, modify_index applied) {
  auto& status = self->state.readers->raft;
  if (auto relayed = status.relayed_index(); relayed > 0 && applied >= relayed)
    status.set_relayed_index(0);
  auto& behind = self->state.behind;
  while (!behind.empty() && behind.begin()->first <= applied) {
    auto one = std::move(behind.begin()->second);
    auto index = behind.begin()->first;
    behind.erase(behind.begin());
    if (one.has_read_index)
      status.set_caught_up();
    one.promise.deliver(read_index_reply{{errc::ok, {}}, {index}});
  }
}

void try_held(leader_client_ptr self) {
  for (auto& one : std::exchange(self->state.held, {})) {
    if (self->state.time->now() >= one.until)
      one.give_up(no_leader());
    else
      one.again();
  }
}

void await_outage(leader_client_ptr self) {
  auto& state = self->state;
  if (!state.awaits_outage || state.leader_is_known)
    return;
  tick_soon(self);
  if (!is_in_outage(state))
    return;
  state.awaits_outage = false;
  try_held(self);
  auto& queue = state.queues[static_cast<int>(read_mode::lease)];
  end_reads_in_outage(state, queue.next);
  if (queue.asked) // of a leader that has fallen silent
    end_reads_in_outage(state, *queue.asked);
  for (auto& [index, waiting] : state.behind)
    if (waiting.ends_in_outage)
      waiting.until = state.time->now();
}

void end_reads_in_lag(leader_client_state& state) {
  const auto& own = *state.readers;
  const bool is_lagging = own.is_lagging_follower();
  const bool is_delayed = own.disk.delays_commits() &&
                          own.raft.current_leadership()->has_remote_leader();
  if (!is_lagging && !is_delayed)
    return;
  auto ends = [&](const leader_client_state::reader& waiting) {
    return is_lagging ? waiting.ends_in_lag : waiting.ends_in_delay;
  };
  for (auto& [index, waiting] : state.behind)
    if (ends(waiting))
      waiting.promise.deliver(read_index_reply{follower_lags(), {}});
  std::erase_if(state.behind,
                [&](const auto& entry) { return ends(entry.second); });
}

void tick(leader_client_ptr self) {
  auto& state = self->state;
  state.tick_is_due = false;
  auto newest = state.readers->state.newest();
  catch_up(self, newest->applied);
  end_reads_in_lag(state);
  auto now = state.time->now();
  auto grace = state.readers->raft.is_backlogged() ? backlog_wait : span{};
  // Fails reads whose index our state did not reach in time.
  for (auto at = state.behind.begin(); at != state.behind.end();) {
    bool is_renewal = at->second.is_renewal;
    if (now < at->second.until + (is_renewal ? span{} : grace)) {
      ++at;
      continue;
    }
    at->second.promise.deliver(
        read_index_reply{is_renewal ? error{errc::ok, {}} : no_leader(), {}});
    at = state.behind.erase(at);
  }
  auto is_over = [&](auto& one) { return now >= one.until; };
  if (!state.readers->raft.current_leadership()->leader.empty() ||
      std::ranges::any_of(state.held, is_over))
    try_held(self);
  abandon_lost_requests(self);
  await_outage(self);
  if (!state.held.empty() || !state.behind.empty())
    tick_soon(self);
}

void on_lead(leader_client_ptr self) {
  auto& state = self->state;
  auto known = state.readers->raft.current_leadership()->leader_known;
  if (std::exchange(state.leader_is_known, known) != known)
    for (auto& one : state.listeners)
      self->send(one, at::lead::value, known);
  if (known)
    try_held(self);
  ask_next_leader(self);
  await_outage(self);
  abandon_lost_requests(self);
}

// A restored state may lack what was reported to the leader before. So
// listeners are told of the leader again and report everything anew, as after
// an election.
void on_other_state(leader_client_ptr self) {
  for (auto& one : self->state.listeners)
    self->send(one, at::lead::value, self->state.leader_is_known);
}

} // namespace

cluster_client_actor::behavior_type
leader_client(leader_client_ptr self,
              std::shared_ptr<leader_client_parts> parts) {
  static_cast<leader_client_parts&>(self->state) = std::move(*parts);
  PRAETOR_ASSERT(self->state.readers && self->state.time);
  self->state.started_at = self->state.time->now();
  return {
      [=](at::propose, const proposal& given) {
        return write(self, given, false);
      },
      [=](at::lock, const proposal& given) { return write(self, given, true); },
      [=](at::renew, const session_id& id) { return renew(self, id); },
      [=](at::read, read_mode proof) { return read(self, proof); },
      [=](at::probe) { return read(self, read_mode::quorum, true); },
      [=](at::call, const remote_request& asked) {
        return forward(self, asked);
      },
      [=](at::unwatch, std::uint64_t ticket) { unwatch(self, ticket); },
      [=](at::resolve, const remote_question& asked) {
        return forward(self, asked);
      },
      [](at::execute, const remote_query&) {
        return remote_entries{
            fail(errc::unsupported,
                 "this operation is not available on a server"),
            {}};
      },
      // A server publishes the whole catalogue: there is nothing to fetch.
      [](at::sync, const std::string&) {
        return error{errc::ok, {}};
      },
      [=](at::members, bool stale) { return ask_members(self, stale); },
      [=](at::remove, const node_id& id) {
        return command_leader(self, caf::make_message(at::remove::value, id));
      },
      [=](at::transfer, const node_id& id) {
        return command_leader(self, caf::make_message(at::transfer::value, id));
      },
      [=](at::update, const server_list& known) {
        on_server_list(self, known);
      },
      [=](at::subscribe, const leadership_listener_actor& who) {
        self->state.listeners.push_back(who);
        self->send(who, at::lead::value, self->state.leader_is_known);
      },
      [=](at::lead, bool) { on_lead(self); },
      [=](at::publish, const state_update& note) {
        catch_up(self, note.state->applied);
        if (note.changes->everything)
          on_other_state(self);
      },
      [=](at::tick) { tick(self); },
  };
}

} // namespace praetor::actors
