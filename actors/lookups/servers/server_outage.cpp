// How a client agent notices that no server responds, and what then becomes of
// its requests.

#include "actors/base/log_line.hpp"
#include "actors/lookups/servers/server_client.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "actors/transport/refusal.hpp"
#include "protocol/base/errors.hpp"

namespace praetor::actors {
namespace {

using agent::service_level;

// A follower can be current while its reads wait for the leader's read index.
bool has_stalled_read(const server_client_state& state, const node_id& id) {
  constexpr span stall_time = std::chrono::seconds(1);
  for (const auto& [serial, sent] : state.attempts) {
    if (state.time->now() - sent.sent_at < stall_time)
      break;
    if (sent.server == id && sent.request->changes_nothing &&
        sent.request->expected == server_client_state::pace::quick)
      return true;
  }
  return false;
}

// Returns when all servers with watches were last current. Watches stay with a
// server that is behind if the others fail another test.
instant note_current(server_client_state& state, const node_id& id,
                     instant sent_at) {
  auto oldest = sent_at;
  for (auto& [other, server] : state.servers)
    if (other == id)
      server.current_at = std::max(server.current_at, sent_at);
    else if (server.watch_count > 0)
      oldest = std::min(oldest, server.current_at);
  return oldest;
}

void note_status(server_client_ptr self, const node_id& id,
                 const server_status& status, instant sent_at) {
  auto& state = self->state;
  state.selector.on_status(id, status.level, status.is_current,
                           state.time->now());
  if (status.is_current && status.level != service_level::none) {
    auto& contact = state.readers->raft;
    const auto watched_until = note_current(state, id, sent_at);
    contact.set_last_contact(std::max(contact.last_contact(), watched_until));
    if (has_stalled_read(state, id) ||
        sent_at - watched_until > state.selector.silence_max(id))
      state.store->doubt_watches(sent_at);
    if (id == state.selector.chosen() || id == state.polled_server)
      state.store->note_contact(
          sent_at, id == state.polled_server
                       ? std::optional(sent_at + state.selector.silence_max(id))
                       : std::nullopt);
  }
  run_selector(self);
  if (status.level != service_level::none && id == state.selector.chosen())
    resend_held(self);
}

void test_status(server_client_ptr self, const node_id& id, bool is_ping) {
  probe_status(self, id, is_ping,
               [=, sent_at = self->state.time->now()](server_status status) {
                 if (!is_ping)
                   verify_cluster(self, id, sent_at, status);
                 note_status(self, id, status, sent_at);
               });
}

void probe_quorum(server_client_ptr self, const node_id& id) {
  auto& state = self->state;
  auto gateway = caf::actor_cast<cluster_client_actor>(state.carrier->reach(
      state.servers.at(id).address, cluster_client_name, io::priority::bulk));
  auto done = [=](bool is_confirmed) {
    self->state.selector.on_quorum(id, is_confirmed, self->state.time->now());
  };
  request(self, gateway, at::probe::value)
      .then(
          [=](const read_index_reply& reply) {
            done(reply.failure.code == errc::ok);
          },
          [=](caf::error&) { done(false); });
}

// Without the servers' refusals, as after a restart, the copies would answer
// again. Replies can add copies until the last connection is closed.
void discard_if_revoked(server_client_ptr self) {
  auto& state = self->state;
  const bool is_revoked = state.readers->enrollment.is_revoked &&
                          state.selector.level() == service_level::none;
  if (state.store->set_revoked(is_revoked) || !is_revoked)
    return;
  state.store->clear();
  save_answers(self);
  log::warn("agent.client: discarded the saved answers of this revoked host");
}

void report_outage(server_client_ptr self) {
  if (self->state.readers->shutdown.is_draining()) // it has closed the links
    return;
  auto& outage = self->state.outage;
  const auto level = self->state.selector.level();
  const bool is_down = level == service_level::none;
  self->state.store->set_level(level, self->state.time->now());
  outage.are_servers_behind &= level == service_level::stale_reads;
  if (!outage.cluster.key() ||
      std::exchange(outage.is_reported, is_down) == is_down)
    return;
  if (!is_down) {
    log::info("agent.client: a server responds again");
    return;
  }
  log::warn("agent.client: no server responds{}",
            self->state.store->settings().outage.serve_stale
                ? "; stale reads and DNS get their last answers"
                : "");
  save_answers(self);
}

// A registration waits for its sync, which would wait for a leader in vain.
void suspend_futile_syncs(server_client_ptr self) {
  constexpr span election_time = std::chrono::seconds(2);
  auto& outage = self->state.outage;
  const auto now = self->state.time->now();
  auto& since = outage.leaderless_since;
  if (self->state.selector.level() == service_level::full ||
      !outage.cluster.key())
    since.reset();
  else if (!since)
    since = now;
  const bool is_futile = since && now - *since >= election_time;
  if (std::exchange(outage.suspends_syncs, is_futile) == is_futile)
    return;
  notify_listeners(self);
  outage.must_select_servers = true;
  tick_soon(self);
}

void release_parked(server_client_ptr self) {
  auto& state = self->state;
  const auto now = state.time->now();
  const bool is_over = state.selector.level() != service_level::none;
  std::erase_if(state.outage.parked, [&](const auto& entry) {
    const auto& job = entry.second;
    if (!is_over && now < job->wait_until)
      return false;
    job->until = is_over ? now + state.leader_wait : now;
    state.held.push_back(job);
    tick_soon(self);
    return true;
  });
}

void plan_selector_run(server_client_ptr self, std::optional<instant> due) {
  auto& state = self->state;
  if (auto timer = std::exchange(state.selector_timer, std::nullopt))
    state.time->cancel(*timer);
  if (due)
    state.selector_timer = state.time->remind(
        self, std::max(*due - state.time->now(), span{}), at::expire::value);
}

error outage_error(const server_client_state& state) {
  if (state.outage.cluster.is_rejecting())
    return no_reachable_server(
        "the servers are a different cluster than before");
  return state.selector.has_servers() ? unreachable_servers(state)
                                      : no_known_server();
}

bool has_copy(const server_client_state& state,
              const server_client_state::job& job) {
  auto refuses = [&](const auto& server) {
    auto failure = state.carrier->last_failure(server.second.address);
    return failure && is_refusal_by_own_cluster(*failure);
  };
  // A default read takes it only in an outage, and not during an election.
  return job.plan.copy != request_plan::copy_state::none &&
         (!job.plan.may_be_stale || state.outage.suspends_syncs ||
          state.selector.level() == service_level::none) &&
         !state.readers->gossip.is_refused &&
         std::ranges::none_of(state.servers, refuses);
}

// A server may be back in a moment, and know better.
bool has_waited_enough(const server_client_state& state,
                       const server_client_state::job& job) {
  const auto now = state.time->now();
  return job.plan.copy == request_plan::copy_state::current ||
         state.outage.cluster.is_rejecting() ||
         now - state.outage.leaderless_since.value_or(
                   state.selector.outage_start()) >=
             std::min(outdated_copy_wait, state.leader_wait);
}

} // namespace

void probe_status(server_client_ptr self, const node_id& id, bool is_ping,
                  const std::function<void(server_status)>& done) {
  auto& state = self->state;
  const auto& server = state.servers.at(id);
  auto receiver = caf::actor_cast<rpc_server_actor>(state.carrier->reach(
      server.address, rpc_server_name, io::priority::bulk));
  auto probe = make_status_probe();
  seal(probe,
       is_ping ? request_terms{.generation = expected_at(state, server)}
               : request_terms{.min_index = state.floor, .server = server.tag});
  request(self, receiver, at::call::value, std::move(probe))
      .then_take(
          [=](remote_reply& reply) {
            unseal(reply);
            const auto status = read_server_status(reply);
            done(status);
            if (reply.facts.read_from > 0 && status.cluster &&
                status.cluster->identity.id.key() ==
                    self->state.outage.cluster.key())
              self->state.ahead = reply.facts.ahead;
          },
          [=](caf::error&) { done({}); });
}

bool fail_for_copy(server_client_state& state, server_client_state::job& job) {
  if (!has_copy(state, job))
    return false;
  job.takes_copy = true;
  job.give_up(state.selector.level() == service_level::none
                  ? outage_error(state)
                  : no_leader());
  return true;
}

void start_outage_checks(server_client_ptr self) {
  auto& state = self->state;
  state.outage.cluster = state.store->cluster();
  state.outage.join_deadline = state.time->now() + first_join_wait;
  state.floor = state.store->state_index();
  save_soon(self);
}

void run_selector(server_client_ptr self) {
  auto& state = self->state;
  const auto now = state.time->now();
  if (select_servers(self))
    state.selector.suspect_outage(now, true);
  if (!state.selector.has_servers() && now < state.outage.join_deadline)
    return plan_selector_run(self, state.outage.join_deadline);
  const auto former = state.selector.chosen();
  state.selector.set_agents(state.readers->gossip.lan_members);
  const auto output = state.selector.advance(server_loads(state), now);
  plan_selector_run(self, output.next);
  for (const auto& [id, kind] : output.probes)
    if (kind == agent::probe_kind::quorum)
      probe_quorum(self, id);
    else
      test_status(self, id, kind == agent::probe_kind::ping);
  if (std::ranges::count(output.abandoned, former) > 0)
    log::info("agent.client: switching servers, because the current one does "
              "not respond, is behind or has no leader: from={} to={}",
              state.servers.at(former).address, state.chosen().address);
  if (state.store && !output.abandoned.empty())
    state.store->doubt_watches(now);
  leave_servers(self, output);
  discard_if_revoked(self);
  report_outage(self);
  suspend_futile_syncs(self);
  release_parked(self);
}

void check_servers(server_client_ptr self, bool is_news) {
  auto& state = self->state;
  if (!state.store || (state.selector.suspects_outage() && !is_news))
    return;
  state.selector.suspect_outage(state.time->now(), is_news);
  run_selector(self);
}

void check_new_servers(server_client_ptr self) {
  auto& state = self->state;
  if (!state.store)
    return;
  const auto now = state.time->now();
  // The agent may be returning from another cluster, whose servers are healthy.
  agent::selector_output unlisted;
  for (const auto& [id, server] : state.servers)
    if (!server.is_listed)
      unlisted.abandoned.push_back(id);
  leave_servers(self, unlisted);
  state.selector.suspect_outage(now, true);
  // A join announces the servers one by one, and each may be chosen for a
  // moment. Probing at once would open a connection to most of them.
  if (state.selector.level() != service_level::full)
    return run_selector(self);
  state.outage.has_unprobed_servers = true;
  plan_selector_run(self, now + agent::server_selector::probe_spacing);
}

bool divert(server_client_ptr self, const server_client_state::job_ptr& job) {
  auto& state = self->state;
  auto& outage = state.outage;
  const auto now = state.time->now();
  // The probe of `check_new_servers` precedes the first request.
  if (std::exchange(outage.has_unprobed_servers, false))
    run_selector(self);
  const bool needs_proof = is_unproven(state);
  if (!state.selector.has_servers() || needs_proof)
    check_servers(self, state.selector.level() != service_level::none);
  const bool is_down = state.selector.level() == service_level::none;
  if (is_down && has_copy(state, *job)) {
    if (now < job->wait_until)
      outage.parked.emplace(job->ticket, job);
    else if (has_waited_enough(state, *job))
      fail_for_copy(state, *job);
    else
      hold(self, job, outage_error(state));
    return true;
  }
  // Requests wait out a short outage, such as the restart of a single server.
  if (is_down && (outage.cluster.is_rejecting() ||
                  job->plan.sent_for != request_plan::purpose::client ||
                  (job->plan.fails_early &&
                   now >= state.selector.outage_start() + state.leader_wait))) {
    job->give_up(outage_error(state));
    return true;
  }
  // The listeners open before the first join.
  const bool awaits_join = now < outage.join_deadline &&
                           job->plan.sent_for == request_plan::purpose::client;
  const bool awaits_verdict =
      !state.selector.has_servers() && !is_down &&
      (awaits_join || job->plan.copy != request_plan::copy_state::none);
  if (needs_proof || awaits_verdict)
    hold(self, job, outage_error(state));
  return needs_proof || awaits_verdict;
}

void rescue_slow_requests(server_client_ptr self) {
  auto& state = self->state;
  const auto now = state.time->now();
  std::vector<std::uint64_t> slow;
  for (const auto& [serial, sent] : state.attempts) {
    if (now - sent.sent_at < slow_request_time)
      break;
    if (const auto& plan = sent.request->plan;
        plan.copy != request_plan::copy_state::none || plan.may_be_stale)
      slow.push_back(serial);
  }
  if (!slow.empty() && now >= state.outage.next_slow_check) {
    state.outage.next_slow_check = now + slow_request_time;
    check_servers(self);
  }
  if (state.selector.level() == service_level::full)
    return;
  for (auto serial : slow) {
    const auto sent = state.attempts.find(serial);
    if (sent == state.attempts.end())
      continue;
    const auto job = sent->second.request;
    if (job->plan.may_be_stale && !job->is_stale &&
        state.outage.suspends_syncs) {
      withdraw(self, job->ticket);
      drop_attempt(state, serial);
      state.held.push_back(job);
    } else if (has_waited_enough(state, *job) && fail_for_copy(state, *job)) {
      drop_attempt(state, serial);
    }
  }
}

} // namespace praetor::actors
