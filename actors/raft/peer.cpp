// A Raft peer decides nothing. It feeds ticks, messages and proposals to
// `raft::core` and carries out the core's output: save, send, apply, answer,
// report. All proposals of one turn of its mailbox go into one batch, and
// while the disk is at work the next batch gathers.

#include "actors/raft/peer.hpp"

#include "actors/base/log_line.hpp"
#include "actors/raft/leader_requests.hpp"
#include "actors/raft/log_writer.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "protocol/raft/generation.hpp"

namespace praetor::actors {
namespace {

void fail_readers(raft_peer_ptr self) {
  for (auto& [ticket, promise] : std::exchange(self->state.readers_by, {}))
    promise.deliver(read_index_reply{no_leader(), {}});
}

void fail_waiting(raft_peer_ptr self, const char* why) {
  fail_proposers(self, why);
  fail_readers(self);
}

// -- what readers and listeners know of who leads ----------------------------

std::vector<std::string> addresses(const raft_peer_state& state) {
  std::vector<std::string> found;
  if (state.core->last_index().value == 0)
    return found; // it belongs to no cluster yet
  auto& members = state.core->committed_members();
  for (auto* some : {&members.voters, &members.nonvoters})
    for (auto& id : *some) {
      auto known = state.neighbours.find(id);
      if (id == state.core->chosen().self)
        found.push_back(state.own_address);
      else if (known != state.neighbours.end())
        found.push_back(known->second.address);
    }
  return found;
}

void announce(raft_peer_ptr self) {
  auto& state = self->state;
  leadership now;
  now.leader = state.core->leader();
  now.is_leader = state.leads;
  now.in_term = state.core->current_term().value;
  now.transfer_term = state.transfer_term.value;
  // A leader whose state has not caught up is none for readers yet.
  now.leader_known =
      state.leads || (!now.leader.empty() && !state.core->is_leader());
  if (state.leads)
    now.leader_address = state.own_address;
  else if (auto found = state.neighbours.find(now.leader);
           found != state.neighbours.end())
    now.leader_address = found->second.address;
  now.peer_addresses = addresses(state);
  for (const auto& [id, peer] : state.neighbours)
    now.servers[id] = {peer.name, peer.address};
  for (const auto* config :
       {&state.core->committed_members(), &state.core->members()})
    for (const auto* ids : {&config->voters, &config->nonvoters})
      for (const auto& id : *ids)
        now.servers[id].is_in_raft = true;
  for (const auto& id : state.core->members().voters)
    now.servers[id].is_voter = true;
  state.readers->update_leadership(std::move(now));
  for (auto& one : state.listeners)
    self->send(one, at::lead::value, state.leads);
}

// Once its name is known, which may be after its first message.
void say_leader(raft_peer_ptr self, const node_id& leader) {
  auto& state = self->state;
  std::string name;
  if (leader == state.core->chosen().self)
    name = state.own_name;
  else if (auto found = state.neighbours.find(leader);
           found != state.neighbours.end())
    name = found->second.name;
  if (name.empty() && !leader.empty())
    return;
  if (std::exchange(state.leader_said, leader) != leader && !leader.empty())
    log::info("agent.server: New leader elected: payload={}", name);
}

void on_report(raft_peer_ptr self, const raft::report& news) {
  auto& state = self->state;
  measure_role(self, news.now);
  state.won.reset();
  state.ledger.step_down();
  state.quota_due = {};
  if (news.now == raft::role::leader) {
    log::info("agent.raft: election won: term={}", news.in_term.value);
    state.won = news.in_term;
    tick_soon(self);            // its heartbeats cannot wait
    if (note_generation(state)) // before any write of a client
      flush_soon(self);
    return;
  }
  if (std::exchange(state.leads, false))
    log::info("agent.server: cluster leadership lost");
  say_leader(self, news.leader);
  await_next_leader(self);
  check_disk_stall(self);
  fail_readers(self);
  announce(self);
}

// An entry of the term just won is applied, and so is all before it: whoever
// reads here now misses nothing that was ever committed.
void on_caught_up(raft_peer_ptr self, term reached) {
  auto& state = self->state;
  if (state.won != reached || !state.core->is_leader())
    return;
  state.won.reset();
  state.leads = true;
  state.readers->raft.set_caught_up();
  log::info("agent.server: cluster leadership acquired: term={}",
            reached.value);
  say_leader(self, state.core->chosen().self);
  announce(self);
}

// -- saving ------------------------------------------------------------------

// The request before these entries has not gone yet: they take the place of
// what they replace in it.
void merge(save_request& into, save_request&& more) {
  if (more.state)
    into.state = std::move(more.state);
  if (!more.entries.empty()) {
    auto first = more.entries.front().index;
    while (!into.entries.empty() && into.entries.back().index >= first)
      into.entries.pop_back();
    into.entries.insert(into.entries.end(), more.entries.begin(),
                        more.entries.end());
  }
  into.drop_upto = std::max(into.drop_upto, more.drop_upto);
}

void save_next(raft_peer_ptr self);

void on_saved(raft_peer_ptr self, const saved& done, bool anew) {
  auto& state = self->state;
  state.saving = false;
  measure_save(self, done);
  if (std::exchange(state.is_disk_stalled, false)) {
    log::info("agent.raft: the stalled write to the Raft log completed");
    state.readers->disk.set_stalled(false);
  }
  if (std::exchange(state.refused_save, std::nullopt)) {
    log::info("agent.raft: the disk of the Raft log has free space again, "
              "accepting writes");
    state.readers->disk.set_full(false);
  }
  state.states_durable = std::max(state.states_durable, state.states_saving);
  if (done.upto.value > 0 && !anew)
    state.core->saved(done.upto, done.in_term);
  while (!state.held.empty() &&
         state.held.front().first <= state.states_durable) {
    for (auto& message : state.held.front().second)
      deliver(self, std::move(message));
    state.held.pop_front();
  }
  save_next(self);
  perform(self);
}

// The log took nothing and goes on as soon as there is room. Until then
// somebody else had better lead.
void on_disk_full(raft_peer_ptr self, const caf::message& request) {
  auto& state = self->state;
  if (!state.refused_save)
    log::error("agent.raft: the disk of the Raft log is full: writes are "
               "rejected until space is freed");
  state.refused_save = request;
  state.readers->disk.set_full(true);
  state.refused_due = state.time->now() + disk_full_retry;
  fail_waiting(self, "the disk of the Raft log is full; the write may still be "
                     "applied once space is freed");
  if (state.core->is_leader() && state.core->members().voters.size() > 1)
    (void)state.core->transfer_leadership({});
  perform(self);
}

void request_save(raft_peer_ptr self, const caf::message& request, bool anew) {
  request_kept<saved>(self, self->state.writer, request)
      .then([=](const saved& done) { on_saved(self, done, anew); },
            [=](caf::error& why) {
              // A peer that cannot save must not vote: stop, the node decides.
              if (is_disk_full(why))
                on_disk_full(self, request);
              else
                stop_on(self, "the log writer", why);
            });
}

void save_next(raft_peer_ptr self) {
  auto& state = self->state;
  if (state.saving || state.to_save.empty())
    return;
  state.saving = true;
  auto what = std::move(state.to_save.front());
  state.to_save.pop_front();
  measure_save_begin(self, what);
  // Changes of state are in the requests in order; the last request has all.
  if (state.to_save.empty())
    state.states_saving = state.states_out;
  state.saving_anew = what.begin_after.has_value();
  request_save(self, caf::make_message(at::save::value, std::move(what)),
               state.saving_anew);
}

void save(raft_peer_ptr self, raft::output& out) {
  auto& state = self->state;
  save_request what;
  what.state = std::move(out.save_state);
  what.entries = std::move(out.save);
  what.drop_upto = std::exchange(state.drop_upto, {});
  if (what.state)
    ++state.states_out;
  save_soon(self, std::move(what));
}

// -- the rest of an output ---------------------------------------------------

void send_messages(raft_peer_ptr self, std::vector<raft::message> messages) {
  auto& state = self->state;
  if (state.states_durable < state.states_out) {
    state.held.emplace_back(state.states_out, std::move(messages));
    return;
  }
  for (auto& message : messages)
    deliver(self, std::move(message));
}

void answer_reads(raft_peer_ptr self,
                  const std::vector<raft::read_answer>& reads) {
  for (auto& one : reads) {
    auto found = self->state.readers_by.find(one.ticket);
    if (found == self->state.readers_by.end())
      continue;
    read_index_reply grant{{errc::ok, {}}, one.index};
    if (!one.granted)
      grant.failure = no_leader();
    found->second.deliver(std::move(grant));
    self->state.readers_by.erase(found);
  }
}

caf::typed_response_promise<read_index_reply> read(raft_peer_ptr self,
                                                   read_mode wanted) {
  auto& state = self->state;
  auto promise = self->make_response_promise<read_index_reply>();
  auto now = state.time->now();
  if (wanted == read_mode::lease) {
    if (auto index = state.core->lease_read(now)) {
      promise.deliver(read_index_reply{{errc::ok, {}}, *index});
      return promise;
    }
  }
  auto ticket = state.next_ticket++;
  if (auto ok = state.core->read(ticket, now); !ok) {
    promise.deliver(read_index_reply{ok.failure(), {}});
    return promise;
  }
  state.readers_by.emplace(ticket, promise);
  flush_soon(self);
  return promise;
}

// Such a server would silently skip the entries that it cannot decode.
bool is_unsupported(const raft_peer_state& state, const node_id& server) {
  return std::ranges::count(state.unsupported_servers, server) > 0;
}

template <class Message>
void on_message(raft_peer_ptr self, Message& message) {
  auto& state = self->state;
  if (!state.core->admits(message.to, raft::take_generation(message.to)) ||
      is_unsupported(state, message.from))
    return;
  auto now = state.time->now();
  if constexpr (std::is_same_v<Message, raft::append_entries>)
    note_append(state, message, now);
  if constexpr (std::is_same_v<Message, raft::request_vote>)
    if (message.transfer)
      state.transfer_term = message.in_term;
  if constexpr (std::is_same_v<Message, raft::timeout_now>)
    state.transfer_term = {message.in_term.value + 1};
  if (state.telemetry)
    state.telemetry->step(*state.core, std::move(message), now);
  else
    state.core->step(std::move(message), now);
  // A flush would be the very next message.
  if (!state.flush_is_due && self->mailbox().empty())
    perform(self);
  else
    flush_soon(self);
}

void on_server_list(raft_peer_ptr self, const server_list& known) {
  auto& state = self->state;
  if (!state.carrier)
    return;
  state.unsupported_servers = known.unsupported;
  for (auto& one : known.servers) {
    if (one.id == state.core->chosen().self) {
      state.own_name = one.name;
      continue;
    }
    auto& there = state.neighbours[one.id];
    there.name = one.name;
    if (there.address == one.address)
      continue;
    there.address = one.address;
    auto handle = [&](io::priority by) {
      return caf::actor_cast<raft_peer_actor>(
          state.carrier->reach(one.address, raft_name, by));
    };
    there.control = handle(io::priority::control);
    there.bulk = handle(io::priority::bulk);
    if (state.readers->quota.own > 0)
      there.quota_source =
          caf::actor_cast<quota_source_actor>(state.carrier->reach(
              one.address, quota_source_name, io::priority::control));
  }
  state.roster_seen.reset();
  say_leader(self, state.core->leader());
  announce(self);
}

} // namespace

// The flush is queued behind the messages that are already in the mailbox.
void flush_soon(raft_peer_ptr self) {
  if (std::exchange(self->state.flush_is_due, true))
    return;
  self->send(self, at::flush::value);
}

void on_applied(raft_peer_ptr self, const applied& done, term reached,
                bool changed_members) {
  after_apply(self, done);
  if (!self->state.readers->raft.is_current(self->state.time->now()))
    publish_freshness(self->state);
  answer_proposers(self, done);
  bool led = self->state.leads;
  on_caught_up(self, reached);
  settle_quota(self->state);
  if (changed_members)
    announce(self);
  if (led && !changed_members)
    return;
  self->state.roster_seen.reset();
  if (note_roster(self))
    flush_soon(self);
}

void deliver(raft_peer_ptr self, raft::message&& message) {
  auto found = self->state.neighbours.find(raft::recipient(message));
  if (found == self->state.neighbours.end() ||
      is_unsupported(self->state, found->first))
    return; // Raft takes any message for lost
  std::visit(
      [&](auto& one) {
        constexpr bool is_snapshot =
            std::is_same_v<decltype(one), raft::install_snapshot&>;
        if constexpr (is_snapshot)
          if (one.bytes.empty())
            return send_piece(self, one);
        raft::append_generation(one.to, self->state.core->named_generation());
        self->send(is_snapshot ? found->second.bulk : found->second.control,
                   std::move(one));
      },
      message);
}

void save_soon(raft_peer_ptr self, save_request what) {
  auto& waiting = self->state.to_save;
  // A log that begins anew does so after what came before, and before what
  // comes then.
  if (waiting.empty() || what.begin_after || waiting.back().begin_after)
    waiting.push_back(std::move(what));
  else
    merge(waiting.back(), std::move(what));
  save_next(self);
}

void save_again(raft_peer_ptr self) {
  auto& state = self->state;
  if (!state.refused_save || state.time->now() < state.refused_due)
    return;
  // The response to a second retry would count as that of the next save.
  state.refused_due = instant::max();
  request_save(self, *state.refused_save, state.saving_anew);
}

void stop_on(raft_peer_ptr self, const char* who, const caf::error& why) {
  auto& state = self->state;
  log::critical("agent.raft: {} failed, shutting down this server: {}", who,
                self->system().render(why));
  fail_waiting(
      self,
      "the server is shutting down: failed to write or apply the Raft log");
  state.leads = false;
  state.readers->raft.set_lease(std::nullopt, {});
  state.readers->update_leadership({});
  for (auto& one : state.listeners)
    self->send(one, at::lead::value, false);
  self->quit(why);
}

void perform(raft_peer_ptr self) {
  auto& state = self->state;
  auto out = state.core->take_output();
  publish_generation(state);
  // Readers know of every commit before anybody else hears of it.
  state.readers->raft.set_lease(state.core->lease_end(),
                                state.core->commit_index());
  measure_output(self, out);
  if (out.save_state || !out.save.empty() || state.drop_upto.value > 0)
    save(self, out);
  take_snapshot(self, out);
  for (auto& load : out.load)
    load_entries(self, load);
  if (!out.send.empty())
    send_messages(self, std::move(out.send));
  if (!out.apply.empty() && (state.undecided_until || !out.reports.empty()))
    reject_overwritten(self, out.apply);
  if (!out.apply.empty())
    apply(self, std::move(out.apply));
  answer_reads(self, out.reads);
  if (!state.changes.empty())
    answer_changers(self);
  for (auto& news : out.reports)
    on_report(self, news);
  conclude_transfers(state);
  resume_proposals(self);
}

raft_peer_actor::behavior_type
raft_peer(raft_peer_ptr self, std::shared_ptr<raft_peer_parts> parts) {
  auto& state = self->state;
  static_cast<raft_peer_parts&>(state) = std::move(*parts);
  PRAETOR_ASSERT(state.core && state.readers && state.time);
  // The log in memory begins where the snapshot ends, or a little before.
  state.snapshot_index = state.core->newest_snapshot().last.index;
  state.recorded_commit = state.core->commit_index();
  announce(self);
  self->send(self, at::tick::value);
  // CAF tries the handlers one after the other: the frequent ones come first.
  return {
      [=](raft::append_entries& m) { on_message(self, m); },
      [=](raft::append_entries_reply& m) { on_message(self, m); },
      [=](at::propose, const proposal& given) { return propose(self, given); },
      [=](at::propose, const proposal& given,
          const tracing::write_origin& from) {
        return propose(self, with_origin(self, given, from));
      },
      [=](at::read, read_mode wanted) { return read(self, wanted); },
      [=](at::tick) { tick(self); },
      [=](at::flush) {
        self->state.flush_is_due = false;
        perform(self);
      },
      [=](at::subscribe, const leadership_listener_actor& who) {
        self->state.listeners.push_back(who);
        self->send(who, at::lead::value, self->state.leads);
      },
      [=](at::update, const server_list& known) {
        on_server_list(self, known);
      },
      [=](at::bootstrap, const std::vector<node_id>& voters) {
        return bootstrap(self, voters);
      },
      [=](at::transfer, const node_id& to) { return transfer(self, to); },
      [=](at::members, bool stale) { return view_members(self, stale); },
      [=](at::remove, const node_id& id) {
        return change_members(self, {raft::change_kind::remove, id});
      },
      [=](at::add, const node_id& id, bool votes) {
        auto kind = votes ? raft::change_kind::promote
                          : raft::change_kind::add_nonvoter;
        return change_members(self, {kind, id});
      },
      [=](at::reload, const snapshot_rules& rules) {
        auto& peer = self->state;
        peer.rules = rules;
        peer.snapshot_due =
            std::min(peer.snapshot_due, peer.time->now() + rules.interval);
        peer.core->set_trailing_entries(rules.trailing);
      },
      [=](raft::request_vote& m) { on_message(self, m); },
      [=](raft::request_vote_reply& m) { on_message(self, m); },
      [=](raft::install_snapshot& m) { on_message(self, m); },
      [=](raft::install_snapshot_reply& m) { on_message(self, m); },
      [=](raft::timeout_now& m) { on_message(self, m); },
  };
}

} // namespace praetor::actors
