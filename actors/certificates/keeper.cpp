// Until a server has signed a certificate, nobody else here hears of servers:
// they would refuse whatever is asked without one. Servers that sign none are
// asked without.

#include "actors/certificates/keeper.hpp"

#include "actors/base/log_line.hpp"
#include "actors/certificates/signer.hpp"
#include "actors/messages/auto_config_interfaces.hpp"
#include "actors/runtime/api_client.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "http/pki/agent_certificates.hpp"
#include "http/records/mesh/decode_mesh_lists.hpp"

namespace praetor::actors {
namespace {

constexpr job_kind auto_encrypt_job{
    .name = "auto-encrypt",
    .problem = "Failed to obtain a TLS certificate from the servers",
    .advice =
        "Check auto_encrypt.allow_tls or auto_config.authorization on the "
        "servers, and that the agent token has node:write"};

void remind(certificate_keeper_ptr self, span delay) {
  auto& state = self->state;
  state.time->remind(self, delay, at::tick::value, ++state.ticket);
}

span next_pause(certificate_keeper_state& state) {
  auto pause = certificate_retry_min * (1 << std::min(state.failures++, 5));
  return std::min(pause, certificate_retry_max);
}

void retry(certificate_keeper_ptr self, const std::string& server,
           const std::string& why) {
  log::warn("agent.auto_encrypt: AutoEncrypt.Sign RPC failed: addr={} "
            "error=\"{}\"",
            server, why);
  self->state.jobs->fail(auto_encrypt_job, why);
  remind(self, next_pause(self->state));
}

void ask_roots(certificate_keeper_ptr self);

void tell_servers(certificate_keeper_ptr self) {
  self->state.is_open = true;
  self->send(self->state.cluster, at::update::value, self->state.known);
}

// Renewed in good time: servers may be away for a while.
span time_to_renewal(certificate_keeper_state& state,
                     const certificate_reply& given) {
  auto life = std::max<std::int64_t>(given.valid_before - given.valid_after, 3);
  auto early = state.chance.below(static_cast<std::uint64_t>(life) / 10 + 1);
  return std::chrono::seconds(life * 2 / 3 - static_cast<std::int64_t>(early));
}

// Servers without auto_encrypt sign nothing, and may have no TLS at all: once
// none of them could be reached, they are asked the other way.
void on_no_signer(certificate_keeper_ptr self, const std::string& server,
                  const caf::error& why) {
  auto& state = self->state;
  if (state.has_certificate || state.intro_token)
    return;
  if (why == caf::sec::remote_lookup_failed && !state.is_open) {
    log::warn("agent.auto_encrypt: the server does not issue certificates, "
              "continuing without one; set auto_encrypt.allow_tls on the "
              "servers: addr={}",
              server);
    tell_servers(self);
  }
  bool asked_all = !state.known.servers.empty() &&
                   state.next_server % state.known.servers.size() == 0;
  if (why == caf::sec::cannot_connect_to_node && asked_all &&
      state.switch_tls())
    state.failures = 0; // the wrong way shows soon
}

status take(certificate_keeper_ptr self, const certificate_reply& given,
            const std::string& key) {
  auto& state = self->state;
  if (given.failure.code != errc::ok)
    return given.failure;
  if (auto ok = state.use(
          {given.certificate, key, given.authorities, given.names_servers});
      !ok)
    return ok;
  state.root = given.root;
  state.jobs->succeed(auto_encrypt_job);
  // A server that lags behind may not know the newest root yet.
  if (!state.newest_root.empty() && state.newest_root != given.root) {
    remind(self, next_pause(state));
  } else {
    state.failures = 0;
    remind(self, time_to_renewal(state, given));
  }
  if (std::exchange(state.has_certificate, true)) {
    log::info("agent.auto_encrypt: renewed the TLS certificate");
    return {};
  }
  log::info("agent.auto_encrypt: automatically upgraded to TLS");
  tell_servers(self);
  ask_roots(self);
  return {};
}

// The control lane presents no certificate, since the current one may be
// invalid. An auto_config agent must present it for a renewal, and falls back
// to its intro token after every server has rejected that.
certificate_signer_actor choose_signer(certificate_keeper_state& state,
                                       const std::string& address,
                                       std::string& token) {
  auto reach = [&](caf::atom_value name, io::priority lane) {
    return caf::actor_cast<certificate_signer_actor>(
        state.carrier->reach(address, name, lane));
  };
  if (!state.intro_token)
    return reach(certificate_signer_name, io::priority::control);
  auto round =
      static_cast<std::size_t>(state.failures) / state.known.servers.size();
  if (!state.is_open || round % 2 == 1) {
    auto intro = state.intro_token();
    if (intro) {
      token = *std::move(intro);
      return reach(auto_config_server_name, io::priority::control);
    }
    log::warn("agent.auto_config: {}", intro.failure().text);
  }
  return reach(certificate_signer_name, io::priority::bulk);
}

void ask(certificate_keeper_ptr self) {
  auto& state = self->state;
  auto& servers = state.known.servers;
  if (state.is_asking)
    return;
  if (servers.empty())
    return remind(self, certificate_retry_max);
  auto address = servers[state.next_server++ % servers.size()].address;
  auto made = http::make_signing_request();
  if (!made)
    return retry(self, address, made.failure().text);
  certificate_request asked;
  asked.node = state.node;
  asked.datacenter = state.datacenter;
  asked.token = agent_secret(*state.tokens->now());
  asked.request = std::move(made->request);
  asked.dns_names = state.dns_names;
  asked.addresses = state.addresses;
  auto signer = choose_signer(state, address, asked.token);
  state.is_asking = true;
  request(self, signer, std::move(asked))
      .then(
          [=, key = std::move(made->key)](const certificate_reply& given) {
            self->state.is_asking = false;
            if (auto ok = take(self, given, key); !ok)
              retry(self, address, ok.failure().text);
          },
          [=](caf::error& why) {
            self->state.is_asking = false;
            on_no_signer(self, address, why);
            retry(self, address, self->system().render(why));
          });
}

void on_roots(certificate_keeper_ptr self, const http::api_response& response) {
  auto& state = self->state;
  auto active = response.decode(http::read_active_ca_root);
  auto delay = active ? state.roots->on_success(response.index)
                      : state.roots->on_failure(active.failure());
  state.time->remind(self, delay, at::sync::value);
  if (!active)
    return;
  state.newest_root = active->root.id;
  if (!state.newest_root.empty() && state.newest_root != state.root)
    ask(self);
}

// Waits at a server until the mesh has another root.
void ask_roots(certificate_keeper_ptr self) {
  auto& state = self->state;
  call_api(self, {state.cluster},
           {.target = state.roots->target("/v1/connect/ca/roots"),
            .token = agent_secret(*state.tokens->now()),
            .node = state.node,
            .ticket = state.chance.next() | 1},
           std::bind_front(on_roots, self));
}

} // namespace

certificate_keeper_actor::behavior_type
certificate_keeper(certificate_keeper_ptr self,
                   std::shared_ptr<certificate_keeper_parts> parts) {
  auto& state = self->state;
  static_cast<certificate_keeper_parts&>(state) = std::move(*parts);
  PRAETOR_ASSERT(state.cluster && state.carrier && state.time);
  PRAETOR_ASSERT(state.tokens && state.use && state.switch_tls);
  state.chance = prng(state.seed);
  state.roots.emplace(
      "ca-roots",
      watch_timing{.interval = certificate_retry_min, .retry = roots_retry},
      state.jobs->reporter(*state.time));
  state.is_open = state.has_saved_certificate;
  return {
      [=](at::update, const server_list& now) {
        auto& state = self->state;
        bool knew_nobody = state.known.servers.empty();
        state.known = now;
        if (state.is_open)
          self->send(state.cluster, at::update::value, now);
        if (!state.has_certificate && knew_nobody)
          ask(self);
      },
      [=](at::tick, std::uint64_t ticket) {
        if (ticket == self->state.ticket)
          ask(self);
      },
      [=](at::sync) { ask_roots(self); },
  };
}

} // namespace praetor::actors
