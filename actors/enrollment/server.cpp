#include "actors/enrollment/server.hpp"

#include "actors/base/wall_clock.hpp"
#include "actors/config/identity_settings.hpp"
#include "actors/gossip/member_tags.hpp"
#include "actors/messages/common_jobs.hpp"
#include "actors/writes/submit.hpp"
#include "http/pki/host_certificates.hpp"

namespace praetor::actors {
namespace {

/// Polling is cheaper than a message for every batch of writes.
constexpr span enrollment_tick = std::chrono::milliseconds(200);
constexpr int host_responses_per_tick = 250;

constexpr job_kind adopted_trust_job{
    .name = "enrollment-ca",
    .problem = "Cannot accept enrolled hosts",
    .advice = "Correct this server's TLS and ACL settings, and restart it"};

// An election must not move every host to another server.
bool may_be_outdated(const enrollment_server_state& state) {
  constexpr span leaderless_max = std::chrono::seconds(3);
  return !state.leader_seen_at ||
         state.time->now() - *state.leader_seen_at > leaderless_max ||
         state.shared->is_lagging_follower() ||
         state.shared->shutdown.is_draining();
}

// The host repeats its request until this has succeeded.
void update_host_record(enrollment_server_ptr self, const auto& change) {
  auto& state = self->state;
  if (!state.updating.insert(change.id).second)
    return;
  submit(self, state.cluster,
         admit(to_command(change), command_origin::server, *state.shared),
         [self, id = change.id](const model::outcome&) {
           self->state.updating.erase(id);
         });
}

void hold_host_call(enrollment_server_state& state, const std::string& host_id,
                    host_call call, span wait) {
  if (auto previous = state.waiting.extract(host_id))
    reject_host(previous.mapped(),
                fail(errc::unavailable, "the host has sent a newer request"));
  call.deadline = state.time->now() + wait;
  state.waiting.emplace(host_id, std::move(call));
}

status refresh_host(enrollment_server_ptr self, host_call& call) {
  auto& state = self->state;
  auto current = state.shared->state.newest().shared();
  // After an error, a host that was cut off would pause for long.
  if (auto gone = storage::find_forgotten_host(
          *current, http::host_id_for(call.request.credential))) {
    update_host_record(self, model::host_readmit{gone->id});
    hold_host_call(state, gone->id, call, std::chrono::seconds(1));
    return {};
  }
  auto found =
      authenticate_host(*current, call.request, may_be_outdated(state));
  if (!found)
    return found.failure();
  const auto& host = **found;
  const auto& request = call.request;
  const bool renews = !request.signing_request.empty();
  auto& usage = state.usage[host.id];
  if (++usage.requests > host_requests_per_second ||
      (renews && (++usage.renewals > host_renewals_per_second ||
                  !state.renewals.take(state.time->now()))))
    return fail(errc::unavailable, "the rate limit of renewals is exceeded");
  if (host.node != state.config->node_name)
    state.clocks.report(host.id, request.clock, state.time->now());
  auto wait = std::clamp(request.wait, span{}, model::host_wait_max);
  const auto generation = storage::trust_of(*current)->generation;
  if (request.generation > host.generation &&
      request.generation <= generation) {
    update_host_record(
        self,
        model::host_confirm{.id = host.id, .generation = request.generation});
    wait = std::min<span>(wait, std::chrono::seconds(1));
  }
  if (renews || wait == span{} || request.generation != generation) {
    send_identity(state, call);
    return {};
  }
  hold_host_call(state, host.id, call, wait);
  return {};
}

void follow_enrollment(enrollment_server_ptr self) {
  auto& state = self->state;
  auto table = state.shared->state.newest().shared()->enrollment;
  if (!table)
    return;
  if (!state.table)
    self->send(state.lan, at::subscribe::value,
               caf::actor_cast<gossip_listener_actor>(self));
  if (!state.table || table->trust != state.table->trust ||
      !table->revoked_servers.same(state.table->revoked_servers)) {
    state.has_news = true;
    process_jobs().forget(waiting_hosts_job); // they may accept the new chain
    if (state.use_trust)
      state.shared->jobs.report(adopted_trust_job,
                                state.use_trust(*table->trust));
  }
  state.table = std::move(table);
  state.shared->enrollment.witnessed_time =
      state.clocks.reached(state.time->now());
  if (state.shared->raft.current_leadership()->leader_known)
    state.leader_seen_at = state.time->now();
}

void release_waiting_hosts(enrollment_server_state& state) {
  const auto now = state.time->now();
  const bool releases_all =
      std::exchange(state.has_news, false) || may_be_outdated(state);
  int budget = host_responses_per_tick;
  for (auto next = state.waiting.begin(); next != state.waiting.end();) {
    auto entry = next++;
    if (releases_all)
      entry->second.deadline = now;
    if (entry->second.deadline <= now && budget-- > 0)
      send_identity(state, std::move(state.waiting.extract(entry).mapped()));
  }
  if (now - state.usage_since >= std::chrono::seconds(1)) {
    state.usage.clear();
    state.usage_since = now;
  }
}

void track_name_holder(enrollment_server_state& state,
                       const gossip::member_change& change) {
  const auto& member = change.who;
  const bool is_reaped = change.what == gossip::change::reaped;
  const name_holder holder{.node_id = tag(member, "id"),
                           .is_alive = !is_reaped && gossip::is_present(member),
                           .is_server = is_server(member),
                           .address = member.at.host};
  if (is_reaped)
    state.members.erase(model::fold(member.name));
  else
    state.members[model::fold(member.name)] = holder;
  if (!holder.is_alive || !holder.is_server)
    state.servers.erase(member.name);
  else if (state.servers.size() < server_list_max)
    state.has_news |= std::exchange(state.servers[member.name],
                                    record_of(member)) != record_of(member);
}

enrollment_server_actor::behavior_type
enrollment_server(enrollment_server_ptr self,
                  const std::shared_ptr<enrollment_server_parts>& parts) {
  static_cast<enrollment_server_parts&>(self->state) = std::move(*parts);
  self->send(self, at::tick::value);
  return {
      [=](at::call, const remote_request& message) {
        host_call call;
        call.promise = self->make_response_promise<remote_reply>();
        call.peer = message.node;
        auto request = model::decode_host_request(message.body);
        if (!request) {
          reject_host(call, request.failure());
          return call.promise;
        }
        call.request = *std::move(request);
        follow_enrollment(self);
        if (!call.request.join_secret.empty())
          enroll_host(self, call);
        else if (auto ok = refresh_host(self, call); !ok)
          reject_host(call, ok.failure());
        return call.promise;
      },
      [=](at::tick) {
        follow_enrollment(self);
        release_waiting_hosts(self->state);
        self->state.time->remind(self, enrollment_tick, at::tick::value);
      },
      [=](at::report, const pool_event& event) {
        if (const auto* change =
                std::get_if<gossip::member_change>(&event.what))
          track_name_holder(self->state, *change);
      },
  };
}

struct enrollment_gate_state {
  enrollment_gate_state() = default;
  static inline const char* const name = "enrollment_gate";
};

enrollment_actor::behavior_type
enrollment_gate(io::pinned_ptr<enrollment_actor, enrollment_gate_state> self,
                const enrollment_server_actor& server) {
  self->set_default_handler(caf::drop);
  return {[=](at::call, const remote_request& message) {
    return self->delegate(server, at::call::value, message);
  }};
}

result<model::host_identity>
current_identity(const enrollment_server_state& state, const host_call& call) {
  auto current = state.shared->state.newest().shared();
  auto host = authenticate_host(*current, call.request, true);
  if (!host)
    return host.failure();
  auto identity = identity_for(*current->enrollment, **host);
  if (!call.request.join_secret.empty())
    identity.settings = encode_host_settings(*state.config, **host);
  for (const auto& [name, server] : state.servers) {
    identity.servers.push_back(server.address);
    identity.gossip_addresses.push_back(server.lan_address);
  }
  if (call.request.signing_request.empty())
    return identity;
  auto certificate = http::issue_host_certificate(
      *storage::trust_of(*current), **host, call.request, state.config->domain,
      wall_seconds());
  if (!certificate)
    return certificate.failure();
  identity.certificate = *std::move(certificate);
  return identity;
}

} // namespace

void send_identity(enrollment_server_state& state, host_call call) {
  remote_reply reply;
  if (auto identity = current_identity(state, call))
    reply.body = encode_host_identity(*identity);
  else
    reply.failure = identity.failure();
  reply.status = may_be_outdated(state) ? outdated_identity_status : 200;
  call.promise.deliver(std::move(reply));
}

void reject_host(host_call call, const error& cause) {
  remote_reply reply;
  reply.failure = cause;
  call.promise.deliver(std::move(reply));
}

enrollment_actor spawn_enrollment_server(caf::actor_system& system,
                                         io::loop* loop,
                                         enrollment_server_parts parts) {
  auto server = io::spawn_main(
      system, loop, enrollment_server,
      std::make_shared<enrollment_server_parts>(std::move(parts)));
  return io::spawn_main(system, loop, enrollment_gate, server);
}

} // namespace praetor::actors
