// How a client agent leaves a server that is paused, cut off or without a
// leader, long before the connection or the request times out.
//
// Slowness alone is no reason to leave: during an election, or while the
// leader's disk is slow, no server is faster. So the agent asks its server, and
// then the others, to confirm the leader with a quorum. It moves only if
// another server can do that and its own cannot.

#include "actors/base/log_line.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "actors/serving/rpc/server_client.hpp"
#include "protocol/base/errors.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

span round_trip_to(server_client_state& state, const node_id& id) {
  auto server = find_server(state, id);
  return server == state.servers.end()
             ? span{}
             : state.carrier->round_trip(server->address);
}

bool is_suspected(const server_client_state& state, const node_id& id) {
  return state.suspect && state.suspect->server == id;
}

// The request is only slow. A read stays with this server for good, as it may
// be waiting for a change.
void clear_suspicion(server_client_state& state, const node_id& id) {
  if (!is_suspected(state, id))
    return;
  state.suspect.reset();
  state.next_suspicion_at = state.time->now() + probe_after;
  for (auto& [serial, sent] : state.attempts)
    if (sent.server == id && sent.request->changes_nothing)
      sent.request->is_watched = false;
}

// A server returns a withdrawn write that still waits for a leader, and lets
// any other write complete.
void withdraw(server_client_ptr self, std::uint64_t ticket) {
  auto receiver = self->state.asked.find(ticket);
  if (receiver != self->state.asked.end())
    self->send(receiver->second, at::unwatch::value, ticket);
}

// Repeats the suspect's reads elsewhere, once: a read may be slow everywhere.
void withdraw_requests(server_client_ptr self, const node_id& suspect) {
  auto& state = self->state;
  std::erase_if(state.attempts, [&](auto& entry) {
    auto& request = entry.second.request;
    if (entry.second.server != suspect || !request->is_watched)
      return false;
    withdraw(self, request->ticket);
    if (!request->changes_nothing)
      return false;
    request->is_watched = false;
    state.held.push_back(request);
    return true;
  });
  tick_soon(self);
}

void replace_server(server_client_ptr self, const node_id& suspect,
                    const node_id& replacement) {
  auto& state = self->state;
  auto server = find_server(state, replacement);
  if (!state.suspect || state.suspect->server != suspect ||
      state.suspect->replaced_at || server == state.servers.end())
    return;
  auto former = find_server(state, suspect);
  log::info("agent.client: switching servers, because the current one does not "
            "respond or has no leader: from={} to={}",
            former == state.servers.end() ? suspect : former->address,
            server->address);
  std::rotate(state.servers.begin(), server, state.servers.end());
  state.suspect->replaced_at = state.time->now();
  withdraw_requests(self, suspect);
}

void probe(server_client_ptr self, const node_id& suspect, const node_id& id) {
  auto& state = self->state;
  auto server = find_server(state, id);
  if (server == state.servers.end())
    return;
  auto gateway = caf::actor_cast<cluster_client_actor>(state.carrier->reach(
      server->address, cluster_client_name, io::priority::bulk));
  request(self, gateway, at::probe::value)
      .then(
          [=](const read_index_reply& reply) {
            if (reply.failure.code != errc::ok)
              return;
            if (id == suspect)
              clear_suspicion(self->state, id);
            else
              replace_server(self, suspect, id);
          },
          [](caf::error&) {}); // a failure counts like silence
}

void begin_suspicion(server_client_ptr self, const node_id& id) {
  auto& state = self->state;
  auto now = state.time->now();
  server_client_state::suspicion suspect{
      id, now, {}, now + probe_after + round_trip_to(state, id), {}};
  for (auto& server : state.servers)
    if (server.id != id)
      suspect.unprobed.push_back(server.id);
  if (suspect.unprobed.empty())
    return;
  state.suspect = std::move(suspect);
  probe(self, id, id);
}

// Sending these writes again could execute them twice.
void fail_lost_writes(server_client_state& state, const node_id& suspect) {
  auto usual = std::max(state.usual_response_time.value_or(span{}),
                        round_trip_to(state, suspect));
  auto wait = std::max(lost_write_wait, usual * lost_write_round_trips);
  std::vector<server_client_state::job_ptr> lost;
  std::erase_if(state.attempts, [&](auto& entry) {
    auto& sent = entry.second;
    if (sent.server != suspect || !sent.request->is_watched ||
        state.time->now() < sent.sent_at + wait)
      return false;
    lost.push_back(sent.request);
    return true;
  });
  for (auto& write : lost)
    write->give_up(fail(errc::in_doubt,
                        "the server stopped responding during the request; "
                        "the write may or may not have been applied"));
}

void pursue(server_client_ptr self, server_client_state::suspicion& suspect) {
  auto now = self->state.time->now();
  if (suspect.replaced_at) {
    if (now >= *suspect.replaced_at + probe_skew_max)
      fail_lost_writes(self->state, suspect.server);
  } else if (now >= suspect.next_probe_at && !suspect.unprobed.empty()) {
    probe(self, suspect.server, suspect.unprobed.front());
    suspect.unprobed.pop_front();
    suspect.next_probe_at = now + probe_next_after;
  }
}

span rpc_timeout_of(const server_client_state& state) {
  return state.limit ? state.limit->timeout.load() : span{};
}

void expire_attempts(server_client_ptr self) {
  auto& state = self->state;
  auto timeout = rpc_timeout_of(state);
  if (timeout <= span{} || state.attempts.empty())
    return;
  tick_soon(self);
  std::vector<server_client_state::job_ptr> expired;
  std::erase_if(state.attempts, [&](auto& entry) {
    auto& sent = entry.second;
    if (!sent.request->may_time_out ||
        state.time->now() - sent.sent_at < timeout)
      return false;
    expired.push_back(sent.request);
    return true;
  });
  std::string cause =
      "the server did not respond within limits.rpc_client_timeout";
  for (auto& job : expired) {
    withdraw(self, job->ticket);
    job->give_up(
        job->changes_nothing
            ? fail(errc::unavailable, cause)
            : fail(errc::in_doubt,
                   cause + "; the write may or may not have been applied"));
  }
}

} // namespace

std::deque<server_client_state::server>::iterator
find_server(server_client_state& state, const node_id& id) {
  return std::ranges::find(state.servers, id, &server_client_state::server::id);
}

span travel_time(server_client_state& state, const node_id& id) {
  constexpr int round_trips = 3;
  return round_trips * round_trip_to(state, id);
}

// Names the lowest address, so that all agents report the same text.
error unreachable_servers(const server_client_state& state) {
  std::string reason;
  for (const auto& candidate : state.servers)
    if (auto failure = state.carrier->last_failure(candidate.address)) {
      auto detail = candidate.address + ": " + failure->text;
      reason = reason.empty() ? detail : std::min(reason, detail);
    }
  return no_reachable_server(reason);
}

void hold(server_client_ptr self, const server_client_state::job_ptr& one,
          error why) {
  auto& state = self->state;
  check_servers(self);
  if (state.time->now() >= one->until) {
    if (!one->replay || one->saved->index > 0 || !one->replay())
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
  if (refused->changes_nothing && ++refused->refusals > state.servers.size())
    refused->retry_at = state.time->now() + refused_read_pause;
  hold(self, refused, std::move(why));
}

void demote(server_client_ptr self, const node_id& id) {
  auto& servers = self->state.servers;
  if (servers.empty() || servers.front().id != id)
    return;
  servers.push_back(std::move(servers.front()));
  servers.pop_front();
}

void on_lost_reply(server_client_ptr self,
                   const server_client_state::job_ptr& one, const node_id& id,
                   const caf::error& why) {
  demote(self, id);
  if (auto lost = find_server(self->state, id);
      lost != self->state.servers.end())
    lost->proven_until = {};
  if (why == caf::sec::runtime_error)
    return one->give_up(fail(errc::unavailable, self->system().render(why)));
  bool never_left = why == caf::sec::cannot_connect_to_node ||
                    why == caf::sec::remote_lookup_failed;
  // Its time was spent with a server that was there.
  if (!never_left && one->changes_nothing && one->losses++ < lost_questions_max)
    one->until = self->state.time->now() + self->state.leader_wait;
  if (never_left || one->changes_nothing)
    return hold(self, one, unreachable_servers(self->state));
  one->give_up(fail(errc::in_doubt,
                    "the connection to the server was lost during the "
                    "request; it may or may not have been applied"));
}

// Serial number 0 stands for a request that is neither watched nor timed.
std::uint64_t track_attempt(server_client_ptr self,
                            const server_client_state::job_ptr& request) {
  auto& state = self->state;
  // Servers without agent tokens are of releases that know no probes.
  if (!request->is_watched || !state.probes_servers ||
      !state.servers.front().takes_agent_tokens) {
    if (!request->may_time_out ||
        (rpc_timeout_of(state) <= span{} && !request->replay))
      return 0;
    request->is_watched = false;
  }
  state.attempts.emplace_hint(
      state.attempts.end(), ++state.attempts_made,
      server_client_state::attempt{request, state.servers.front().id,
                                   state.time->now()});
  tick_soon(self);
  return state.attempts_made;
}

bool settle_attempt(server_client_state& state, std::uint64_t serial) {
  auto settled = state.attempts.extract(serial);
  if (!settled)
    return serial == 0;
  auto elapsed =
      std::min(state.time->now() - settled.mapped().sent_at, lost_write_wait);
  auto usual = state.usual_response_time.value_or(elapsed);
  constexpr int smoothing = 32;
  state.usual_response_time =
      std::min(elapsed, usual + (elapsed - usual) / smoothing);
  return true;
}

void check_attempts(server_client_ptr self) {
  expire_attempts(self);
  auto& state = self->state;
  auto now = state.time->now();
  auto oldest = std::ranges::find_if(state.attempts, [](auto& entry) {
    return entry.second.request->is_watched;
  });
  if (oldest == state.attempts.end()) {
    state.suspect.reset();
    return;
  }
  tick_soon(self);
  auto server = oldest->second.server;
  auto travel = travel_time(state, server);
  bool is_late = now >= oldest->second.sent_at + probe_after + travel;
  if (state.suspect &&
      (state.suspect->server != server ||
       (!state.suspect->replaced_at &&
        now >= state.suspect->probed_at + probe_round_max + travel)))
    state.suspect.reset();
  if (state.suspect)
    pursue(self, *state.suspect);
  else if (is_late && now >= state.next_suspicion_at)
    begin_suspicion(self, server);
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
  auto owner = std::ranges::find(state.servers, step->server(),
                                 &server_client_state::server::id);
  // A cancellation must not return the agent to a server that it has left.
  if (owner != state.servers.end() &&
      step->type != http::transfer_step::kind::cancel) {
    std::rotate(state.servers.begin(), owner, state.servers.end());
    state.rebalance_due = state.time->now() + rebalance_interval;
  }
  return true;
}

} // namespace praetor::actors
