// A blocking query waits here, not in an actor or a thread of its own. A
// publication wakes the groups whose interest it touches; a group whose index
// moved is answered once for all its watchers.

#include "actors/serving/blocking_queries.hpp"

#include "actors/base/sender.hpp"
#include "actors/serving/home.hpp"
#include "http/replies.hpp"
#include "protocol/model/migration/migration.hpp"
#include "storage/state/history/changes.hpp"
#include "storage/state/kv/key_reads.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

using change = blocking_queries_state::change;
using group = blocking_queries_state::group;
using group_index = blocking_queries_state::group_index;
using watcher = blocking_queries_state::watcher;

// Waits are stretched by up to a sixteenth, so that clients which began
// together do not all come back together (as Consul does).
constexpr int jitter_fraction = 16;

// Watchers that one message looks at, if they know of the change already.
constexpr int looks_per_message = 64;

// The most groups that one message looks up for a change.
constexpr int groups_per_message = 64;

// After so many updates for which nobody waited, no more are asked for.
constexpr int idle_updates_max = 16;

// A completed query is charged to no client, so only a short one is remembered.
constexpr std::size_t remembered_query_bytes_max = 4096;
// Belongs to no query, and expires when this server stops following the log.
constexpr std::uint64_t lag_ticket = 0;

// The watched prefix depends on which keys exist. The group must stay where it
// is while pending changes may still look for it there.
void update_prefix(blocking_queries_state& state, group* waiting,
                   const storage::state& newest) {
  if (waiting->interest.what != model::interest::shape::key_prefix ||
      !state.changes.empty())
    return;
  auto interest = storage::interest_of(newest, waiting->asked->query);
  if (interest.key == waiting->interest.key)
    return;
  state.unlink(waiting);
  waiting->interest = std::move(interest);
  state.link(waiting);
}

void drop_if_empty(blocking_queries_state& state, group* one) {
  if (!one->watchers.empty() || one->at)
    return;
  state.unlink(one);
  state.groups.erase(one->asked->cache_key);
}

// Takes the watcher out; its group goes with the last one.
watcher take(blocking_queries_state& state, group* from, std::uint64_t ticket,
             modify_index told = 0) {
  auto found = from->watchers.find(ticket);
  PRAETOR_ASSERT(found != from->watchers.end());
  auto one = std::move(found->second);
  from->watchers.erase(found);
  state.tickets.erase(ticket);
  state.numbers.erase({one.who->id(), one.number});
  state.time->cancel(one.timer);
  --state.watchers;
  --state.readers->source().blocked_queries;
  if (state.gone.size() == watchers_listed_max)
    state.gone.pop_front();
  if (from->asked->cache_key.size() <= remembered_query_bytes_max)
    state.gone.push_back({std::move(one.client), from->asked,
                          std::max(one.seen, told), state.time->now()});
  drop_if_empty(state, from);
  return one;
}

client_id watching_client(const http::read_action& read,
                          const waiting_client_ptr& client) {
  return client ? client_of(verified_token(read), client->address, client->node)
                : client_id{};
}

// Programs poll the list of services with pauses, after which they must not
// wait again. Its interval therefore starts at the previous trigger.
bool is_paced_by_index(const http::read_action& read) {
  return read.query.kind == model::query_kind::catalog_services;
}

// Shortens the wait of a client that lacks only the latest index.
void schedule_trigger(blocking_queries_ptr self, std::uint64_t ticket,
                      watcher& waiting) {
  auto& time = *self->state.time;
  if (auto due = std::exchange(waiting.trigger_at, std::nullopt)) {
    time.cancel(waiting.timer);
    waiting.timer = time.remind(self, std::max(*due - time.now(), span{}),
                                at::expire::value, ticket);
  }
}

// An older index may also be from servers that were replaced, whose history
// this one does not know. Consul has an index for each node, so its clients
// expect no response for changes of other nodes.
bool needs_latest_index(const storage::state& current,
                        const http::read_action& read) {
  return storage::index_of(current, read.query) > read.options.index &&
         (read.query.kind != model::query_kind::catalog_node ||
          current.restored > 0);
}

// The hash of the result that the client has, or 0 if that is unknown: this
// server may be behind the client, and a list may be newer than `current`.
std::size_t known_hash(blocking_queries_ptr self, group& waiting,
                       const http::read_action& read,
                       const storage::state& current) {
  auto& readers = *self->state.readers;
  if (read.options.index > storage::newest_index(current))
    return 0;
  auto response = readers.answer(read, current, [&] { return waiting.client; });
  auto newest = readers.newest();
  auto changed = readers.last_change(read, *newest);
  return changed <= read.options.index ? waiting.hasher.hash(response) : 0;
}

// Answers one who waits no longer.
void tell(blocking_queries_ptr self, const watcher_actor& who,
          std::uint64_t number,
          const std::shared_ptr<const http::read_action>& asked,
          client_id client, bool is_trigger = false) {
  auto send = [=](const http::rendered_ptr& made) {
    if (is_trigger && is_paced_by_index(*asked)) {
      const auto now = self->state.time->now();
      self->state.readers->source().triggers.record(
          made->index, now + http::trigger_interval, now);
    }
    self->send(who, at::watch::value, watch_answer{number, made});
  };
  self->state.readers->renew_rights(self, *asked, [=] {
    auto& readers = *self->state.readers;
    auto newest = readers.newest();
    if (auto made = readers.answer(*asked, *newest, [=] { return client; }))
      send(made);
    else
      readers.answer_later(self, asked, newest.shared(), send, client);
  });
}

void tell_soon(blocking_queries_ptr self) {
  auto& state = self->state;
  bool has_work = !state.to_tell.empty() || !state.changes.empty();
  if (has_work && !std::exchange(state.is_telling, true))
    self->send(self, at::flush::value);
}

void begin_telling(blocking_queries_ptr self, group* one, state_ptr at) {
  auto& query = one->asked->query;
  // Followers are woken by changes of every kind, and look at each only once.
  if (query.kind == model::query_kind::changes)
    one->index =
        std::max(one->index, storage::journal_index(*at, query, one->searched));
  else
    one->index = self->state.readers->last_change(*one->asked, *at);
  if (query.kind == model::query_kind::catalog_services)
    one->reported = storage::index_of(*at, query);
  one->searched = storage::newest_index(*at);
  one->at = std::move(at);
  one->next = 0;
  self->state.to_tell.push_back(one);
}

// True once the answer is there. One that takes long comes later.
bool has_answer(blocking_queries_ptr self, group* one) {
  auto& readers = *self->state.readers;
  if (!one->answer && !std::exchange(one->has_renewed, true) &&
      readers.has_outdated_rights(*one->asked)) {
    readers.renew_rights(self, *one->asked, [=] {
      self->state.to_tell.push_back(one);
      tell_soon(self);
    });
    return false;
  }
  if (!one->answer)
    one->answer =
        readers.answer(*one->asked, *one->at, [=] { return one->client; });
  if (one->answer)
    return true;
  // The group stays busy, but retains no overwritten data while it waits.
  static const auto empty_state = std::make_shared<const storage::state>();
  readers.answer_later(
      self, one->asked, std::exchange(one->at, empty_state),
      [=](const http::rendered_ptr& made) {
        one->answer = made;
        self->state.to_tell.push_back(one);
        tell_soon(self);
      },
      one->client);
  return false;
}

void end_telling(blocking_queries_ptr self, group* one) {
  one->at = nullptr;
  one->answer = nullptr;
  one->has_renewed = false;
  if (auto newer = std::exchange(one->newer, nullptr))
    begin_telling(self, one, std::move(newer));
  drop_if_empty(self->state, one);
}

// Tells one watcher of the first group.
void tell_next(blocking_queries_ptr self) {
  auto& state = self->state;
  if (state.to_tell.empty())
    return;
  auto* one = state.to_tell.front();
  PRAETOR_ASSERT(one->at);
  auto found = one->watchers.lower_bound(one->next);
  for (int looks = 1;
       looks < looks_per_message && found != one->watchers.end() &&
       found->second.seen >= one->index;
       ++looks, ++found)
    if (found->second.seen < one->reported)
      schedule_trigger(self, found->first, found->second);
  if (found == one->watchers.end()) {
    state.to_tell.pop_front();
    return end_telling(self, one);
  }
  one->next = found->first;
  if (found->second.seen >= one->index)
    return;
  if (!has_answer(self, one)) {
    state.to_tell.pop_front();
    return;
  }
  auto answer = one->answer;
  if (auto& waiting = found->second;
      waiting.result_hash != 0 &&
      waiting.result_hash == one->hasher.hash(answer)) {
    waiting.seen = one->index;
    if (waiting.on_equal == equal_result::triggers)
      schedule_trigger(self, found->first, waiting);
    return;
  }
  auto to = take(state, one, found->first, answer->index);
  self->send(to.who, at::watch::value, watch_answer{to.number, answer});
}

// The next group that the change touches, in the order of their making; or
// null.
group* find_next(const blocking_queries_state& state, const change& news) {
  group* first = nullptr;
  for (auto& [index, key] : news.places) {
    auto* groups = &state.everybody;
    if (index) {
      auto found = index->find(key);
      if (found == index->end())
        continue; // its last watcher has left meanwhile
      groups = &found->second;
    }
    auto next = groups->lower_bound(news.next);
    if (next != groups->end() && (!first || (*next)->serial < first->serial))
      first = *next;
  }
  return first;
}

// Looks up some of the groups that the oldest change touches.
void find_touched(blocking_queries_ptr self) {
  auto& state = self->state;
  auto& news = state.changes.front();
  for (int count = 0; count < groups_per_message; ++count) {
    auto* one = find_next(state, news);
    if (!one)
      return state.changes.pop_front();
    news.next = one->serial + 1;
    if (news.edited_after &&
        state.readers->permission_index(*one->asked, *news.state) <=
            *news.edited_after)
      continue;
    if (one->at)
      one->newer = news.state; // after what they are being told
    else
      begin_telling(self, one, news.state);
  }
}

// Does a small part of the work and sends itself a message for the next one, so
// that other actors have a turn, such as the session whose write caused it.
void go_on(blocking_queries_ptr self) {
  self->state.is_telling = false;
  if (self->state.changes.empty())
    tell_next(self);
  else
    find_touched(self);
  tell_soon(self);
}

// Each update wakes this loop, which may have no client at all.
void on_idle_update(blocking_queries_ptr self) {
  auto& state = self->state;
  if (!state.is_subscribed || ++state.idle_updates < idle_updates_max)
    return;
  state.is_subscribed = false;
  self->send(state.source, at::unwatch::value,
             caf::actor_cast<state_listener_actor>(self));
}

void subscribe(blocking_queries_ptr self) {
  auto& state = self->state;
  state.idle_updates = 0;
  if (state.source && !std::exchange(state.is_subscribed, true))
    self->send(state.source, at::watch::value,
               caf::actor_cast<state_listener_actor>(self));
}

// Ends the waits for data that a migration has moved to Consul. The clients'
// next queries are forwarded there.
void expire_moved_queries(blocking_queries_ptr self, const state_update& note) {
  if (!note.changes->everything &&
      std::ranges::count(note.changes->topics, model::topic::migration) == 0)
    return;
  for (auto* waiting : self->state.everybody)
    if (is_read_from_consul(*note.state, waiting->asked->query))
      for (auto& [ticket, client] : waiting->watchers)
        self->send(self, at::expire::value, ticket);
}

void on_state_update(blocking_queries_ptr self, const state_update& note) {
  auto& state = self->state;
  if (state.groups.empty())
    return on_idle_update(self);
  if (note.state->migration)
    expire_moved_queries(self, note);
  state.note_edited_permissions(note.state);
  change news{note.state, {}, 0};
  auto look_at = [&](const group_index& index, const std::string& key) {
    if (index.contains(key))
      news.places.emplace_back(&index, key);
  };
  for (auto& key : note.changes->keys) {
    look_at(state.by_key, key);
    for (auto& [length, count] : state.prefix_lengths) {
      if (length > key.size())
        break;
      look_at(state.by_prefix, key.substr(0, length));
    }
  }
  for (auto& topic : note.changes->topics)
    look_at(state.by_topic, topic);
  if (note.changes->everything)
    news.places = {{nullptr, ""}};
  if (news.places.empty())
    return tell_soon(self);
  // Keys of one transaction share prefixes.
  std::sort(news.places.begin(), news.places.end());
  auto same = std::unique(news.places.begin(), news.places.end());
  news.places.erase(same, news.places.end());
  state.changes.push_back(std::move(news));
  if (state.changes.size() == 1)
    find_touched(self);
  tell_soon(self);
}

span stretched(blocking_queries_state& state, span wait) {
  auto most = static_cast<std::uint64_t>(wait.count() / jitter_fraction) + 1;
  return wait + span{static_cast<std::int64_t>(state.chance.below(most))};
}

void on_watch(blocking_queries_ptr self, const watch_request& asked) {
  auto& state = self->state;
  auto& wanted = *asked.asked;
  auto newest = state.readers->newest();
  // The state may have moved on since the session looked at it.
  if (state.readers->last_change(wanted, *newest) > wanted.options.index ||
      is_read_from_consul(*newest, wanted.query))
    return tell(self, asked.who, asked.number, asked.asked,
                watching_client(wanted, asked.client));
  if (state.groups.empty() &&
      state.checked_acl.changed() != newest->acl.changed())
    state.checked_acl = newest->acl;
  auto& slot = state.groups[wanted.cache_key];
  if (!slot) {
    slot = std::make_unique<group>();
    slot->serial = state.next_ticket;
    slot->asked = asked.asked;
    slot->client = watching_client(wanted, asked.client);
    slot->interest = storage::interest_of(*newest, wanted.query);
    state.link(slot.get());
  } else {
    update_prefix(state, slot.get(), *newest);
  }
  auto ticket = state.next_ticket++;
  auto timer = state.time->remind(self, stretched(state, wanted.options.wait),
                                  at::expire::value, ticket);
  auto& added = slot->watchers[ticket];
  added = {asked.who, asked.number, wanted.options.index, timer, asked.client};
  added.on_equal = state.readers->on_equal_result(wanted, *newest);
  if (added.on_equal != equal_result::returns)
    added.result_hash = known_hash(self, *slot, wanted, *newest);
  const auto now = state.time->now();
  const auto trigger_at =
      is_paced_by_index(wanted)
          ? state.readers->source().triggers.next(wanted.options.index, now)
          : now + http::trigger_interval;
  if (trigger_at < now + wanted.options.wait)
    added.trigger_at = trigger_at;
  if (needs_latest_index(*newest, wanted))
    schedule_trigger(self, ticket, added);
  state.tickets.emplace(ticket, slot.get());
  state.numbers.emplace(std::pair{asked.who->id(), asked.number}, ticket);
  ++state.watchers;
  ++state.readers->source().blocked_queries;
  subscribe(self);
}

// Clients then see the age of their result, and a lagging follower forwards
// their next queries. Agents move theirs.
void expire_lagging_queries(blocking_queries_ptr self) {
  const auto& source = self->state.readers->source();
  const bool ends_all = source.is_lagging_follower() &&
                        (source.disk.is_full() || source.disk.is_stalled());
  for (auto* waiting : self->state.everybody)
    for (auto& [ticket, query] : waiting->watchers)
      if (ends_all || (query.client && !query.client->is_forwarded))
        self->send(self, at::expire::value, ticket);
}

void on_expire(blocking_queries_ptr self, std::uint64_t ticket) {
  if (ticket == lag_ticket)
    return expire_lagging_queries(self);
  auto found = self->state.tickets.find(ticket);
  if (found == self->state.tickets.end())
    return;
  auto asked = found->second->asked;
  auto client = found->second->client;
  auto one = take(self->state, found->second, ticket);
  tell(self, one.who, one.number, asked, client, !one.trigger_at);
}

void on_unwatch(blocking_queries_ptr self, const watcher_actor& who,
                std::uint64_t number) {
  auto found = self->state.numbers.find({who->id(), number});
  if (found == self->state.numbers.end())
    return;
  auto ticket = found->second;
  take(self->state, self->state.tickets.at(ticket), ticket);
}

} // namespace

blocking_queries_actor::behavior_type
blocking_queries(blocking_queries_ptr self, response_cache* readers,
                 clock* time, std::uint64_t seed) {
  PRAETOR_ASSERT(readers && time);
  self->state.readers = readers;
  self->state.time = time;
  self->state.chance = prng(seed);
  readers->source().raft.add_lag_listener(
      std::bind_front(sender_to(self), at::expire::value, lag_ticket));
  return {
      [=](at::watch, const watch_request& asked) { on_watch(self, asked); },
      [=](at::unwatch, const watcher_actor& who, std::uint64_t number) {
        on_unwatch(self, who, number);
      },
      [=](at::publish, const state_update& note) {
        on_state_update(self, note);
      },
      [=](at::expire, std::uint64_t ticket) { on_expire(self, ticket); },
      [=](at::report, const http::agent::list_watchers& of) {
        return list_watchers(self->state, of);
      },
      [=](at::flush) { go_on(self); },
      [=](at::subscribe, const state_applier_actor& source) {
        self->state.source = source;
        if (!self->state.groups.empty())
          subscribe(self);
      },
  };
}

} // namespace praetor::actors
