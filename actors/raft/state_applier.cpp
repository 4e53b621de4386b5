// The state applier applies committed entries in log order. Operations on
// single keys go to the shards' actors, as many at once as the log offers. A
// command that needs the whole state (a transaction, a change of the catalogue,
// the end of a session) waits until all shards are done and is applied here;
// the shards then get their changed tables back. Either way, a batch becomes
// visible as a whole.

#include "actors/raft/state_applier.hpp"

#include "actors/base/log_line.hpp"
#include "actors/messages/job_board.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "protocol/model/command_traits.hpp"
#include "storage/state/history/remember.hpp"
#include "storage/state/migration/record.hpp"

#include <malloc.h>

namespace praetor::actors {
namespace {

constexpr job_kind log_decoding_job{
    .name = "raft-apply",
    .problem = "A Raft log entry was skipped",
    .advice = "The entry is malformed. Check that all servers run the same "
              "release, and repeat the write that failed.",
    .level = health::severity::error,
    .grace = {},
    .expiry = std::chrono::minutes(60)};

using apply_job = state_applier_state::job;

// A change set with more names takes too long to free on a listener's thread.
constexpr std::size_t small_change_set_max = 4096;

void work(state_applier_ptr self);

void notify_listeners(state_applier_ptr self, const state_update& update) {
  for (const auto& [listener, select] : self->state.listeners)
    if (auto selected = select ? select(update) : update)
      self->send(listener, at::publish::value, *std::move(selected));
}

std::shared_ptr<const model::change_set>
share_changes(state_applier_state& state, model::change_set changes) {
  if (changes.keys.size() + changes.topics.size() > small_change_set_max)
    return state.disposer->share(std::move(changes));
  return std::make_shared<const model::change_set>(std::move(changes));
}

// Publishes the state before the promise is kept: a client that was told of its
// write must be able to read it.
void finish(state_applier_ptr self) {
  auto& state = self->state;
  auto done = std::move(state.jobs.front());
  state.jobs.pop_front();
  if (!done.changes.empty() && state.state.journal.is_kept())
    done.changes.topics.push_back(model::topic::changes);
  state.readers->topics.record(state.state, done.changes);
  auto snapshot = state.disposer->share(state.state);
  state.readers->publish(snapshot);
  state_update note{std::move(snapshot),
                    share_changes(state, std::move(done.changes)),
                    {},
                    done.reading};
  // Outcomes pass through the Raft thread, so they must stay small.
  for (auto& [index, outcome] : done.done.outcomes)
    std::ranges::move(std::exchange(outcome.released, {}),
                      std::back_inserter(note.released));
  notify_listeners(self, note);
  done.promise.deliver(std::move(done.done));
}

// Shards report their changes separately; the journal must be in log order.
void remember(state_applier_state& state, apply_job& current) {
  auto noted = std::exchange(current.remembered, {});
  if (!std::ranges::is_sorted(noted, {}, &model::change::index))
    std::ranges::stable_sort(noted, {}, &model::change::index);
  for (auto& one : noted)
    state.state.journal.append(std::move(one));
}

void on_shard_done(state_applier_ptr self, std::size_t shard,
                   const shard_done& part) {
  auto& state = self->state;
  auto& current = state.jobs.front();
  state.state.shards[shard] = part.table;
  auto& outcomes = current.done.outcomes;
  for (auto& [at, outcome] : part.outcomes) {
    auto place = std::partition_point(outcomes.begin(), outcomes.end(),
                                      [&](auto& x) { return x.first < at; });
    PRAETOR_ASSERT(place != outcomes.end() && place->first == at);
    place->second = outcome;
  }
  auto& keys = current.changes.keys;
  keys.insert(keys.end(), part.changes.keys.begin(), part.changes.keys.end());
  current.remembered.insert(current.remembered.end(), part.remembered.begin(),
                            part.remembered.end());
  PRAETOR_ASSERT(state.shards_busy > 0);
  if (--state.shards_busy > 0)
    return;
  remember(state, current);
  work(self);
}

// Nothing more may be applied after a part of the state is lost or unknown.
// Every promise gets the error: a dropped one would keep its sender waiting for
// ever.
void stop_on(state_applier_ptr self, const caf::error& why) {
  for (auto& one : std::exchange(self->state.jobs, {})) {
    if (one.anew)
      one.adopted.deliver(why);
    else
      one.promise.deliver(why);
  }
  self->quit(why);
}

// Sends the gathered operations to their shards. True while a shard works.
bool dispatch(state_applier_ptr self) {
  auto& state = self->state;
  for (std::size_t i = 0; i < state.batches.size(); ++i) {
    if (state.batches[i].items.empty())
      continue;
    ++state.shards_busy;
    request(self, state.shards[i], at::apply::value,
            std::exchange(state.batches[i], {}))
        .then([=](const shard_done& part) { on_shard_done(self, i, part); },
              [=](caf::error& why) {
                log::critical("agent.store: failed to apply the Raft log: a KV "
                              "shard has stopped; no further entries are "
                              "applied");
                stop_on(self, why);
              });
  }
  return state.shards_busy > 0;
}

void measure_command(const metrics_recorder& metrics,
                     const model::command& command, span duration) {
  if (const auto* name = traits_of(command).apply_timer.name_for(command))
    metrics.time(name, duration);
  // Earlier parts of a snapshot are only collected.
  const auto* part = std::get_if<model::restore_part>(&command);
  if (part != nullptr && part->last) {
    metrics.count("raft.restore");
    metrics.time("raft.restoreUserSnapshot", duration);
  }
}

void apply_here(state_applier_ptr self, apply_job& current, log_index at,
                const model::logged_command& logged) {
  auto& state = self->state;
  auto keys_before = current.changes.keys.size();
  auto& command = logged.what;
  if (auto* part = std::get_if<model::restore_part>(&command);
      part && part->last)
    state.readers->note_replaced(part->id, state.state);
  auto began = state.metrics.now();
  auto outcome = storage::apply(state.state, at.value, command, current.changes,
                                logged.when);
  if (state.metrics)
    measure_command(state.metrics, command, state.metrics.now() - began);
  bool shards_changed = current.changes.keys.size() > keys_before ||
                        current.changes.everything ||
                        std::holds_alternative<model::reap_tombstones>(command);
  if (shards_changed)
    for (std::size_t i = 0; i < state.shards.size(); ++i)
      self->send(state.shards[i], at::adopt::value, state.state.shards[i]);
  current.done.outcomes.emplace_back(at, std::move(outcome));
}

// The outcome gets its place now, in the order of the log.
void queue_for_shard(state_applier_ptr self, apply_job& current,
                     std::size_t shard, log_index at,
                     model::logged_command& logged) {
  auto& state = self->state;
  auto& operation = std::get<model::kv_operation>(logged.what);
  bool lives = operation.verb == model::kv_verb::lock &&
               state.state.catalog.session(operation.session) != nullptr;
  auto index = at.value + state.state.ahead;
  auto& journal = state.state.journal;
  if (storage::is_remembered(state.state, index, logged.when))
    logged.when.at = storage::time_of(journal, logged.when);
  auto& items = state.batches[shard].items;
  if (items.empty()) // for its share, and a half more
    items.reserve(1 + (current.entries.size() - current.next) * 3 /
                          (2 * state.shards.size()));
  items.emplace_back(at, index, std::move(operation), lives,
                     std::move(logged.when));
  current.done.outcomes.emplace_back().first = at;
  state.state.applied = at.value;
}

// The leader's clock for TTLs when it proposed the command; 0 if it has none.
wall_ns ttl_time_in(const model::command& command) {
  if (auto* expiry = std::get_if<model::end_overdue>(&command))
    return expiry->upto;
  if (!model::begins_time(command))
    return 0;
  if (auto* operation = std::get_if<model::kv_operation>(&command))
    return operation->asked_at;
  if (auto* create = std::get_if<model::session_create>(&command))
    return create->asked_at;
  if (auto* limit = std::get_if<model::client_limit_set>(&command))
    return limit->asked_at;
  return std::get<model::session_renew>(command).asked_at;
}

// Newer servers apply the entry, so skipping it would leave another state here.
void stop_for_upgrade(state_applier_ptr self, log_index index,
                      const error& cause) {
  const auto text =
      fmt::format("this server needs an upgrade: Raft log entry {} is from a "
                  "newer release ({}). Install the release that the other "
                  "servers run, and start it again; its data is unchanged",
                  index.value, cause.text);
  log::critical("agent.store: {}", text);
  stop_on(self, caf::make_error(caf::sec::runtime_error, text));
}

// Applies one entry. False if the shards have to finish first, or if this actor
// has stopped.
bool step(state_applier_ptr self, apply_job& current,
          const raft::entry& entry) {
  if (entry.kind != raft::entry_kind::command) {
    self->state.state.applied = entry.index.value;
    return true;
  }
  PRAETOR_ASSERT(entry.data);
  auto command = model::decode_logged(*entry.data, self->state.last_author);
  if (!command && command.failure().code == errc::unsupported) {
    if (!dispatch(self))
      stop_for_upgrade(self, entry.index, command.failure());
    return false;
  }
  if (!command) {
    // All servers have the same committed bytes, so all of them skip it.
    log::error(
        "agent.store: failed to decode Raft log entry {}, skipping it: {}",
        entry.index.value, command.failure().text);
    process_jobs().fail(log_decoding_job, command.failure().text);
    model::outcome refused;
    refused.index = entry.index.value;
    refused.failure = command.failure();
    current.done.outcomes.emplace_back(entry.index, std::move(refused));
    self->state.state.applied = entry.index.value;
    return true;
  }
  if (command->when.by && command->when.by != self->state.last_author)
    self->state.last_author = command->when.by;
  if (auto time = ttl_time_in(command->what))
    current.reading = {time, entry.in_term, entry.index};
  auto shards = self->state.shards.size();
  if (auto shard = storage::only_shard(command->what, shards);
      shard && !storage::is_fenced(self->state.state)) {
    queue_for_shard(self, current, *shard, entry.index, *command);
    return true;
  }
  if (dispatch(self))
    return false;
  apply_here(self, current, entry.index, *command);
  return true;
}

void share_out(state_applier_ptr self, const storage::state& from) {
  auto& state = self->state;
  PRAETOR_ASSERT(from.shards.size() == state.shards.size());
  auto bounds = state.state.journal.bounds();
  state.state = from;
  state.state.journal.set_bounds(bounds);
  for (std::size_t i = 0; i < state.shards.size(); ++i)
    self->send(state.shards[i], at::adopt::value, from.shards[i]);
}

state_update all_changed(state_ptr now) {
  auto changes = std::make_shared<model::change_set>();
  changes->everything = true;
  return {std::move(now), std::move(changes), {}};
}

// Replaces the whole state by another server's snapshot.
void adopt(state_applier_ptr self) {
  auto& state = self->state;
  auto done = std::move(state.jobs.front());
  state.jobs.pop_front();
  PRAETOR_ASSERT(done.anew->applied >= state.state.applied);
  share_out(self, *done.anew);
  state.readers->topics.reset(*done.anew);
  auto snapshot = state.disposer->share(*done.anew);
  state.readers->publish(snapshot);
  notify_listeners(self, all_changed(snapshot));
  done.adopted.deliver(log_index{done.anew->applied});
}

void work(state_applier_ptr self) {
  auto& state = self->state;
  while (!state.jobs.empty() && state.shards_busy == 0) {
    auto& current = state.jobs.front();
    if (current.anew) {
      adopt(self);
      continue;
    }
    while (current.next < current.entries.size()) {
      if (!step(self, current, current.entries[current.next]))
        return;
      ++current.next;
    }
    if (dispatch(self))
      return;
    finish(self);
  }
}

caf::typed_response_promise<applied> enqueue(state_applier_ptr self,
                                             committed& batch) {
  auto promise = self->make_response_promise<applied>();
  if (batch.trims_heap)
    ::malloc_trim(0);
  auto& added = self->state.jobs.emplace_back();
  added.entries = std::move(batch.entries);
  added.done.outcomes.reserve(added.entries.size());
  added.promise = promise;
  if (self->state.jobs.size() == 1)
    work(self);
  return promise;
}

caf::typed_response_promise<log_index> enqueue(state_applier_ptr self,
                                               const state_ptr& anew) {
  auto promise = self->make_response_promise<log_index>();
  auto& added = self->state.jobs.emplace_back();
  added.anew = anew;
  added.adopted = promise;
  if (self->state.jobs.size() == 1)
    work(self);
  return promise;
}

// After a restart from a snapshot, its state is published before this actor is
// spawned. The applier and its shards continue from there.
void take_over(state_applier_ptr self) {
  auto newest = self->state.readers->newest();
  self->state.state.journal.set_bounds(newest->journal.bounds());
  self->state.readers->topics.reset(*newest);
  if (newest->applied > 0)
    share_out(self, *newest);
}

} // namespace

state_applier_actor::behavior_type
state_applier(state_applier_ptr self, std::vector<kv_shard_actor> shards,
              std::shared_ptr<published_state> readers) {
  PRAETOR_ASSERT(!shards.empty() && readers);
  self->state.state = storage::state(shards.size());
  self->state.batches.resize(shards.size());
  self->state.shards = std::move(shards);
  self->state.readers = std::move(readers);
  take_over(self);
  return {
      [=](at::apply, committed& batch) { return enqueue(self, batch); },
      [=](at::adopt, const state_ptr& anew) { return enqueue(self, anew); },
      [=](at::subscribe, const state_listener_actor& who) {
        self->state.listeners.push_back({who});
      },
      [=](at::watch, const state_listener_actor& who) {
        self->state.listeners.push_back({who});
        self->send(who, at::publish::value,
                   all_changed(self->state.readers->newest().shared()));
      },
      [=](at::unwatch, const state_listener_actor& who) {
        std::erase_if(self->state.listeners,
                      [&](const auto& known) { return known.listener == who; });
      },
      [=](at::subscribe, const state_subscription& subscription) {
        self->state.listeners.push_back(subscription);
      },
  };
}

} // namespace praetor::actors
