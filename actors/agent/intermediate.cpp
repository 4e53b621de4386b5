// A secondary datacenter has the primary's root without its key. The server
// that leads makes a key of its own and has the primary sign for it; by that
// intermediate certificate all servers here sign for services and agents.

#include "http/pki/intermediate.hpp"
#include "actors/agent/mesh.hpp"
#include "actors/base/log_line.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "http/pki/agent_certificates.hpp"
#include "http/replies.hpp"

namespace praetor::actors {
namespace {

// How soon a new root is seen.
constexpr span intermediate_look = std::chrono::seconds(2);
// Between two questions when the primary refuses or nobody answers.
constexpr span intermediate_retry = std::chrono::seconds(10);
// Between two certificates for one root: a clock that is far ahead of the
// primary's would have it sign without end.
constexpr std::int64_t renewal_seconds_min = 3600;

void look_after(agent_ptr self, span pause) {
  auto& state = self->state;
  state.mesh->intermediate_ticket = state.next_ticket++;
  state.parts->time->remind(self, pause, at::expire::value,
                            state.mesh->intermediate_ticket);
}

void on_no_intermediate(agent_ptr self, const std::string& why) {
  auto& told = self->state.mesh->intermediate_fault;
  if (told != why)
    log::warn("connect: failed to get an intermediate CA certificate from the "
              "primary datacenter: {}",
              why);
  told = why;
  look_after(self, intermediate_retry);
}

void keep_intermediate(agent_ptr self, const std::string& certificates,
                       const std::string& key) {
  auto authority = authority_of(self->state);
  auto* root = authority ? authority->active() : nullptr;
  if (!root)
    return look_after(self, intermediate_look);
  auto made = http::with_intermediate(*root, certificates, key);
  if (!made)
    return on_no_intermediate(self, made.failure().text);
  model::authority_set command;
  command.cluster_id = authority->cluster_id;
  command.provider = authority->provider;
  command.config_json = authority->config_json;
  command.without_cross_signing = authority->without_cross_signing;
  command.root.push_back(*std::move(made));
  command.index = authority->modified;
  propose_change(self, command, [=](const model::outcome& done) {
    if (done.failure.code != errc::ok)
      return on_no_intermediate(self, done.failure.text);
    if (done.accepted)
      log::info("connect: received a new intermediate CA certificate from the "
                "primary datacenter");
    auto& mesh = *self->state.mesh;
    mesh.intermediate_since = seconds_now(self->state);
    mesh.intermediate_fault.clear();
    look_after(self, intermediate_look);
  });
}

void on_signature(agent_ptr self, const remote_reply& given,
                  const std::string& key) {
  if (given.failure.code != errc::ok)
    on_no_intermediate(self, given.failure.text);
  else if (given.status != 200)
    on_no_intermediate(self, "status " + std::to_string(given.status) + ": " +
                                 given.body);
  else
    keep_intermediate(self, given.body, key);
}

// Servers of the first release could not sign by it.
bool wants_intermediate(const agent_state& state) {
  auto& readers = *state.parts->readers;
  auto authority = authority_of(state);
  auto* root = authority ? authority->active() : nullptr;
  bool may_ask = root && state.parts->facts->config.connect.enabled &&
                 readers.who_leads()->is_leader && !readers.has_older_servers();
  if (!may_ask || root->private_key.empty())
    return may_ask;
  auto now = seconds_now(state);
  return now - state.mesh->intermediate_since >= renewal_seconds_min &&
         http::needs_intermediate(*root, now);
}

void look_at_intermediate(agent_ptr self) {
  auto& state = self->state;
  auto& parts = *state.parts;
  if (!wants_intermediate(state))
    return look_after(self, intermediate_look);
  auto made = http::make_signing_request();
  if (!made)
    return on_no_intermediate(self, made.failure().text);
  remote_request asked;
  asked.ticket = state.chance.next();
  asked.node = state.local.node;
  asked.method = "PUT";
  asked.target = "/v1/internal/connect/sign-intermediate";
  asked.body = std::move(made->request);
  if (parts.tokens)
    asked.headers = {
        {"X-Consul-Token", replication_secret(*parts.tokens->now())}};
  state.mesh->intermediate_ticket = 0;
  request(self, parts.datacenters, at::call::value,
          parts.facts->config.primary_datacenter, std::move(asked))
      .then([=, key = std::move(made->key)](
                const remote_reply& given) { on_signature(self, given, key); },
            [=](caf::error& why) {
              on_no_intermediate(self, self->system().render(why));
            });
}

} // namespace

void follow_intermediate(agent_ptr self) {
  look_after(self, intermediate_look);
}

bool end_intermediate_wait(agent_ptr self, std::uint64_t ticket) {
  if (ticket != self->state.mesh->intermediate_ticket)
    return false;
  look_at_intermediate(self);
  return true;
}

agent_reply sign_intermediate(agent_ptr self,
                              const http::agent::sign_intermediate& asked) {
  auto& state = self->state;
  auto refused = [&](const error& why) {
    return answer_now(self,
                      http::error_reply(http::status_of(why.code), why.text));
  };
  auto authority = authority_of(state);
  auto* root = authority ? authority->active() : nullptr;
  if (!is_primary(state) || !root || root->private_key.empty())
    return refused(fail(errc::unavailable,
                        "failed to sign the intermediate CA "
                        "certificate: this datacenter has no root CA"));
  auto settings = http::read_authority_settings(authority->config_json);
  if (!settings)
    return refused(settings.failure());
  auto signed_ones =
      http::issue_intermediate(*authority, asked.request,
                               settings->intermediate_ttl, seconds_now(state));
  if (!signed_ones)
    return refused(signed_ones.failure());
  log::info("connect: signed an intermediate CA certificate for a secondary "
            "datacenter");
  return answer_now(self, http::text_reply(*std::move(signed_ones)));
}

} // namespace praetor::actors
