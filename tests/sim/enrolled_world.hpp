#pragma once

// An enrolled cluster in virtual time. The hosts' cores, the state machine, the
// certificates and the TLS handshakes are the product's. Raft is one shared
// state, and gossip is reduced to its keys.

#include "actors/backup/restore_enrollment.hpp"
#include "actors/enrollment/absence_tracker.hpp"
#include "actors/enrollment/admission.hpp"
#include "actors/enrollment/record_times.hpp"
#include "actors/enrollment/rejoin.hpp"
#include "actors/enrollment/renewal.hpp"
#include "actors/enrollment/rotation/survey.hpp"
#include "actors/enrollment/secrets.hpp"
#include "actors/transport/link_tls.hpp"
#include "http/pki/agent_certificates.hpp"
#include "http/pki/generated_tokens.hpp"
#include "http/pki/host_certificates.hpp"
#include "protocol/model/enrollment/clock_witnesses.hpp"
#include "protocol/model/enrollment/founding.hpp"
#include "protocol/model/enrollment/identity_refresh.hpp"
#include "storage/state/codec.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <deque>

namespace praetor::actors::enrolled_sim {

using namespace std::chrono_literals;
using model::host_identity;
using model::host_role;

inline constexpr span day = 24h;
inline constexpr span year = 365 * day;

struct sim_host {
  std::string credential;
  std::string address;
  span skew{};
  bool is_up = true;
  bool is_revoked = false;    // by the operator, whatever the state says
  bool may_need_join = false; // according to the manual
  model::identity_refresh core;
  std::shared_ptr<io::link_tls> tls = std::make_shared<io::link_tls>("consul");
  std::string configured;   // the certificates in `tls`
  std::string connected_to; // saves handshakes while nothing changes
  std::set<std::string> trusted;
  std::set<std::string> retired;

  const host_identity& identity() const { return core.identity(); }
  const model::host_record& record() const { return identity().host; }
  bool is_server() const { return record().role == host_role::server; }
};

struct enrolled_world {
  explicit enrolled_world(std::uint64_t seed) : rng(seed) {}

  prng rng;
  instant now;
  storage::state state;
  std::deque<sim_host> hosts;
  std::vector<sim_host*> servers; // in Raft; the first one leads
  model::clock_witnesses clocks;
  instant generation_at;
  int serial = 0;
  model::join_token generated; // the server token of the start-up texts

  std::string unique(std::size_t size = 32) {
    auto text = std::to_string(++serial);
    return text.append(size - text.size(), 'x');
  }
  wall_ns wall(const sim_host& host) const {
    return ((56 * year) + (now - instant()) + host.skew).count();
  }
  std::int64_t seconds(const sim_host& host) const {
    return wall(host) / std::nano::den;
  }
  const model::cluster_trust& trust() const { return *trust_of(state); }

  void commit(const model::command& command) {
    model::change_set changes;
    REQUIRE(storage::apply(state, state.applied + 1, command, changes)
                .failure.text == "");
  }
  void change(const model::enrollment_change& wanted) {
    commit(to_command(wanted));
    if (std::holds_alternative<model::trust_update>(wanted))
      generation_at = now;
  }

  // -- TLS

  void install(sim_host& host) const {
    const auto& identity = host.identity();
    if (host.is_server() && host.core.is_renewal_due(now, wall(host))) {
      auto renewed = identity;
      REQUIRE(renew_server_certificate(renewed, {}, "consul", wall(host)));
      host.core.set_certificate(renewed.certificate, renewed.key,
                                certificate_expiry(renewed.certificate), now);
    }
    for (const auto& pin : std::exchange(host.trusted, {}))
      if (!trusts_ca(identity.trust, pin))
        host.retired.insert(pin);
    for (const auto& ca : identity.trust.authorities) {
      REQUIRE(!host.retired.contains(ca.pin));
      host.trusted.insert(ca.pin);
    }
  }

  io::link_tls& links(sim_host& host) const {
    const auto& identity = host.identity();
    host.tls->set_revoked_servers(identity.revoked_servers);
    if (host.is_server()) {
      auto table = state.enrollment;
      host.tls->set_restored_cas(restored_ca_pins(identity.trust));
      host.tls->set_revoked_hosts([table](auto id) {
        return table->revoked.get(id) || table->forgotten.get(id);
      });
      host.tls->set_enrolled_hosts(
          [table](auto id) { return table->hosts.get(id) != nullptr; });
    }
    auto bundle = http::ca_bundle_of(identity.trust);
    if (host.configured == identity.key + bundle)
      return *host.tls;
    host.configured = identity.key + bundle;
    tls_identity own;
    REQUIRE(add_signed({identity.certificate, identity.key, bundle}, own));
    tls_settings settings;
    settings.enrollment.enabled = settings.verify_outgoing = true;
    settings.rpc.verify_incoming = settings.verify_server_hostname = true;
    REQUIRE(host.tls->configure(own, settings));
    return *host.tls;
  }

  /// A revoked host accepts any peer, so that only the other side decides.
  bool handshake(const sim_host& from, const io::link_tls& outgoing,
                 bool is_anonymous, sim_host& to) const {
    using praetor::io::tls_stream;
    auto open = [&](const sim_host& host, praetor::io::tls_ptr end) {
      X509_VERIFY_PARAM_set_time(SSL_get0_param(end.get()), seconds(host));
      if (host.is_revoked)
        SSL_set_verify(end.get(), SSL_VERIFY_NONE, nullptr);
      return tls_stream(std::move(end));
    };
    auto client = open(from, is_anonymous ? outgoing.dial_anonymously()
                                          : outgoing.dial());
    auto server = open(to, links(to).accept());
    for (int flight = 0; flight < 2; ++flight) {
      client.on_bytes(server.take_outgoing());
      server.on_bytes(client.take_outgoing());
    }
    auto accepts = [&](const sim_host& host, const io::link_tls& tls,
                       tls_stream& end) {
      return end.is_open() &&
             (host.is_revoked ||
              tls.check_host(*end.raw(), io::credentials_of_peer(*end.raw()),
                             seconds(host)));
    };
    return accepts(from, outgoing, client) && accepts(to, *to.tls, server);
  }
  bool connects(sim_host& from, sim_host& to) const {
    return handshake(from, links(from), false, to);
  }

  // -- the servers

  sim_host* server_at(const std::string& address) const {
    auto found = std::ranges::find(servers, address, &sim_host::address);
    return found == servers.end() ? nullptr : *found;
  }

  result<host_identity> serve(const sim_host& server,
                              const model::host_request& request) {
    if (auto gone =
            find_forgotten_host(state, http::host_id_for(request.credential)))
      change(model::host_readmit{gone->id});
    auto host = authenticate_host(state, request, false);
    if (!host)
      return host.failure();
    if ((*host)->id != servers[0]->record().id)
      clocks.report((*host)->id, request.clock, now);
    if (request.generation > (*host)->generation)
      change(model::host_confirm{(*host)->id, request.generation});
    auto identity = identity_for(*state.enrollment, **host);
    for (const auto* member : servers)
      identity.servers.push_back(member->address);
    if (!request.signing_request.empty())
      identity.certificate = *http::issue_host_certificate(
          trust(), **host, request, "consul", seconds(server));
    return model::decode_host_identity(encode_host_identity(identity));
  }

  model::join_token create_token(host_role role) {
    // The error of an expired token would show the operator a wrong clock.
    const auto* server =
        servers[0]->skew < span() ? servers.back() : servers[0];
    model::join_token token{role, trust().authorities[0].pin, unique(), {}};
    for (const auto* member : servers)
      token.addresses.push_back(member->address);
    model::join_token_record record;
    record.id = http::join_token_id(token.secret);
    record.role = role;
    record.created_at = token_creation_time(*state.enrollment, wall(*server),
                                            clocks.reached(now));
    record.expires_at = wall(*server) + day.count();
    change(model::join_token_create{record});
    return token;
  }

  model::rotation_survey survey() const {
    model::rotation_survey seen;
    seen.waited = now - generation_at;
    seen.now = revocation_time(*state.enrollment, wall(*servers[0]),
                               clocks.reached(now));
    for (const auto& host : hosts)
      if (auto record = state.enrollment->hosts.get(host.record().id))
        seen.hosts.push_back({record->node, record->role, record->generation,
                              host.is_up && host.core.is_connected()});
    auto progress = rotation_of(trust());
    for (const auto& id : progress.revoking)
      seen.revoking.push_back(*find_host(state, id));
    return seen;
  }

  void start_automatic_rotation() {
    model::rotation_triggers triggers{
        .ca_due_at = model::ca_rotation_time(
            0, certificate_expiry(trust().authorities[0].certificate)),
        .own_clock = seconds(*servers[0]),
        .waited = now - generation_at};
    survey_triggers(*state.enrollment, clocks.reached(now), triggers);
    auto keys = automatic_rotation(trust(), triggers);
    if (!keys || !keys->any())
      return;
    REQUIRE(!restored_ca_pins(trust()).empty()); // no CA expires within a year
    change(model::trust_update{*request_rotation(trust(), {}, *keys, false)});
  }

  void lead() {
    if (rotation_of(trust()).is_done())
      return start_automatic_rotation();
    auto time = std::max(wall(*servers[0]), clocks.reached(now));
    auto activate = [&](model::cluster_trust& next, std::string_view pin) {
      REQUIRE(http::activate_agent_ca(next, pin));
      return http::retain_token_root(next, state.enrollment->tokens.values(""));
    };
    auto step = *next_rotation_step(
        trust(), survey(),
        {[&] { return http::make_agent_ca(time / std::nano::den); }, activate,
         [&] { return unique(); }});
    if (step.action == model::rotation_step::kind::propose)
      change(step.change);
  }

  void restore(storage::state backup) {
    REQUIRE(prepare_enrollment(backup, state));
    storage::state_encoder encoder(backup);
    std::string bytes;
    for (auto part = encoder.next(); !part.empty(); part = encoder.next())
      bytes += part;
    commit(model::restore_part{"id", 0, true, storage::compress_state(bytes)});
    generation_at = now;
  }

  // -- the hosts

  void start(sim_host& host, host_identity identity) {
    host.core = {std::move(identity), rng.next()};
    host.core.set_fallback_servers(host.identity().token_addresses);
    host.core.choose_next_server();
    host.connected_to.clear();
    host.is_up = true;
    install(host);
  }

  sim_host* reach(sim_host& host, const model::refresh_attempt& attempt) const {
    if (attempt.server.empty())
      return host.is_server() ? &host : nullptr;
    auto* server = server_at(attempt.server);
    if (server == nullptr)
      return nullptr;
    if (host.connected_to != server->credential &&
        !handshake(host, links(host), attempt.is_anonymous, *server))
      return nullptr;
    if (!attempt.is_anonymous)
      host.connected_to = server->credential;
    return server;
  }

  /// One attempt of the host's core. Some responses are lost.
  void refresh(sim_host& host) {
    auto attempt = host.core.plan(now, wall(host));
    model::host_request request;
    request.credential = host.credential;
    request.generation = attempt.generation;
    request.clock = wall(host);
    std::string key;
    status ok = fail(errc::timed_out, "no response");
    if (const auto* server = reach(host, attempt)) {
      if (attempt.requests_certificate)
        key = add_signing_request(request);
      auto response = serve(*server, request);
      if (rng.below(40) > 0)
        ok = host.core.accept(attempt, response, false);
      if (ok && !key.empty())
        host.core.set_certificate(response->certificate, key,
                                  certificate_expiry(response->certificate),
                                  now);
    }
    install(host);
    if (ok)
      host.core.finish(false);
    else
      host.core.fail(ok.failure());
  }

  static std::string add_signing_request(model::host_request& request) {
    auto csr = *http::make_signing_request();
    request.signing_request = csr.request;
    return csr.key;
  }

  void verify_pin(const sim_host& host, const model::join_token& token) const {
    io::link_tls pinned("consul");
    REQUIRE(pinned.trust_only(token.ca_pin, {}));
    REQUIRE(handshake(host, pinned, false, *servers[0]));
  }

  result<host_identity> enroll(const sim_host& host, const std::string& name,
                               const model::join_token& token) {
    model::host_request request;
    request.credential = host.credential;
    request.node = name;
    request.role = token.role;
    auto key = add_signing_request(request);
    auto record = make_host_record(request, "dc1");
    record.join_token_id = http::join_token_id(token.secret);
    record.enrolled_at = wall(*servers[0]);
    auto holder = find_host_by_name(state, name);
    change(model::host_enroll{record, holder ? holder->id : ""});
    model::catalog_register node;
    node.node.name = name;
    node.node.address = host.address;
    node.checks.emplace_back().id = "serfHealth";
    commit(node);
    auto identity = serve(*servers[0], request);
    if (identity) {
      identity->key = key;
      identity->token_addresses = token.addresses;
    }
    return identity;
  }

  sim_host& add_machine() {
    auto& host = hosts.emplace_back();
    host.credential = unique();
    host.address = unique();
    return host;
  }

  /// `cluster init`, or a won election. Discards the previous servers and their
  /// state.
  void init(bool has_generated_token = false) {
    auto& host = add_machine();
    model::host_request request;
    request.credential = host.credential;
    request.node = unique();
    request.role = host_role::server;
    host_identity identity;
    identity.host = make_host_record(request, "dc1");
    identity.host.enrolled_at = wall(host);
    identity.trust = make_cluster_trust(*http::make_agent_ca(seconds(host)),
                                        unique(), 3 * day);
    state = storage::state();
    clocks = {};
    servers = {&host};
    if (has_generated_token)
      REQUIRE(http::bind_to_tokens(identity, generated));
    for (const auto& first : founding_changes(identity))
      change(first);
    start(host, identity);
  }

  /// Some of three servers boot without data, at random times. The others do
  /// not vote. Returns the number of winners.
  int elect_founders(std::size_t empty_servers) {
    std::vector<std::string> ids;
    std::vector<model::founding_election> elections;
    while (ids.size() < empty_servers)
      elections.emplace_back(ids.emplace_back(std::to_string(rng.next())), 3);
    std::set<std::size_t> booted;
    std::set<std::size_t> winners;
    for (int round = 0; round < 300; ++round, now += 1s) {
      const auto caller = rng.below(empty_servers);
      booted.insert(caller);
      auto& own = elections[caller];
      const auto candidate = own.begin_round(now) ? ids[caller] : "";
      for (std::size_t peer = 0; peer < 3; ++peer)
        if (booted.contains(peer) && rng.below(10) > 0)
          own.record("", elections[peer].vote(candidate, now));
        else
          own.record("", {});
      if (own.end_round(now))
        winners.insert(caller);
    }
    return static_cast<int>(winners.size());
  }

  /// The token of the role's start-up text, unless the manual asks for another.
  model::join_token choose_token(host_role role, const std::string& name) {
    auto token = role == host_role::server ? generated
                                           : http::client_token_of(generated);
    auto record = find_join_token(state, http::join_token_id(token.secret));
    auto holder = find_host_by_name(state, name);
    if (!record || !check_usable(*record, wall(*servers[0])) ||
        (holder && !holder->is_replaced) || rng.below(4) == 0)
      return create_token(role);
    if (role == host_role::server)
      REQUIRE(elect_founders(1 + rng.below(2)) == 0);
    return token;
  }

  /// `cluster join` on a new machine.
  void join(host_role role, const std::string& name) {
    auto token = choose_token(role, name);
    auto& host = add_machine();
    verify_pin(host, token);
    start(host, *enroll(host, name, token));
    if (role == host_role::server)
      servers.push_back(&host);
  }

  /// `cluster join` with a new token, on an enrolled client agent.
  void rejoin(sim_host& host) {
    auto token = create_token(host_role::client);
    verify_pin(host, token);
    auto identity = rejoin_cluster(
        host.identity(), host.credential, token,
        {[&](const auto& request) { return serve(*servers[0], request); },
         [&] { return enroll(host, host.record().node, token); }});
    REQUIRE(identity);
    start(host, *identity);
  }
};

} // namespace praetor::actors::enrolled_sim
