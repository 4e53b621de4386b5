#include "actors/enrollment/identity_keeper.hpp"

#include "actors/base/log_line.hpp"
#include "actors/base/random.hpp"
#include "actors/base/wall_clock.hpp"
#include "actors/config/identity_files.hpp"
#include "actors/config/identity_settings.hpp"
#include "actors/config/node_settings.hpp"
#include "actors/enrollment/anonymous_retry.hpp"
#include "actors/enrollment/renewal.hpp"
#include "actors/gossip/auto_join.hpp"
#include "actors/gossip/member_tags.hpp"
#include "actors/runtime/caf/error_text.hpp"
#include "actors/writes/submit.hpp"
#include "http/cloud/discover.hpp"
#include "http/pki/agent_certificates.hpp"
#include "protocol/base/prng.hpp"

#include <set>

namespace praetor::actors {
namespace {

constexpr span identity_pause_min = std::chrono::milliseconds(100);
constexpr span identity_pause_max = std::chrono::seconds(8);

constexpr job_kind identity_job{
    .name = "enrollment",
    .problem = "Failed to refresh the certificate and keys",
    .advice = "Check that the host reaches a server's RPC port, that its clock "
              "is correct, and that this lists it: praetor cluster status"};

struct identity_keeper_state : identity_keeper_parts {
  identity_keeper_state() = default;
  static inline const char* const name = "identity_keeper";

  std::optional<model::host_identity> installed; // in use and saved
  std::uint64_t confirmed = 0;   // the last generation that was fully applied
  bool needs_certificate = true; // at first, since the address may be new
  instant renewed_at;
  /// The server to ask; empty for this agent itself.
  std::string server;
  std::vector<std::string> untried;
  int rounds = 0; // through all servers, since the last success
  std::set<std::string> responders; // see `retries_anonymously`
  std::string last_error;
  bool is_rejected = false;  // `last_error` is the reason
  std::uint64_t ticket = 0;  // of the current request or pause
  std::uint64_t pending = 0; // the ticket of the last request
  std::map<std::string, std::string> live_servers; // others, by name
  std::vector<std::string> discovered;
  auto_join discovery;
  bool is_discovering = false;
  /// Restored servers answer probes, although they do not know this member.
  bool has_missed_keys = false;
  std::set<std::string> joining; // gossip addresses
  prng chance{random_seed()};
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
  std::ranges::copy(state.identity.token_addresses,
                    std::back_inserter(entries));
  if (state.rounds > 1 && !std::exchange(state.is_discovering, true))
    state.discovery.resolve(self, entries, "LAN", [self](const auto& found) {
      self->state.discovered = found;
      self->state.is_discovering = false;
    });
  std::erase_if(entries, http::cloud::is_auto_join);
  std::ranges::copy(state.discovered, std::back_inserter(entries));
  return join_addresses(entries, state.config->ports.server);
}

// Gossip does not find the servers by itself on the first start, or after they
// have changed their addresses or their keys.
void rejoin_servers(identity_keeper_ptr self) {
  auto& state = self->state;
  if ((!state.live_servers.empty() && !state.has_missed_keys) ||
      state.shared->shutdown.is_leaving() ||
      (state.own_server && state.shared->raft.current_leadership()->is_leader))
    return;
  auto addresses = state.identity.gossip_addresses;
  if (state.rounds > 1)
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

// Servers are taken from the back: this agent, then those that are alive.
void begin_server_round(identity_keeper_ptr self) {
  auto& state = self->state;
  if (++state.rounds % 2 == 1)
    state.responders.clear();
  auto prefer = [&](std::vector<std::string> addresses) {
    for (; !addresses.empty(); addresses.pop_back()) {
      std::swap(addresses.back(),
                addresses[state.chance.below(addresses.size())]);
      std::erase(state.untried, addresses.back());
      state.untried.push_back(addresses.back());
    }
  };
  prefer(fallback_servers(self));
  prefer(state.identity.servers);
  std::vector<std::string> live;
  live.reserve(state.live_servers.size());
  for (const auto& [name, address] : state.live_servers)
    live.push_back(address);
  prefer(live);
  if (state.own_server || state.untried.empty())
    prefer({""});
  rejoin_servers(self);
}

void try_next_server(identity_keeper_ptr self) {
  auto& state = self->state;
  auto pause = identity_pause_min;
  if (state.untried.empty()) {
    pause =
        std::min({pause * (1 << std::min(state.rounds, 7)), identity_pause_max,
                  state.identity.trust.certificate_ttl / 4});
    begin_server_round(self);
  }
  state.server = state.untried.back();
  state.untried.pop_back();
  auto percent = 50 + static_cast<int>(state.chance.below(50));
  schedule_refresh(self, pause * percent / 100);
}

void fail_refresh(identity_keeper_ptr self, const error& cause) {
  constexpr int quiet_rounds = 4; // failures are normal during a start
  auto& state = self->state;
  // A rejection explains more than the failed connections that follow it.
  if (cause.code == errc::denied
          ? state.last_error != cause.text
          : state.last_error.empty() && state.rounds > quiet_rounds) {
    state.last_error = cause.text;
    log::warn("agent.enrollment: failed to refresh the certificate and keys: "
              "addr={} error=\"{}\"",
              state.server, cause.text);
  }
  state.is_rejected = state.is_rejected || cause.code == errc::denied;
  state.shared->jobs.fail(identity_job,
                          state.is_rejected ? state.last_error : cause.text);
  try_next_server(self);
}

bool is_renewal_due(const identity_keeper_state& state) {
  // With a wrong clock, every new certificate would be due at once.
  auto interval_min =
      std::min(state.identity.trust.certificate_ttl / 8, host_wait_max);
  return state.needs_certificate ||
         (state.time->now() - state.renewed_at >= interval_min &&
          time_until_renewal(state.identity, wall_now()) <= span{});
}

void note_renewal(identity_keeper_state& state) {
  state.needs_certificate = false;
  state.renewed_at = state.time->now();
  log::info("agent.enrollment: renewed the TLS certificate");
}

// The identity is used first, so that a full disk cannot let it expire.
status install_identity(identity_keeper_state& state) {
  const auto& config = *state.config;
  if (state.own_server && is_renewal_due(state)) {
    if (auto ok = renew_server_certificate(state.identity,
                                           make_host_request(config, {}),
                                           config.domain, wall_now());
        !ok)
      return ok;
    note_renewal(state);
  }
  if (state.installed == state.identity)
    return {};
  auto ok = state.use(state.identity);
  if (ok)
    ok = save_host_identity(config.data_dir, state.identity);
  if (ok)
    state.installed = state.identity;
  return ok;
}

void finish_refresh(identity_keeper_ptr self, bool is_outdated) {
  auto& state = self->state;
  if (!state.needs_certificate)
    state.confirmed = state.identity.trust.generation;
  // A revoked server's own state may not contain its revocation.
  if (!is_outdated || !state.is_rejected) {
    state.shared->jobs.succeed(identity_job);
    state.last_error.clear();
    state.is_rejected = false;
  }
  rejoin_servers(self);
  state.has_missed_keys = false;
  // A server asks the others only until it has caught up itself.
  if (is_outdated || (state.own_server && !state.server.empty())) {
    try_next_server(self);
    return;
  }
  // Until it has a certificate, the host connects in the way that worked.
  if (!state.needs_certificate)
    state.rounds = 0;
  state.untried.clear();
  schedule_refresh(self, identity_pause_min);
}

void install_gossip_keys(identity_keeper_ptr self, std::size_t pool,
                         bool is_outdated) {
  auto& state = self->state;
  if (pool == state.pools.size()) {
    finish_refresh(self, is_outdated);
    return;
  }
  request(self, state.pools[pool], at::keys::value,
          keyring_of(state.identity.trust))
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

status accept_identity(identity_keeper_state& state, const remote_reply& reply,
                       const std::string& key) {
  if (reply.failure.code != errc::ok)
    return reply.failure;
  auto received = model::decode_host_identity(reply.body);
  if (!received)
    return received.failure();
  if (reply.status == outdated_identity_status)
    received->servers.clear();
  auto& identity = state.identity;
  state.has_missed_keys |= state.rounds > 0 && received->trust.generation >
                                                   identity.trust.generation;
  const bool outdates =
      outdates_certificate(identity.trust, received->trust, identity.host.role);
  if (auto ok = update_identity(identity, *received); !ok)
    return ok;
  state.needs_certificate |= outdates;
  if (!key.empty()) {
    if (auto pair = http::parse_key_pair(received->certificate, key); !pair)
      return pair.failure();
    identity.certificate = received->certificate;
    identity.key = key;
    note_renewal(state);
  }
  return install_identity(state);
}

enrollment_actor reach_enrollment(const identity_keeper_state& state,
                                  bool is_anonymous) {
  if (state.server.empty())
    return state.own_server;
  return caf::actor_cast<enrollment_actor>(state.carrier->reach(
      (is_anonymous ? io::anonymous_prefix : "") + state.server,
      enrollment_server_name,
      is_anonymous ? io::priority::control : io::priority::bulk));
}

status refresh_identity(identity_keeper_ptr self) {
  constexpr span response_time_max = std::chrono::seconds(15);
  auto& state = self->state;
  const bool is_anonymous =
      retries_anonymously(state.rounds, state.server, state.responders) ||
      time_until_renewal(state.identity, wall_now()) <=
          -state.identity.trust.certificate_ttl / 2;
  auto server = reach_enrollment(state, is_anonymous);
  if (!server)
    return fail(errc::unavailable, "no server is known; set retry_join");
  auto query = make_host_request(*state.config, state.credential);
  query.generation = state.confirmed;
  std::string key;
  if (!state.own_server && is_renewal_due(state)) {
    auto csr = http::make_signing_request();
    if (!csr)
      return csr.failure();
    query.signing_request = csr->request;
    key = csr->key;
  } else if (state.rounds == 0) {
    query.wait =
        std::clamp<span>(time_until_renewal(state.identity, wall_now()),
                         std::chrono::milliseconds(500), host_wait_max);
  }
  remote_request message;
  message.body = encode_host_request(query);
  schedule_refresh(self, query.wait + response_time_max);
  state.pending = state.ticket;
  auto on_reply = [self, key, is_anonymous,
                   ticket = state.ticket](const remote_reply& reply) {
    if (ticket != self->state.ticket)
      return;
    if (!is_anonymous && !self->state.server.empty())
      self->state.responders.insert(self->state.server);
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
void propose_first_trust(identity_keeper_ptr self) {
  auto& state = self->state;
  const model::trust_create change{.trust = state.identity.trust,
                                   .founder = state.identity.host};
  submit(self, state.cluster,
         admit(to_command(change), command_origin::server, *state.shared),
         [self](const model::outcome& outcome) {
           const auto& failure = outcome.failure;
           auto ok = failure.code == errc::ok || failure.code == errc::conflict
                         ? refresh_identity(self)
                         : failure;
           if (!ok)
             fail_refresh(self, ok.failure());
         });
}

void on_identity_timer(identity_keeper_ptr self) {
  const auto& state = self->state;
  if (state.pending == state.ticket)
    fail_refresh(self, fail(errc::timed_out, "the server did not respond"));
  else if (state.identity.is_founding)
    propose_first_trust(self);
  else if (auto ok = refresh_identity(self); !ok)
    fail_refresh(self, ok.failure());
}

void track_live_server(identity_keeper_ptr self,
                       const gossip::member_change& change) {
  auto& state = self->state;
  const auto& member = change.who;
  const bool had_none = state.live_servers.empty();
  state.live_servers.erase(member.name);
  if (change.what == gossip::change::reaped || !gossip::is_present(member) ||
      !is_server(member) || member.name == state.identity.host.node)
    return;
  state.live_servers[member.name] = record_of(member).address;
  // The outage is over, so the backoff starts again.
  if (had_none && state.rounds > 2) {
    state.rounds = 0;
    state.untried.clear();
    try_next_server(self);
  }
}

identity_keeper_actor::behavior_type
identity_keeper(identity_keeper_ptr self,
                const std::shared_ptr<identity_keeper_parts>& parts) {
  static_cast<identity_keeper_parts&>(self->state) = std::move(*parts);
  self->state.needs_certificate = !self->state.own_server;
  self->send(self->state.pools.front(), at::subscribe::value,
             caf::actor_cast<gossip_listener_actor>(self));
  self->send(self, at::renew::value);
  try_next_server(self);
  return {
      [=](at::tick, std::uint64_t ticket) {
        if (ticket == self->state.ticket)
          on_identity_timer(self);
      },
      // The work that must not wait for a server's response.
      [=](at::renew) {
        auto& state = self->state;
        if (auto ok = install_identity(state); !ok)
          state.shared->jobs.fail(identity_job, ok.failure().text);
        if (state.rounds == 0)
          rejoin_servers(self);
        state.time->remind(self,
                           std::min(state.identity.trust.certificate_ttl / 8,
                                    identity_pause_max),
                           at::renew::value);
      },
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
