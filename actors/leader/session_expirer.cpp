#include "actors/leader/session_expirer.hpp"

#include "actors/base/log_line.hpp"
#include "actors/leader/floor_upkeep.hpp"
#include "actors/leader/time_limits.hpp"
#include "actors/metrics/recorder.hpp"
#include "actors/raft/leader_requests.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "protocol/base/duration.hpp"
#include "storage/state/discovery/floors.hpp"
#include "storage/state/kv/reaping.hpp"
#include "storage/state/mesh/expansions.hpp"
#include "storage/state/migration/record.hpp"
#include "storage/state/quota/growth.hpp"

#include <algorithm>
#include <limits>

namespace praetor::actors {
namespace {

void disarm(session_expirer_state& state, const session_id& id) {
  auto found = state.expiries.find(id);
  if (found == state.expiries.end())
    return;
  state.time->cancel(found->second.timer);
  state.expiries.erase(found);
}

void expire_after(session_expirer_ptr self, const session_id& id, span wait) {
  auto& state = self->state;
  disarm(state, id);
  auto due = state.time->now() + wait;
  state.expiries[id] = {state.time->remind(self, wait, at::expire::value, id),
                        due};
}

void arm(session_expirer_ptr self, const storage::state& now,
         const model::session& session) {
  auto& state = self->state;
  disarm(state, session.id);
  auto ttl = parse_duration(session.ttl);
  if (!state.leads || session.ttl.empty() || !ttl || *ttl <= span{} ||
      now.session_limits.find(session.id))
    return;
  expire_after(self, session.id, *ttl * session_ttl_factor);
}

// Whether the lock delay of that key still runs.
bool is_delayed(session_expirer_state& state, const std::string& key) {
  auto found = state.delayed.find(key);
  if (found == state.delayed.end())
    return false;
  if (state.time->now() < found->second)
    return true;
  state.delayed.erase(found);
  return false;
}

// The end of the key's holder may be in the backlog, with a lock delay that is
// not known here yet.
bool may_be_delayed(const session_expirer_state& state,
                    const model::kv_operation& lock) {
  const auto& raft = state.readers->raft;
  if ((state.expiring.empty() && !raft.is_backlogged()) ||
      !raft.lease_covers(state.time->now(), UINT64_MAX))
    return false;
  auto newest = state.readers->state.newest();
  const auto& shards = newest->shards;
  auto entry = shards[storage::shard_of(lock.key, shards.size())].get(lock.key);
  if (!entry || !entry->session || *entry->session == lock.session)
    return false;
  auto holder = newest->catalog.session(*entry->session);
  return holder && holder->lock_delay >= apply_lag_max &&
         (raft.is_backlogged() || state.expiring.contains(holder->id));
}

bool is_delayed_lock(session_expirer_state& state,
                     const model::kv_operation& operation) {
  return operation.verb == model::kv_verb::lock &&
         (is_delayed(state, operation.key) || may_be_delayed(state, operation));
}

// The outcome that refuses the command for a lock delay, or nothing.
std::optional<model::outcome> refusal(session_expirer_state& state,
                                      const model::command& command) {
  model::outcome refused;
  refused.accepted = false;
  if (auto* one = std::get_if<model::kv_operation>(&command)) {
    if (is_delayed_lock(state, *one))
      return refused;
    return std::nullopt;
  }
  auto* all = std::get_if<model::transaction>(&command);
  if (!all)
    return std::nullopt;
  for (std::size_t i = 0; i < all->operations.size(); ++i) {
    auto* operation = std::get_if<model::kv_operation>(&all->operations[i]);
    if (operation && is_delayed_lock(state, *operation))
      refused.failures.push_back({i, "failed to lock key \"" + operation->key +
                                         "\" due to lock delay"});
  }
  if (refused.failures.empty())
    return std::nullopt;
  return refused;
}

using write_promise = caf::typed_response_promise<model::outcome>;

// `origin` is there when another server follows the write. `done` gets the
// outcome or an error of CAF.
template <class Done, class... Ts>
void submit_write(session_expirer_ptr self, proposal write,
                  model::logged_command command, Done done,
                  const Ts&... origin) {
  auto& state = self->state;
  // A new leader knows the time and the lock delays once it has applied the
  // earlier terms.
  if (!state.leads)
    return done(model::outcome{.failure = no_leader()});
  if (auto rejection = refusal(state, command.what))
    return done(*std::move(rejection));
  auto newest = state.readers->state.newest();
  write.growth = storage::growth_of(*newest, command.what);
  write.has_growing_output = storage::truncate_outputs(*newest, command.what);
  bool has_ttl = model::begins_time(command.what);
  if (has_ttl) {
    auto timed = with_time(state, std::move(command));
    if (!timed)
      return done(model::outcome{.failure = timed.failure()});
    write.data = timed->data;
  }
  state.ttls_pending += has_ttl;
  auto finish = [=](auto response) mutable {
    self->state.ttls_pending -= has_ttl;
    done(std::move(response));
  };
  request(self, state.raft, at::propose::value, std::move(write), origin...)
      .then([=](const model::outcome& outcome) mutable { finish(outcome); },
            [=](caf::error& why) mutable { finish(std::move(why)); });
}

using cost_checker_actor = caf::typed_actor<
    caf::replies_to<at::propose, proposal>::with<model::outcome>>;

// Runs on the CAF worker, because compiling chains would delay renewals.
cost_checker_actor::behavior_type
cost_checker(std::shared_ptr<const storage::state> state) {
  return {[state](at::propose, const proposal& write) {
    auto command = model::decode_logged(*write.data);
    PRAETOR_ASSERT(command);
    auto ok = storage::check_apply_cost(*state, command->what);
    return ok ? model::outcome() : model::outcome{.failure = ok.failure()};
  }};
}

// Checks and proposes the first of `serial_writes`. The next one starts after
// the response, when the published state includes this one.
template <class... Ts>
void start_serial_write(session_expirer_ptr self, write_promise promise,
                        const proposal& write, const Ts&... origin) {
  auto done = [=](auto response) mutable {
    promise.deliver(std::move(response));
    auto& queue = self->state.serial_writes;
    queue.pop();
    if (!queue.empty())
      queue.front()();
  };
  // A new leader's state is current once it has applied the earlier terms.
  auto checked = [=, is_current = self->state.leads](
                     const model::outcome& verdict) mutable {
    if (!is_current)
      done(model::outcome{.failure = no_leader()});
    else if (verdict.failure.code != errc::ok)
      done(verdict);
    else
      submit_write(self, write, *model::decode_logged(*write.data), done,
                   origin...);
  };
  auto checker = self->system().spawn(
      cost_checker, self->state.readers->state.newest().shared());
  request(self, checker, at::propose::value, proposal{write.data})
      .then(checked, [=](caf::error& why) mutable { done(std::move(why)); });
}

template <class... Ts>
write_promise propose(session_expirer_ptr self, const proposal& given,
                      const Ts&... origin) {
  auto& queue = self->state.serial_writes;
  auto promise = self->make_response_promise<model::outcome>();
  auto respond = [promise](auto response) mutable {
    promise.deliver(std::move(response));
  };
  auto command = model::decode_logged(*given.data);
  auto newest = self->state.readers->state.newest();
  if (!command) {
    respond(model::outcome{.failure = command.failure()});
  } else if (storage::needs_serial_check(*newest, command->what)) {
    const bool was_idle = queue.empty();
    const auto& by = command->when.by;
    queue.push_back(
        by ? client_of(by->accessor, by->address, by->node) : client_id{},
        [=] { start_serial_write(self, promise, given, origin...); });
    if (was_idle)
      queue.front()();
  } else {
    submit_write(self, given, *std::move(command), respond, origin...);
  }
  return promise;
}

// Gives every session its full time again and cancels the other timers.
void arm_all(session_expirer_ptr self, const storage::state& now) {
  while (!self->state.expiries.empty())
    disarm(self->state, session_id(self->state.expiries.begin()->first));
  for (auto& session : now.catalog.sessions())
    arm(self, now, *session);
  watch_ends(self, now);
}

void on_state_update(session_expirer_ptr self, const state_update& note) {
  auto& state = self->state;
  // On followers, too, so that the next leader knows the delays.
  for (auto& lock : note.released)
    state.delayed[lock.key] = state.time->now() + lock.delay;
  follow_ttl_clock(state, note);
  renew_after_restore(self, note);
  if (note.changes->everything)
    arm_all(self, *note.state);
  static const std::string prefix = model::topic::session("");
  for (auto& topic : note.changes->topics) {
    if (!topic.starts_with(prefix))
      continue;
    auto id = topic.substr(prefix.size());
    if (auto session = note.state->catalog.session(id)) {
      arm(self, *note.state, *session);
    } else {
      disarm(state, id);
      state.expiring.erase(id);
    }
  }
  watch_ends(self, *note.state);
  forget_replaced_instances(self);
}

// Proposes the end of an expired session, again and again until it is
// committed. `done` gets the result of this attempt.
void destroy_expired(session_expirer_ptr self, const session_id& id,
                     std::function<void(const error&)> done) {
  auto began = metrics_of(self->state).now();
  auto finish = [=](const error& failure) {
    auto& state = self->state;
    metrics_of(state).time_since("session_ttl.invalidate", began);
    if (failure.code == errc::ok)
      state.expiring.erase(id);
    else if (state.expiring.contains(id))
      expire_after(self, id, end_retry);
    done(failure);
  };
  propose_as_leader(
      self, model::session_destroy{id},
      [=](const model::outcome& outcome) { finish(outcome.failure); },
      [=](caf::error&) { finish(no_leader()); });
}

void expire(session_expirer_ptr self, const session_id& id) {
  auto& state = self->state;
  auto found = state.expiries.find(id);
  if (found == state.expiries.end())
    return;
  // A timer that a renewal has cancelled may have been in the mailbox already.
  if (auto left = found->second.due - state.time->now(); left > span{})
    return expire_after(self, id, left);
  // A rollback of a migration holds the renewals, and then Consul gets them.
  if (auto newest = state.readers->state.newest();
      storage::is_fenced(*newest)) {
    auto session = newest->catalog.session(id);
    return session ? arm(self, *newest, *session) : disarm(state, id);
  }
  if (state.expiries_in_flight >= expiries_in_flight_max)
    return state.overdue.push_back(id);
  disarm(state, id);
  if (state.expiring.insert(id).second)
    log::info("agent.sessions: session expired: id={}", id);
  ++state.expiries_in_flight;
  destroy_expired(self, id, [self, id](const error& failure) {
    auto& state = self->state;
    if (failure.code != errc::ok)
      log::warn("agent.sessions: failed to destroy session {}: {}", id,
                failure.text);
    --state.expiries_in_flight;
    for (; !state.overdue.empty() &&
           state.expiries_in_flight < expiries_in_flight_max;
         state.overdue.pop_front())
      expire(self, state.overdue.front());
  });
}

using renewal_promise = caf::typed_response_promise<read_index_reply>;

error unknown_session(const session_id& id) {
  return fail(errc::not_found, "Session id '" + id + "' not found");
}

// Reports the session as gone only once that is committed. If this leader is
// deposed first, its successor decides.
void reject_renewal(session_expirer_ptr self, const session_id& id,
                    renewal_promise promise) {
  destroy_expired(self, id, [=](error failure) mutable {
    if (failure.code == errc::ok)
      failure = unknown_session(id);
    else if (failure.code == errc::in_doubt)
      failure = no_leader();
    auto newest = self->state.readers->state.newest();
    promise.deliver(read_index_reply{std::move(failure), {newest->applied}});
  });
}

void renew_as_leader(session_expirer_ptr self, const session_id& id,
                     renewal_promise promise) {
  auto answer = [&](error failure, modify_index applied) {
    promise.deliver(read_index_reply{std::move(failure), {applied}});
  };
  auto newest = self->state.readers->state.newest();
  if (!self->state.leads) {
    if (newest->session_limits.find(id))
      self->state.early_renewals.insert(id);
    return answer(no_leader(), 0);
  }
  auto session = newest->catalog.session(id);
  if (!session)
    return answer(unknown_session(id), newest->applied);
  if (self->state.expiring.contains(id))
    return reject_renewal(self, id, promise);
  if (newest->session_limits.find(id))
    return renew_exactly(self, id, promise);
  arm(self, *newest, *session);
  answer({errc::ok, {}}, newest->applied);
}

// A leader that is cut off may have a successor, who would count the time and
// know nothing of the renewal. So it proves that it leads, as for a read.
renewal_promise renew(session_expirer_ptr self, const session_id& id) {
  auto promise = self->make_response_promise<read_index_reply>();
  // The session must not expire while Raft confirms the leadership.
  if (auto found = self->state.expiries.find(id);
      found != self->state.expiries.end() && !self->state.expiring.contains(id))
    found->second.due =
        std::max(found->second.due, self->state.time->now() + end_retry);
  request(self, self->state.raft, at::read::value, read_mode::lease)
      .then(
          [=](const read_index_reply& proof) mutable {
            if (proof.failure.code == errc::ok)
              renew_as_leader(self, id, promise);
            else
              promise.deliver(proof);
          },
          [=](caf::error& why) mutable { promise.deliver(std::move(why)); });
  return promise;
}

void lead(session_expirer_ptr self, bool leads) {
  auto& state = self->state;
  // Raft repeats this message whenever the list of servers changes.
  if (std::exchange(state.leads, leads) != leads) {
    state.expiring.clear();
    if (leads)
      state.ttl_time.lead({state.readers->raft.current_leadership()->in_term});
    // A new leader cannot know when sessions were last renewed.
    auto newest = state.readers->state.newest();
    arm_all(self, *newest);
    for (const auto& id : std::exchange(state.early_renewals, {}))
      propose_renewal(self, id);
  }
  // A server that has just joined needs the time before it may lead.
  state.reading_due = state.time->now();
  end_overdue(self);
}

// One step after the other, until no tombstone is as old as `ripe`.
void reap_upto(session_expirer_ptr self, modify_index ripe,
               modify_index reaped = 0) {
  auto& state = self->state;
  auto newest = state.readers->state.newest();
  auto upto = storage::next_reaping(*newest, ripe, tombstones_per_step);
  auto on_reaped = [=, began = metrics_of(state).now()] {
    metrics_of(self->state).time_since("leader.reapTombstones", began);
    reap_upto(self, ripe, upto);
  };
  if (state.leads && upto > reaped)
    propose_quietly(self, model::reap_tombstones{upto}, "reap tombstones",
                    on_reaped);
}

// Tombstones up to the oldest index that is still kept, if they are old enough.
void reap_tombstones(session_expirer_ptr self, const storage::state& newest) {
  auto& state = self->state;
  state.kept.push_back(storage::newest_index(newest));
  std::size_t count = 0;
  for (auto& shard : newest.shards)
    count += shard.tombstones();
  auto age = count > many_tombstones ? tombstone_age_min : tombstone_age_max;
  std::optional<modify_index> ripe;
  for (; std::ssize(state.kept) > age / tombstone_tick; state.kept.pop_front())
    ripe = state.kept.front();
  if (ripe && state.leads)
    reap_upto(self, *ripe);
}

void tick(session_expirer_ptr self) {
  auto& state = self->state;
  auto newest = state.readers->state.newest();
  reap_tombstones(self, *newest);
  age_floors(self, *newest);
  auto now = state.time->now();
  std::erase_if(state.delayed, [&](auto& one) { return one.second <= now; });
  state.time->remind(self, tombstone_tick, at::tick::value);
}

} // namespace

void propose_quietly(session_expirer_ptr self, const model::command& command,
                     const char* what, std::function<void()> then) {
  propose_as_leader(
      self, command,
      [what, then](const model::outcome& outcome) {
        if (outcome.failure.code != errc::ok)
          log::warn("agent.sessions: failed to {}: {}", what,
                    outcome.failure.text);
        else if (then)
          then();
      },
      [what](caf::error&) {
        log::warn("agent.sessions: failed to {}: Raft did not respond", what);
      });
}

std::optional<state_update> select_for_expirer(const state_update& update) {
  static const std::string prefix = model::topic::session("");
  auto is_session = [](const auto& topic) { return topic.starts_with(prefix); };
  auto has_ttls = [](const auto& shard) { return !shard.limits().empty(); };
  if (update.changes->everything || update.reading ||
      !update.released.empty() || floors_of(*update.state).may_shrink() ||
      std::ranges::any_of(update.changes->topics, is_session) ||
      std::ranges::any_of(update.state->shards, has_ttls))
    return update;
  return std::nullopt;
}

session_expirer_actor::behavior_type
session_expirer(session_expirer_ptr self, raft_peer_actor raft,
                std::shared_ptr<shared_state> readers, clock* time,
                std::function<wall_ns()> wall, std::string ttl_clock_path,
                log_index last) {
  self->state.raft = std::move(raft);
  self->state.readers = std::move(readers);
  self->state.time = time;
  self->state.wall = std::move(wall);
  start_ttl_clock(self->state, std::move(ttl_clock_path), last);
  tick(self);
  return {
      [=](at::propose, const proposal& given) { return propose(self, given); },
      [=](at::propose, const proposal& given,
          const tracing::write_origin& origin) {
        return propose(self, given, origin);
      },
      [=](at::renew, const session_id& id) { return renew(self, id); },
      [=](at::publish, const state_update& note) {
        on_state_update(self, note);
      },
      [=](at::expire, const session_id& id) { expire(self, id); },
      [=](at::expire) { end_overdue(self); },
      [=](at::tick) { tick(self); },
      [=](at::lead, bool leads) { lead(self, leads); },
  };
}

} // namespace praetor::actors
