#include "actors/leader/time_limits.hpp"

#include "actors/base/log_line.hpp"
#include "actors/messages/common_jobs.hpp"
#include "actors/writes/submit.hpp"
#include "storage/state/clients/limits.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

wall_ns system_time(const session_expirer_state& state) {
  return state.wall ? state.wall()
                    : state.time->now().time_since_epoch().count();
}

wall_ns time_now(const session_expirer_state& state) {
  return state.ttl_time.read(state.time->now());
}

// The time for an entry of the log.
wall_ns publish_time(session_expirer_state& state) {
  auto now = state.time->now();
  state.reading_due = now + ttl_reading_interval;
  state.ttl_file.save(state.ttl_time, now, system_time(state));
  return state.ttl_time.publish(now);
}

// The ends up to that time, the earliest first, but no more than one command
// may bring about.
std::vector<wall_ns> ends_until(const storage::state& now, wall_ns upto) {
  std::vector<wall_ns> ends;
  auto add_from = [&](const storage::limit_table& table) {
    std::size_t count = 0;
    table.each_end([&](wall_ns end) {
      if (end > upto || count == ends_at_once)
        return false;
      ends.push_back(end);
      ++count;
      return true;
    });
  };
  add_from(now.session_limits);
  add_from(storage::client_limits_of(now).deadlines);
  for (auto& shard : now.shards)
    add_from(shard.limits());
  std::sort(ends.begin(), ends.end());
  ends.resize(std::min(ends.size(), ends_at_once));
  return ends;
}

std::optional<wall_ns> first_end(const storage::state& now) {
  std::optional<wall_ns> first;
  auto look_at = [&](const storage::limit_table& table) {
    table.each_end([&](wall_ns end) {
      first = std::min(first.value_or(end), end);
      return false;
    });
  };
  look_at(now.session_limits);
  look_at(storage::client_limits_of(now).deadlines);
  for (auto& shard : now.shards)
    look_at(shard.limits());
  return first;
}

void remind_at(session_expirer_ptr self, span wait) {
  auto& state = self->state;
  state.end_timer =
      state.time->remind(self, std::max(wait, span{}), at::expire::value);
}

void on_ended(session_expirer_ptr self, const model::outcome& done) {
  auto& state = self->state;
  state.is_ending = false;
  for (auto& id : done.ended_sessions)
    log::info("agent.sessions: session expired: id={}", id);
  end_overdue(self); // there may be more than one command ends
}

// The log may have no room, or another leader.
void on_refused(session_expirer_ptr self) {
  auto& state = self->state;
  state.is_ending = false;
  if (!state.leads)
    return;
  state.readers->jobs.fail(leader_write_job, "keys and sessions do not expire",
                           "expiry");
  log::warn("agent.sessions: failed to commit the expiry of keys or sessions");
  auto newest = state.readers->state.newest();
  state.next_end = first_end(*newest); // so that nothing brings it forward
  remind_at(self, end_retry);
}

model::command renewal_of(session_expirer_state& state, const session_id& id) {
  model::command command = model::session_renew{id};
  model::begin_time_at(command, publish_time(state));
  return command;
}

void repeat_if_delayed(session_expirer_ptr self, const session_id& id) {
  auto now = self->state.time->now();
  auto& pending = self->state.renewals.at(id);
  if (now - pending.proposed_at < renewal_delay_max)
    return;
  pending.proposed_at = now;
  propose_renewal(self, id);
}

void finish_exact_renewal(session_expirer_ptr self, const session_id& id,
                          bool is_renewed) {
  if (is_renewed)
    repeat_if_delayed(self, id);
  if (--self->state.renewals.at(id).requests == 0)
    self->state.renewals.erase(id);
}

} // namespace

void propose_as_leader(session_expirer_ptr self, model::command command,
                       outcome_handler done, on_failure lost) {
  auto& state = self->state;
  submit(self, state.raft,
         admit(std::move(command), command_origin::server, *state.readers),
         std::move(done), std::move(lost));
}

void start_ttl_clock(session_expirer_state& state, std::string path,
                     log_index last) {
  state.ttl_file = ttl_clock_file(std::move(path));
  state.ttl_time =
      state.ttl_file.load(state.time->now(), system_time(state), last);
}

void follow_ttl_clock(session_expirer_state& state,
                      const state_update& update) {
  if (!state.leads && update.reading) {
    auto now = state.time->now();
    state.ttl_time.observe(now, *update.reading);
    state.ttl_file.save(state.ttl_time, now, system_time(state));
  }
  if (!state.leads || !update.changes->everything)
    return;
  // The ends in an archive may come from another cluster.
  auto now = state.time->now();
  if (!state.next_end && !state.is_ending && state.ttls_pending == 0)
    state.ttl_time.align(now, system_time(state));
  state.reading_due = now;
}

result<proposal> with_time(session_expirer_state& state,
                           model::logged_command command) {
  auto newest = state.readers->state.newest();
  if (state.ttls_pending == 0 && !first_end(*newest))
    state.ttl_time.align(state.time->now(), system_time(state));
  model::begin_time_at(command.what, publish_time(state));
  return admit(std::move(command.what), command_origin::server, *state.readers,
               command.when);
}

void watch_ends(session_expirer_ptr self, const storage::state& now) {
  auto& state = self->state;
  if (state.is_ending)
    return;
  auto first = state.leads ? first_end(now) : std::nullopt;
  if (first == state.next_end)
    return;
  state.time->cancel(state.end_timer);
  state.next_end = first;
  if (first)
    remind_at(self, std::min(span(*first - time_now(state)),
                             state.reading_due - state.time->now()));
}

void end_overdue(session_expirer_ptr self) {
  auto& state = self->state;
  state.next_end.reset();
  if (!state.leads || state.is_ending)
    return;
  auto newest = state.readers->state.newest();
  auto ends = ends_until(*newest, time_now(state));
  bool owes_reading =
      state.time->now() >= state.reading_due && first_end(*newest);
  if (ends.empty() && !owes_reading)
    return watch_ends(self, *newest);
  // Behind a restore in the log, the command would meet the snapshot's old
  // deadlines before `renew_after_restore` has extended them.
  if (!state.exact_sessions.empty() &&
      (newest->restoring.part_count() > 0 ||
       newest->restored != state.last_restore ||
       state.readers->raft.is_backlogged())) {
    state.time->cancel(state.end_timer);
    return remind_at(self, renewal_delay_max);
  }
  for (const auto& [id, pending] : state.renewals)
    repeat_if_delayed(self, id);
  auto upto = ends.size() < ends_at_once ? publish_time(state) : ends.back();
  state.is_ending = true;
  propose_as_leader(self, model::end_overdue{upto},
                    [=](const model::outcome& done) {
                      if (done.failure.code == errc::ok)
                        on_ended(self, done);
                      else
                        on_refused(self);
                    });
}

void propose_renewal(session_expirer_ptr self, const session_id& id) {
  if (self->state.leads)
    propose_as_leader(self, renewal_of(self->state, id), [](auto&) {});
}

void renew_after_restore(session_expirer_ptr self, const state_update& update) {
  const auto& restored = update.state->session_limits;
  auto previous = std::exchange(self->state.exact_sessions, restored);
  self->state.last_restore = update.state->restored;
  if (!update.changes->everything)
    return;
  previous.each("", [&](const session_id& id, const model::time_limit& limit) {
    if (const auto* saved = restored.find(id); saved && saved->end < limit.end)
      propose_renewal(self, id);
    return true;
  });
}

void renew_exactly(session_expirer_ptr self, const session_id& id,
                   caf::typed_response_promise<read_index_reply> promise) {
  auto& pending = self->state.renewals[id];
  ++pending.requests;
  pending.proposed_at = self->state.time->now();
  propose_as_leader(
      self, renewal_of(self->state, id),
      [=](const model::outcome& done) mutable {
        finish_exact_renewal(self, id, done.failure.code == errc::ok);
        auto newest = self->state.readers->state.newest();
        promise.deliver(read_index_reply{done.failure, {newest->applied}});
      },
      [=](caf::error& why) mutable {
        finish_exact_renewal(self, id, false);
        promise.deliver(std::move(why));
      });
}

} // namespace praetor::actors
