// The requests that servers have not responded to, and what becomes of them
// when `server_selector` abandons a server or its connection is lost.

#include "actors/lookups/servers/server_client.hpp"
#include "protocol/base/errors.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

using job_pace = server_client_state::pace;

// A read that takes longer than this may be waiting for a change.
constexpr span quick_read_time = std::chrono::seconds(1);
// A read may itself be what silences its servers.
constexpr int read_moves_max = 2;
constexpr std::size_t upload_bytes_min = std::size_t{1} << 20;

// Removes the attempts that match, whose responses are then ignored.
std::vector<server_client_state::job_ptr> take_attempts(
    server_client_state& state,
    std::map<std::uint64_t, server_client_state::attempt>& attempts,
    const std::function<bool(server_client_state::attempt&)>& matches) {
  std::vector<server_client_state::job_ptr> jobs;
  for (auto next = attempts.begin(); next != attempts.end();)
    if (auto& [serial, sent] = *next++; matches(sent)) {
      jobs.push_back(sent.request);
      drop_attempt(state, serial);
    }
  return jobs;
}

// Returns whether it has held any for the chosen server.
bool move_reads(server_client_ptr self, const node_id& id) {
  auto& state = self->state;
  auto is_movable = [&](server_client_state::attempt& sent) {
    if (sent.server != id || sent.request->expected == job_pace::transfer)
      return false;
    if (sent.request->expected == job_pace::quick &&
        sent.request->changes_nothing &&
        (sent.request->moves++ >= read_moves_max ||
         (sent.request->is_urgent && state.time->now() >= sent.request->until)))
      return false;
    if (!std::exchange(sent.is_withdrawn, true))
      withdraw(self, sent.request->ticket);
    return sent.request->changes_nothing;
  };
  auto reads = take_attempts(state, state.attempts, is_movable);
  if (state.servers.at(id).watch_count > 0)
    for (auto& watch : take_attempts(state, state.watches, is_movable)) {
      // A subscription ends instead, so that its view knows of the gap.
      watch->is_canceled |= watch->until == instant{};
      watch->until = state.time->now() + state.leader_wait;
      reads.push_back(std::move(watch));
    }
  state.held.insert(state.held.end(), reads.begin(), reads.end());
  return !reads.empty();
}

void abandon(server_client_state::job& job, const std::string& cause) {
  job.give_up(
      job.changes_nothing
          ? fail(errc::unavailable, cause)
          : fail(errc::in_doubt,
                 cause + "; the write may or may not have been applied"));
}

// Sending these writes again could execute them twice.
void fail_lost_writes(server_client_state& state, const node_id& id,
                      bool only_syncs) {
  auto usual =
      std::max(state.usual_response_time.value_or(span{}),
               state.carrier->round_trip(state.servers.at(id).address));
  auto wait = std::max(lost_write_wait, usual * lost_write_round_trips);
  auto is_lost = [&](const server_client_state::attempt& sent) {
    return sent.server == id && sent.request->expected == job_pace::quick &&
           (sent.request->is_sync || !only_syncs) &&
           state.time->now() >= sent.sent_at + wait;
  };
  for (auto& job : take_attempts(state, state.attempts, is_lost))
    abandon(*job, "the server stopped responding during the request");
}

} // namespace

// A server returns a withdrawn write that still waits for a leader, and lets
// any other write complete.
void withdraw(server_client_ptr self, std::uint64_t ticket) {
  auto receiver = self->state.asked.find(ticket);
  if (receiver != self->state.asked.end())
    self->send(receiver->second.first, at::unwatch::value, ticket);
}

void leave_servers(server_client_ptr self,
                   const agent::selector_output& output) {
  for (const auto& id : output.abandoned)
    if (move_reads(self, id))
      tick_soon(self);
  for (const auto& id : output.lost)
    fail_lost_writes(self->state, id, false);
  // A client's write may still finish there, but a check's result must not
  // wait.
  for (const auto& id : output.cut_off)
    fail_lost_writes(self->state, id, true);
}

std::map<node_id, agent::server_load> server_loads(server_client_state& state) {
  std::map<node_id, agent::server_load> loads;
  for (const auto& [id, server] : state.servers)
    loads[id] = {.round_trip = state.carrier->round_trip(server.address),
                 .has_watches = server.watch_count > 0,
                 .is_uploading = server.body_bytes >= upload_bytes_min};
  const auto now = state.time->now();
  for (const auto& [serial, sent] : state.attempts) {
    auto& load = loads.at(sent.server);
    if (sent.request->expected == job_pace::transfer)
      continue;
    if (sent.request->changes_nothing &&
        now - sent.sent_at >
            quick_read_time + lost_write_round_trips * load.round_trip)
      load.has_watches = true;
    else if (!load.oldest_request)
      load.oldest_request = sent.sent_at;
  }
  return loads;
}

void expire_attempts(server_client_ptr self) {
  auto& state = self->state;
  const auto timeout = state.limit ? state.limit->timeout.load() : span{};
  if (timeout <= span{})
    return;
  auto is_expired = [&](const server_client_state::attempt& sent) {
    return sent.request->may_time_out &&
           state.time->now() - sent.sent_at >= timeout;
  };
  for (auto& job : take_attempts(state, state.attempts, is_expired)) {
    withdraw(self, job->ticket);
    abandon(*job,
            "the server did not respond within limits.rpc_client_timeout");
  }
}

// Names the lowest address, so that all agents report the same text.
error unreachable_servers(const server_client_state& state) {
  std::string reason;
  for (const auto& [id, candidate] : state.servers)
    if (auto failure = state.carrier->last_failure(candidate.address);
        failure && candidate.is_listed) {
      auto detail = candidate.address + ": " + failure->text;
      reason = reason.empty() ? detail : std::min(reason, detail);
    }
  return no_reachable_server(reason);
}

void hold(server_client_ptr self, const server_client_state::job_ptr& one,
          error why) {
  auto& state = self->state;
  check_servers(self);
  if (one->plan.sent_for >= request_plan::purpose::poll)
    state.polled_server.reset();
  if (state.time->now() >= one->until) {
    if (state.time->now() < one->wait_until || !fail_for_copy(state, *one))
      one->give_up(std::move(why));
    return;
  }
  if (state.held.size() >= leader_waiters_max)
    return one->give_up(fail(
        errc::unavailable,
        std::to_string(leader_waiters_max) +
            " requests are already waiting for a server, which is the limit"));
  state.held.push_back(one);
  tick_soon(self);
}

void hold_refused(server_client_ptr self,
                  const server_client_state::job_ptr& refused, error why) {
  auto& state = self->state;
  if (const auto wait = refused->plan.refusal_wait; wait > span{})
    refused->until = std::min(refused->until, state.time->now() + wait);
  if (refused->requires_current) {
    ++refused->stale_refusals;
    if (refused->plan.sent_for >= request_plan::purpose::poll)
      return refused->give_up(std::move(why));
    state.held.push_back(refused);
    return tick_soon(self);
  }
  if (const auto& index = refused->plan.subject_index;
      index && state.selector.level() == agent::service_level::stale_reads) {
    // The host has seen more of this subject than the server has.
    if (state.outage.are_servers_behind && refused->min_index <= *index) {
      refused->until = std::max(refused->until, refused->wait_until);
      if (state.time->now() >= refused->wait_until &&
          fail_for_copy(state, *refused))
        return;
    }
    state.outage.are_servers_behind |=
        refused->refusals + 1 >= state.servers.size();
  }
  if (refused->changes_nothing && ++refused->refusals > state.servers.size())
    refused->retry_at = state.time->now() + refused_read_pause;
  hold(self, refused, std::move(why));
}

request_terms terms_for(server_client_state& state,
                        server_client_state::job& job) {
  job.requires_current = state.store && job.changes_nothing && !job.is_urgent &&
                         job.expected != job_pace::transfer &&
                         job.stale_refusals * leader_retry <
                             agent::server_selector::search_patience &&
                         state.selector.expects_current(state.time->now());
  job.min_index = state.floor;
  job.is_below_floor =
      state.outage.are_servers_behind && job.plan.subject_index;
  if (job.is_below_floor)
    job.min_index = std::min(job.min_index, *job.plan.subject_index);
  if (!state.store)
    return {job.min_index};
  return {.min_index = job.min_index,
          .wants_grant = true,
          .server = state.chosen().tag,
          .requires_current = job.requires_current,
          .held_body = job.plan.held_body,
          .hashed = job.plan.hashed,
          .generation = expected_at(state, state.chosen())};
}

void on_refusal(server_client_ptr self, const node_id& id, bool is_stale) {
  auto& state = self->state;
  if (is_stale)
    return state.selector.on_not_current(id, state.time->now());
  state.selector.on_failure(id, false, state.time->now());
  check_servers(self);
}

void on_lost_reply(server_client_ptr self,
                   const server_client_state::job_ptr& one, const node_id& id,
                   const caf::error& why) {
  self->state.selector.on_failure(id, true, self->state.time->now());
  self->state.servers.at(id).proven_until = {};
  if (why == caf::sec::runtime_error)
    return one->give_up(fail(errc::unavailable, self->system().render(why)));
  bool never_left = why == caf::sec::cannot_connect_to_node ||
                    why == caf::sec::remote_lookup_failed;
  // Its time was spent with a server that was there.
  if (!never_left && one->changes_nothing && !one->is_urgent &&
      one->losses++ < lost_questions_max)
    one->until = self->state.time->now() + self->state.leader_wait;
  if (never_left || one->changes_nothing)
    return hold(self, one, unreachable_servers(self->state));
  one->give_up(fail(errc::in_doubt,
                    "the connection to the server was lost during the "
                    "request; it may or may not have been applied"));
}

std::uint64_t track_attempt(server_client_ptr self,
                            const server_client_state::job_ptr& request) {
  auto& state = self->state;
  const bool is_watch = request->expected == job_pace::watch;
  auto& attempts = is_watch ? state.watches : state.attempts;
  attempts.emplace_hint(attempts.end(), ++state.attempts_made,
                        server_client_state::attempt{request,
                                                     state.selector.chosen(),
                                                     state.time->now()});
  auto& server = state.chosen();
  if (is_watch && server.watch_count++ == 0)
    server.current_at = state.time->now();
  server.body_bytes += is_watch ? 0 : request->body_bytes;
  if (state.store && (!is_watch || !state.selector_timer))
    tick_soon(self);
  return state.attempts_made;
}

void drop_attempt(server_client_state& state, std::uint64_t serial) {
  if (auto sent = state.attempts.extract(serial))
    state.servers.at(sent.mapped().server).body_bytes -=
        sent.mapped().request->body_bytes;
  else if (auto watch = state.watches.extract(serial))
    --state.servers.at(watch.mapped().server).watch_count;
}

bool settle_attempt(server_client_state& state, std::uint64_t serial) {
  if (auto sent = state.attempts.find(serial); sent != state.attempts.end()) {
    auto elapsed =
        std::min(state.time->now() - sent->second.sent_at, lost_write_wait);
    auto usual = state.usual_response_time.value_or(elapsed);
    constexpr int smoothing = 32;
    state.usual_response_time =
        std::min(elapsed, usual + (elapsed - usual) / smoothing);
  } else if (!state.watches.contains(serial)) {
    return false;
  }
  drop_attempt(state, serial);
  return true;
}

bool select_transfer_server(server_client_state& state,
                            const remote_request& request) {
  auto header = std::ranges::find(request.headers,
                                  std::string_view(http::transfer_header),
                                  &http::header::name);
  if (header == request.headers.end() ||
      !policy_of(request).has(http::trait::snapshot))
    return false;
  auto step = http::parse_transfer_step(header->value);
  if (!step || step->id.empty())
    return false;
  // A cancellation must not return the agent to a server that it has left.
  if (step->type != http::transfer_step::kind::cancel)
    state.selector.pin(node_id(step->server()), state.time->now());
  return true;
}

} // namespace praetor::actors
