#include "actors/enrollment/identity_keeper.hpp"

#include "actors/base/log_line.hpp"
#include "actors/base/random.hpp"
#include "actors/base/wall_clock.hpp"
#include "actors/config/identity_files.hpp"
#include "actors/config/identity_settings.hpp"
#include "actors/config/node_settings.hpp"
#include "actors/enrollment/renewal.hpp"
#include "actors/gossip/auto_join.hpp"
#include "actors/gossip/member_tags.hpp"
#include "actors/messages/common_jobs.hpp"
#include "actors/runtime/caf/error_text.hpp"
#include "actors/writes/submit.hpp"
#include "http/cloud/discover.hpp"
#include "http/pki/agent_certificates.hpp"
#include "protocol/base/error_hints.hpp"
#include "protocol/model/enrollment/founding.hpp"
#include "protocol/model/enrollment/identity_refresh.hpp"

#include <set>

namespace praetor::actors {
namespace {

constexpr job_kind identity_job{
    .name = "enrollment",
    .problem = "Failed to refresh the certificate and keys",
    .advice =
        "Check that the host reaches a server's RPC port, and that "
        "'praetor cluster status' lists it. If the servers have lost their "
        "data, restore a backup. If they were moved or restored, "
        "repeat 'praetor cluster join' with a valid token."};

constexpr job_kind revoked_job{
    .name = "revoked",
    .problem = "The servers reject the enrollment",
    .advice = "Stop this agent, or enroll the host again. For a join token, "
              "run on a server: praetor cluster token create -role=ROLE",
    .level = health::severity::error,
    .grace = {}};

constexpr job_kind unknown_host_job{
    .name = "enrollment-unknown",
    .problem = "The servers have no record of the enrollment",
    .advice = "It may be newer than a restored backup. Repeat 'praetor cluster "
              "join' there, with the same token if that is still valid.",
    .level = health::severity::error,
    .grace = {}};

struct identity_keeper_state : identity_keeper_parts {
  identity_keeper_state() = default;
  static inline const char* const name = "identity_keeper";

  model::identity_refresh core;
  model::refresh_attempt attempt;                // the latest
  std::optional<model::host_identity> installed; // in use and saved
  std::uint64_t ticket = 0;  // of the current request or pause
  std::uint64_t pending = 0; // the ticket of the last request
  std::vector<std::string> discovered;
  auto_join discovery;
  bool is_discovering = false;
  bool is_reporting_clock = false;
  std::set<std::string> joining; // gossip addresses
  /// What the servers in the gossip pool claim, by their addresses.
  std::map<std::string, std::uint64_t> generation_keys;
};

using identity_keeper_actor =
    caf::typed_actor<caf::reacts_to<at::tick, std::uint64_t>,
                     caf::reacts_to<at::renew>,
                     caf::reacts_to<at::report, pool_event>>;
using identity_keeper_ptr =
    io::pinned_ptr<identity_keeper_actor, identity_keeper_state>;

void schedule_refresh(identity_keeper_ptr self, span delay) {
  self->state.time->remind(self, delay, at::tick::value, ++self->state.ticket);
}

/// The servers of the join token and of `retry_join`, as far as resolved.
std::vector<std::string> fallback_servers(identity_keeper_ptr self) {
  auto& state = self->state;
  auto entries = configured_servers(*state.config);
  std::ranges::copy(state.core.identity().token_addresses,
                    std::back_inserter(entries));
  if (state.core.is_searching() && !std::exchange(state.is_discovering, true))
    state.discovery.resolve(self, entries, "LAN", [self](const auto& found) {
      self->state.discovered = found;
      self->state.core.set_fallback_servers(fallback_servers(self));
      self->state.is_discovering = false;
    });
  std::erase_if(entries, http::cloud::is_auto_join);
  std::ranges::copy(state.discovered, std::back_inserter(entries));
  return join_addresses(entries, state.config->ports.server);
}

void rejoin_servers(identity_keeper_ptr self) {
  auto& state = self->state;
  if (!state.core.must_join_gossip() || state.shared->shutdown.is_leaving() ||
      (state.own_server && state.shared->raft.current_leadership()->is_leader))
    return;
  auto addresses = state.core.identity().gossip_addresses;
  if (state.core.is_searching())
    std::ranges::copy(
        with_port(fallback_servers(self), state.config->ports.serf_lan),
        std::back_inserter(addresses));
  for (const auto& address : addresses) {
    auto done = [self, address](const auto&) {
      self->state.joining.erase(address);
    };
    if (state.joining.insert(address).second)
      request(self, state.pools.front(), at::join::value,
              gossip_join{{address}})
          .then(done, done);
  }
}

void pause_refresh(identity_keeper_ptr self, model::refresh_pause pause) {
  if (pause.begins_round) {
    self->state.core.set_fallback_servers(fallback_servers(self));
    rejoin_servers(self);
  }
  schedule_refresh(self, pause.delay);
}

void fail_refresh(identity_keeper_ptr self, const error& cause) {
  auto& state = self->state;
  const auto logged = state.core.warning();
  pause_refresh(self, state.core.fail(cause));
  if (state.core.warning() != logged)
    log::warn("agent.enrollment: failed to refresh the certificate and keys: "
              "addr={} error=\"{}\". {}",
              state.attempt.server, cause.text,
              cause.code == errc::denied ? "" : identity_job.advice);
  state.shared->jobs.fail(identity_job, state.core.problem());
  if (is_host_revoked(cause.text)) {
    state.shared->jobs.fail(revoked_job, cause.text);
    state.shared->enrollment.is_revoked = true;
  }
}

void take_certificate(identity_keeper_state& state,
                      const std::string& certificate, const std::string& key) {
  state.core.set_certificate(certificate, key, certificate_expiry(certificate),
                             state.time->now());
  log::info("agent.enrollment: renewed the TLS certificate");
}

// The identity is used first, so that a full disk cannot let it expire.
status install_identity(identity_keeper_state& state) {
  const auto& config = *state.config;
  const auto& identity = state.core.identity();
  if (state.own_server &&
      state.core.is_renewal_due(state.time->now(), wall_now())) {
    auto renewed = identity;
    if (auto ok = renew_server_certificate(
            renewed, make_host_request(config, {}), config.domain, wall_now());
        !ok)
      return ok;
    take_certificate(state, renewed.certificate, renewed.key);
  }
  if (state.installed == identity)
    return {};
  auto ok = state.use(identity);
  if (ok)
    ok = save_host_identity(config.data_dir, identity);
  if (ok)
    state.installed = identity;
  return ok;
}

void finish_refresh(identity_keeper_ptr self, bool is_outdated) {
  auto& state = self->state;
  rejoin_servers(self);
  pause_refresh(self, state.core.finish(is_outdated));
  if (state.core.problem().empty()) {
    state.shared->jobs.succeed(identity_job);
    state.shared->jobs.forget(revoked_job);
    state.shared->enrollment.is_revoked = false;
  }
}

void install_gossip_keys(identity_keeper_ptr self, std::size_t pool,
                         bool is_outdated) {
  auto& state = self->state;
  if (pool == state.pools.size()) {
    finish_refresh(self, is_outdated);
    return;
  }
  request(self, state.pools[pool], at::keys::value,
          keyring_of(state.core.identity().trust))
      .then(
          [=, ticket = state.ticket](const error& failure) {
            if (ticket != self->state.ticket)
              return;
            if (failure.code == errc::ok)
              install_gossip_keys(self, pool + 1, is_outdated);
            else
              fail_refresh(self, failure);
          },
          [](caf::error&) {}); // the agent is stopping
}

// A server without a leader may list only some of the servers.
void publish_servers(const identity_keeper_state& state,
                     std::vector<std::string> listed) {
  std::ranges::copy(state.core.identity().gossip_addresses,
                    std::back_inserter(listed));
  state.shared->enrollment.servers.store(
      std::make_shared<const std::vector<std::string>>(std::move(listed)));
}

status accept_identity(identity_keeper_state& state, const remote_reply& reply,
                       const std::string& key) {
  auto received = reply.failure.code == errc::ok
                      ? model::decode_host_identity(reply.body)
                      : reply.failure;
  if (!state.own_server &&
      (received || received.failure().code == errc::not_found)) {
    auto& jobs = state.shared->jobs;
    jobs.set_problem(unknown_host_job, received ? "" : received.failure().text);
    jobs.report(data_dir_job,
                set_host_unknown(state.config->data_dir, !received),
                "enrollment");
  }
  if (auto ok = state.core.accept(state.attempt, received,
                                  reply.status == outdated_identity_status);
      !ok)
    return ok;
  publish_servers(state, received->gossip_addresses);
  if (!key.empty()) {
    if (auto pair = http::parse_key_pair(received->certificate, key); !pair)
      return pair.failure();
    take_certificate(state, received->certificate, key);
  }
  return install_identity(state);
}

enrollment_actor reach_enrollment(const identity_keeper_state& state,
                                  const std::string& server,
                                  bool is_anonymous) {
  if (server.empty())
    return state.own_server;
  return caf::actor_cast<enrollment_actor>(state.carrier->reach(
      (is_anonymous ? io::anonymous_prefix : "") + server,
      enrollment_server_name,
      is_anonymous ? io::priority::control : io::priority::bulk));
}

// Followers refresh from their own state, so the leader would not see their
// clocks otherwise.
void report_clock(identity_keeper_ptr self) {
  auto& state = self->state;
  auto raft = state.shared->raft.current_leadership();
  if (!state.own_server || !raft->has_remote_leader() ||
      std::exchange(state.is_reporting_clock, true))
    return;
  remote_request message;
  message.body =
      encode_host_request(make_host_request(*state.config, state.credential));
  auto done = [self](const auto&) { self->state.is_reporting_clock = false; };
  request(self, reach_enrollment(state, raft->leader_address, false),
          at::call::value, std::move(message))
      .then(done, done);
}

bool is_rival(const identity_keeper_state& state, const std::string& server) {
  const auto key = state.generation_keys.find(server);
  const auto rivals = state.shared->enrollment.rival_generations.load();
  return key != state.generation_keys.end() &&
         std::ranges::count(*rivals, key->second) > 0;
}

status refresh_identity(identity_keeper_ptr self) {
  constexpr span response_time_max = std::chrono::seconds(15);
  auto& state = self->state;
  state.attempt = state.core.plan(state.time->now(), wall_now());
  const auto& attempt = state.attempt;
  // A restored copy would revoke the servers of the original.
  if (is_rival(state, attempt.server))
    return fail(errc::unavailable,
                "the server's cluster has run beside that of this host");
  auto server = reach_enrollment(state, attempt.server, attempt.is_anonymous);
  if (!server)
    return fail(errc::unavailable, "no server is known; set retry_join");
  auto query = make_host_request(*state.config, state.credential);
  query.generation = attempt.generation;
  query.wait = attempt.wait;
  std::string key;
  if (attempt.requests_certificate) {
    auto csr = http::make_signing_request();
    if (!csr)
      return csr.failure();
    query.signing_request = csr->request;
    key = csr->key;
  }
  remote_request message;
  message.body = encode_host_request(query);
  schedule_refresh(self, query.wait + response_time_max);
  state.pending = state.ticket;
  auto on_reply = [self, key,
                   ticket = state.ticket](const remote_reply& reply) {
    if (ticket != self->state.ticket)
      return;
    if (auto ok = accept_identity(self->state, reply, key); !ok)
      fail_refresh(self, ok.failure());
    else
      install_gossip_keys(self, 0, reply.status == outdated_identity_status);
  };
  request(self, server, at::call::value, std::move(message))
      .then(on_reply, [self, ticket = state.ticket](caf::error& cause) {
        if (ticket == self->state.ticket)
          fail_refresh(self, fail(errc::unavailable,
                                  request_error_text(self->system(), cause)));
      });
  return {};
}

// Repeated until the first refresh succeeds. A conflict means that an earlier
// attempt was committed.
void propose_first_records(identity_keeper_ptr self, std::size_t position) {
  auto& state = self->state;
  const auto changes = founding_changes(state.identity);
  if (position == changes.size()) {
    if (auto ok = refresh_identity(self); !ok)
      fail_refresh(self, ok.failure());
    return;
  }
  submit(self, state.cluster,
         admit(to_command(changes[position]), command_origin::server,
               *state.shared),
         [self, position](const model::outcome& outcome) {
           const auto& failure = outcome.failure;
           if (failure.code == errc::ok || failure.code == errc::conflict)
             propose_first_records(self, position + 1);
           else
             fail_refresh(self, failure);
         });
}

void on_identity_timer(identity_keeper_ptr self) {
  const auto& state = self->state;
  if (state.pending == state.ticket)
    fail_refresh(self, fail(errc::timed_out, "the server did not respond"));
  else if (state.core.identity().is_founding)
    propose_first_records(self, 0);
  else if (auto ok = refresh_identity(self); !ok)
    fail_refresh(self, ok.failure());
}

void track_live_server(identity_keeper_ptr self,
                       const gossip::member_change& change) {
  const auto& member = change.who;
  auto sighting = model::server_sighting::none;
  if (change.what != gossip::change::reaped && gossip::is_present(member)) {
    if (is_server(member))
      sighting = model::server_sighting::confirmed;
    else if (is_unconfirmed_server(member))
      sighting = model::server_sighting::claimed;
  }
  const auto server = record_of(member);
  if (sighting == model::server_sighting::none)
    self->state.generation_keys.erase(server.address);
  else
    self->state.generation_keys[server.address] = server.generation_key;
  if (auto pause = self->state.core.observe_member(member.name, server.address,
                                                   sighting))
    pause_refresh(self, *pause);
}

// The work that must not wait for a server's response.
void maintain_identity(identity_keeper_ptr self) {
  auto& state = self->state;
  if (auto ok = install_identity(state); !ok)
    state.shared->jobs.fail(identity_job, ok.failure().text);
  if (state.core.is_connected())
    rejoin_servers(self);
  report_clock(self);
  state.time->remind(self,
                     std::min(state.core.identity().trust.certificate_ttl / 8,
                              model::refresh_pause_max),
                     at::renew::value);
}

identity_keeper_actor::behavior_type
identity_keeper(identity_keeper_ptr self,
                const std::shared_ptr<identity_keeper_parts>& parts) {
  static_cast<identity_keeper_parts&>(self->state) = std::move(*parts);
  auto& core = self->state.core;
  const auto& identity = self->state.identity;
  core = {identity, random_seed()};
  if (self->state.own_server) // it has just signed one
    core.set_certificate(identity.certificate, identity.key,
                         certificate_expiry(identity.certificate),
                         self->state.time->now());
  core.set_fallback_servers(fallback_servers(self));
  self->send(self->state.pools.front(), at::subscribe::value,
             caf::actor_cast<gossip_listener_actor>(self));
  self->send(self, at::renew::value);
  pause_refresh(self, core.choose_next_server());
  return {
      [=](at::tick, std::uint64_t ticket) {
        if (ticket == self->state.ticket)
          on_identity_timer(self);
      },
      [=](at::renew) { maintain_identity(self); },
      [=](at::report, const pool_event& event) {
        if (const auto* change =
                std::get_if<gossip::member_change>(&event.what))
          track_live_server(self, *change);
      },
  };
}

} // namespace

void spawn_identity_keeper(
    caf::actor_system& system, io::loop& loop,
    const std::shared_ptr<identity_keeper_parts>& parts) {
  io::spawn_main(system, &loop, identity_keeper, parts);
}

} // namespace praetor::actors
