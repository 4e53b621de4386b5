// Follows the members: reports the servers' addresses to the node's other
// actors and, on the leader, adapts the catalogue and Raft's configuration by
// ordinary commands. Failed changes are tried again; each may be made twice.

#include "actors/gossip/member_reconciler.hpp"

#include "actors/base/log_line.hpp"
#include "actors/gossip/member_tags.hpp"
#include "actors/messages/common_jobs.hpp"
#include "actors/metrics/recorder.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "actors/writes/submit.hpp"
#include "storage/state/peering/addresses.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

using gossip::member;
using gossip::member_status;

// Of members, and of the service `consul` in the catalogue.
constexpr const char* disk_tag = "disk";

// -- the catalogue -----------------------------------------------------------

storage::presence presence_of(member_status status) {
  switch (status) {
  case member_status::alive:
  case member_status::leaving:
    return storage::presence::alive;
  case member_status::failed:
    return storage::presence::failed;
  case member_status::left:
    break;
  }
  return storage::presence::gone;
}

storage::member_view view_of(const member_reconciler_state& state,
                             const member& one) {
  storage::member_view made;
  made.name = one.name;
  made.id = tag(one, "id");
  made.address = one.at.host;
  made.datacenter = state.datacenter;
  made.state = presence_of(one.status);
  made.is_unconfirmed = state.unconfirmed_failures.contains(one.name);
  made.is_server = is_server_of(one, state.datacenter);
  if (!made.is_server)
    return made;
  made.server_port = server_port(one);
  auto build = tag(one, "build");
  made.server_meta = {
      {"non_voter", tag(one, "nonvoter") == "1" ? "true" : "false"},
      {"raft_version", "3"},
      {"serf_protocol_current", "2"},
      {"serf_protocol_max", "5"},
      {"serf_protocol_min", "1"},
      {"version", build.substr(0, build.find(':'))}};
  if (auto port = tag(one, "grpc_tls_port"); !port.empty())
    made.server_meta.emplace("grpc_tls_port", port);
  if (auto address = tag(one, storage::peering_address_tag); !address.empty())
    made.server_meta.emplace(storage::peering_address_tag, address);
  // Operators see it where they look at the servers' health.
  if (auto disk = tag(one, disk_tag); !disk.empty())
    made.server_meta.emplace(disk_tag, disk);
  return made;
}

std::optional<member_status>
status_of_member(const member_reconciler_state& state,
                 const std::string& name) {
  auto found = state.members.find(name);
  if (found == state.members.end())
    return std::nullopt;
  return found->second.status;
}

// The member may join or recover before the command is applied.
void propose(member_reconciler_ptr self, const model::command& command,
             const std::string& about) {
  auto before = status_of_member(self->state, about);
  submit(
      self, self->state.cluster,
      admit(command, command_origin::server, *self->state.readers),
      [=](const model::outcome& done) {
        if (status_of_member(self->state, about) != before)
          self->state.dirty.insert(about);
        if (done.failure.code == errc::ok)
          return;
        self->state.readers->jobs.fail(
            leader_write_job, "member " + about + ": " + done.failure.text,
            "members");
        log::error("agent.server: failed to reconcile member: "
                   "member={} error=\"{}\"",
                   about, done.failure.text);
        self->state.dirty.insert(about);
      },
      [=](caf::error&) { self->state.dirty.insert(about); });
}

// Gossip distinguishes names by letter case, and the catalog does not. After an
// agent's name changed in case only, its former member must not affect the
// node.
bool has_live_namesake(const member_reconciler_state& state,
                       const std::string& name) {
  return std::ranges::any_of(state.members, [&](auto& entry) {
    return entry.second.status == member_status::alive &&
           model::equal_folded(entry.first, name) &&
           !is_unenrolled(state, entry.second);
  });
}

void reconcile(member_reconciler_ptr self, const std::string& name) {
  auto& state = self->state;
  scoped_timer timer(metrics_of(state), "leader.reconcileMember");
  auto found = state.members.find(name);
  if (found == state.members.end())
    return;
  // This node leads, so it lives, whatever gossip still says of its last run.
  if (name == state.node_name && found->second.status != member_status::alive)
    return;
  auto newest = state.readers->state.newest();
  auto view = view_of(state, found->second);
  const bool is_stranger = is_unenrolled(state, found->second);
  if (is_stranger)
    state.unenrolled.insert(name);
  if (evict_if_revoked(self, *newest, found->second))
    view.state = storage::presence::gone;
  else if (is_stranger || !hide_other_generation(state, found->second, view))
    return;
  state.unlisted.erase(model::fold(name));
  for (auto& command : storage::to_show(newest->catalog, view))
    if (found->second.status == member_status::alive ||
        !has_live_namesake(state, name))
      propose(self, command, name);
}

void reconcile_all(member_reconciler_ptr self) {
  auto& state = self->state;
  scoped_timer timer(metrics_of(state), "leader.reconcile");
  state.reconcile_due = state.time->now() + reconcile_interval;
  std::size_t count = 0;
  for (auto& [name, one] : state.members) {
    if (++count <= reconciled_at_once_max)
      reconcile(self, name);
    else
      state.dirty.insert(state.dirty.end(), name);
  }
  find_unlisted(state);
}

void reconcile_unlisted(member_reconciler_ptr self) {
  auto& state = self->state;
  if (!state.leads)
    return;
  auto newest = state.readers->state.newest();
  for (auto& view : age_unlisted(state))
    for (auto& command : storage::to_show(newest->catalog, view))
      propose(self, command, view.name);
}

void confirm_failures(member_reconciler_state& state) {
  std::erase_if(state.unconfirmed_failures, [&](const auto& failure) {
    const bool is_due = failure.second <= state.time->now();
    if (is_due)
      state.dirty.insert(failure.first);
    return is_due;
  });
}

void reconcile_dirty(member_reconciler_ptr self) {
  auto& state = self->state;
  if (!state.leads)
    return;
  auto count = std::min(state.dirty.size(), reconciled_at_once_max);
  for (; count > 0; --count)
    reconcile(self, state.dirty.extract(state.dirty.begin()).value());
}

// -- the configuration of Raft -----------------------------------------------

raft::autopilot_rules rules_of(const storage::state& state) {
  raft::autopilot_rules rules;
  if (auto& wanted = state.autopilot) {
    rules.removes_failed = wanted->cleanup_dead_servers;
    rules.voters_min = wanted->min_quorum;
    rules.stabilization = wanted->server_stabilization_time;
  }
  return rules;
}

void change(member_reconciler_ptr self, const raft::membership_change& wanted) {
  auto& state = self->state;
  log::info(
      "agent.server.autopilot: changing the Raft configuration: {}: id={}",
      raft::to_text(wanted.kind), wanted.who);
  auto done = [=](const error& why) {
    self->state.changing = false;
    if (why.code == errc::ok)
      return;
    self->state.readers->jobs.fail(leader_write_job, "autopilot: " + why.text,
                                   "autopilot");
    log::warn("agent.server.autopilot: failed to change the Raft "
              "configuration: {}: id={} error=\"{}\"",
              raft::to_text(wanted.kind), wanted.who, why.text);
  };
  auto lost = [=](caf::error&) { self->state.changing = false; };
  if (wanted.kind == raft::change_kind::remove) {
    request(self, state.raft, at::remove::value, wanted.who).then(done, lost);
  } else {
    // The server receives the log before its addition is committed.
    state.being_added = wanted.who;
    follow_upgrade(self);
    request(self, state.raft, at::add::value, wanted.who,
            wanted.kind == raft::change_kind::promote)
        .then(done, lost);
  }
}

// The record must not keep a server out that autopilot removes later.
void drop_failed_removals(member_reconciler_ptr self, const cluster_view& view,
                          const storage::catalog_table& catalog) {
  auto& state = self->state;
  auto now = state.time->now();
  auto before = std::exchange(state.being_removed, {});
  for (auto& server : view.servers) {
    if (!storage::is_removed(catalog, server.name, server.id))
      continue;
    auto since = before.try_emplace(server.id, now).first->second;
    if (now - since < removal_time_max)
      state.being_removed.emplace(server.id, since);
    else if (auto command =
                 storage::to_record_removal(catalog, server.name, {}))
      propose(self, *command, server.name);
  }
}

// The catalogue follows when the members have heard it.
void make_leave(member_reconciler_ptr self, const std::string& name) {
  auto& state = self->state;
  if (!state.prober || state.unconfirmed_failures.contains(name) ||
      is_of_other_generation(state, state.members.at(name)))
    return;
  log::info("agent.server.autopilot: removing failed server from the gossip "
            "pool: server={}",
            name);
  request(self, state.prober, at::remove::value, gossip_force_leave{name})
      .then([](const error&) {},
            [](caf::error&) {
              // It is still there after the next interval.
            });
}

void decide(member_reconciler_ptr self, const cluster_view& view) {
  auto& state = self->state;
  state.changing = false;
  state.being_added.reset();
  if (view.failure.code != errc::ok)
    return;
  std::vector<raft::known_server> known;
  for (auto& one : view.servers)
    known.push_back({one.id, one.votes, one.id == state.id, one.healthy,
                     one.stable_for, one.name});
  auto newest = state.readers->state.newest();
  drop_failed_removals(self, view, newest->catalog);
  auto rules = rules_of(*newest);
  auto seen = seen_servers(state, newest->catalog);
  for (auto& server : seen)
    server.stays_out |= is_barred_from_raft(*newest, server.name);
  mark_other_generations(state, known, seen);
  for (auto& name : raft::to_forget(rules, known, seen))
    make_leave(self, name);
  auto wanted = raft::next_change(rules, known, seen);
  if (!wanted)
    return;
  state.changing = true;
  change(self, *wanted);
}

// Makes one change at a time, as Raft requires (thesis, section 4.1).
void steer(member_reconciler_ptr self) {
  auto& state = self->state;
  if (!state.leads || !state.joins || std::exchange(state.changing, true))
    return;
  request(self, state.raft, at::members::value, false)
      .then([=](const cluster_view& view) { decide(self, view); },
            [=](caf::error&) { self->state.changing = false; });
}

// -- messages ----------------------------------------------------------------

void tell_own(member_reconciler_ptr self);

void review_servers(member_reconciler_ptr self) {
  review_generations(self, [=] {
    tell_own(self);
    reconcile_dirty(self);
    steer(self);
  });
}

void follow_server_acls(member_reconciler_state& state) {
  state.readers->gossip.set_servers_have_acls(
      std::ranges::any_of(state.server_members, [](const auto& server) {
        return server.second.status != member_status::left &&
               tag(server.second, "acls") == "1";
      }));
}

void on_news(member_reconciler_ptr self, const pool_event& news) {
  auto* heard = std::get_if<gossip::member_change>(&news.what);
  if (!heard)
    return;
  auto& state = self->state;
  auto& one = heard->who;
  auto& known = state.members[one.name];
  known = one;
  if (!state.unlisted.empty() && !is_unenrolled(state, one))
    state.unlisted.erase(model::fold(one.name));
  state.unconfirmed_failures.erase(one.name);
  if (state.raft && heard->unconfirmed_for > span{})
    state.unconfirmed_failures[one.name] =
        state.time->now() + heard->unconfirmed_for;
  state.claimants.erase(one.name);
  if (is_unconfirmed_server(one) && heard->what != gossip::change::reaped)
    state.claimants[one.name] = one;
  if (is_server_of(one, state.datacenter))
    state.server_members[one.name] = one;
  else
    state.server_members.erase(one.name);
  note_home(state, one);
  if (heard->what != gossip::change::updated && !state.claims.empty())
    state.claims.erase({tag(one, "id"), record_of(one).address});
  note_pruned_server(state, *heard);
  if (heard->what == gossip::change::reaped) {
    // The catalogue treats a reaped member like one that has left.
    known.status = member_status::left;
    if (state.leads)
      reconcile(self, one.name);
    state.members.erase(one.name);
    state.server_members.erase(one.name);
    state.dirty.erase(one.name);
  } else if (state.leads && state.dirty.size() >= reconciled_at_once_max) {
    reconcile(self, one.name); // news go before a long round
  } else {
    state.dirty.insert(one.name);
  }
  if (!state.raft)
    follow_server_acls(state);
  else if (state.prober && heard->what == gossip::change::joined)
    tell_own(self);
  tell_servers(self);
  if (is_server(one))
    review_servers(self);
  reconcile_dirty(self);
}

void on_leadership(member_reconciler_ptr self, bool leads) {
  auto& state = self->state;
  if (std::exchange(state.leads, leads) != leads) {
    state.being_removed.clear();
    state.being_added.reset();
  }
  follow_upgrade(self); // the Raft configuration may have changed
  if (state.prober)
    tell_own(self);
  review_servers(self);
  if (leads)
    reconcile_all(self);
}

void join(member_reconciler_ptr self) {
  auto& state = self->state;
  join_pool(self, state.prober, state.wanted, *state.time, "LAN");
}

// Tries the members known before the restart again and again, until one of them
// answers or any other member is known.
void rejoin(member_reconciler_ptr self) {
  auto& state = self->state;
  if (state.remembered.empty() || state.members.size() > 1)
    return;
  // Each join transfers the whole member list, so many would delay an election.
  constexpr std::size_t sample_spacing = 16;
  if (state.remembered.size() > 2 * sample_spacing &&
      !std::exchange(state.has_tried_sample, true)) {
    gossip_join sample;
    for (std::size_t i = 0; i < state.remembered.size(); i += sample_spacing)
      sample.remembered.push_back(state.remembered[i]);
    request(self, state.prober, at::join::value, sample)
        .then([](const gossip_joined&) {}, [](caf::error&) {});
    state.time->remind(self, std::chrono::seconds(2), at::renew::value);
    return;
  }
  auto again = [self, &state] {
    state.time->remind(self, state.wanted.retry_max, at::renew::value);
  };
  log::info("agent: Attempting re-join to previously known nodes: "
            "num_nodes={}",
            state.remembered.size());
  request(self, state.prober, at::join::value,
          gossip_join{{}, state.remembered})
      .then(
          [=](const gossip_joined& done) {
            if (done.reached > 0)
              return log::info("agent: Re-joined to previously known "
                               "nodes: num_nodes={}",
                               done.reached);
            log::warn("agent: Failed to re-join any previously known node");
            again();
          },
          [=](caf::error&) { again(); });
}

// Only the server itself can see its disk.
void tell_own(member_reconciler_ptr self) {
  auto& state = self->state;
  std::map<std::string, std::string> now = {
      {disk_tag, state.readers->disk.is_nearly_full() ? "nearly full" : ""}};
  gossip::add_feature_tags(now, state.upgrades);
  add_generation_tag(state, now);
  if (!state.members.contains(state.node_name) || state.told == now)
    return;
  state.told = now;
  request(self, state.prober, at::update::value, std::move(now))
      .then([](const error&) {},
            [](caf::error&) {
              // The node is ending.
            });
}

bool lacks_servers(const member_reconciler_state& state) {
  if (state.readers->shutdown.is_leaving())
    return false;
  if (!state.raft)
    return state.servers.servers.empty();
  // A server can receive appends from a leader that its gossip has not found.
  return !state.leads &&
         state.readers->raft.current_leadership()->leader_address.empty();
}

void tick(member_reconciler_ptr self) {
  auto& state = self->state;
  repeat_join(self, state.prober, state.wanted, state.time->now(), "LAN",
              lacks_servers(state));
  if (!state.raft) {
    state.time->remind(self, autopilot_interval, at::tick::value);
    return;
  }
  follow_upgrade(self);
  tell_own(self);
  review_servers(self);
  if (state.leads && state.time->now() >= state.reconcile_due)
    reconcile_all(self);
  mark_revoked_members(state);
  review_unenrolled(state);
  reconcile_unlisted(self);
  confirm_failures(state);
  reconcile_dirty(self);
  review_pruned_servers(state);
  steer(self);
  state.time->remind(self, autopilot_interval, at::tick::value);
}

} // namespace

member_reconciler_actor::behavior_type
member_reconciler(member_reconciler_ptr self,
                  std::shared_ptr<member_reconciler_parts> parts) {
  auto& state = self->state;
  static_cast<member_reconciler_parts&>(state) = std::move(*parts);
  PRAETOR_ASSERT(state.time && state.readers && state.cluster);
  gossip::add_feature_tags(state.told, state.upgrades);
  state.members_due = state.time->now() + member_return_time_max;
  self->send(self, at::tick::value);
  if (state.prober) {
    self->send(state.prober, at::subscribe::value,
               caf::actor_cast<gossip_listener_actor>(self));
    join_at_start(self, state.prober, state.wanted, "LAN");
    join(self);
    rejoin(self);
  }
  return {
      [=](at::report, const pool_event& news) { on_news(self, news); },
      [=](at::join) { join(self); },
      [=](at::renew) { rejoin(self); },
      [=](at::lead, bool leads) { on_leadership(self, leads); },
      [=](at::tick) { tick(self); },
  };
}

} // namespace praetor::actors
