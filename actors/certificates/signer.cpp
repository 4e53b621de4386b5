#include "actors/certificates/signer.hpp"

#include "actors/base/log_line.hpp"
#include "http/ca/providers.hpp"
#include "http/pki/agent_certificates.hpp"
#include "http/pki/intermediate.hpp"
#include "http/pki/mesh_certificates.hpp"
#include "storage/state/mesh/mesh_reads.hpp"

namespace praetor::actors {
namespace {

constexpr job_kind client_ca_job{
    .name = "auto-encrypt-ca",
    .problem = "Failed to load the CA of client agents' certificates",
    .advice = "Repair this server's TLS files, and restart it"};

std::string roots_of(const model::mesh_authority& authority) {
  std::string all;
  for (auto& one : authority.roots)
    all += one.certificate;
  return all;
}

certificate_reply refused(error why) {
  certificate_reply out;
  out.failure = std::move(why);
  return out;
}

void follow_roots(certificate_signer_ptr self, const storage::state& now) {
  auto& state = self->state;
  auto& authority = storage::mesh_of(now).authority();
  if (authority == state.seen)
    return;
  state.seen = authority;
  signed_identity more;
  if (authority)
    more.authorities = roots_of(*authority);
  auto ok = state.use(std::move(more));
  state.readers->jobs.report(client_ca_job, ok);
  if (!ok)
    log::error("agent.server: failed to load the CA for auto_encrypt client "
               "certificates: {}",
               ok.failure().text);
}

status check(const certificate_signer_state& state,
             const certificate_request& asked) {
  if (asked.node.empty())
    return bad_input("the certificate request has no node name");
  if (asked.datacenter != state.datacenter)
    return bad_input("the requesting agent is in datacenter \"" +
                     asked.datacenter + "\", but this server is in \"" +
                     state.datacenter + "\"");
  for (auto& one : asked.dns_names)
    if (http::may_name_server(one, state.domain))
      return fail(errc::denied, "auto_encrypt.dns_san: \"" + one +
                                    "\" is reserved for servers");
  if (!state.rights.access)
    return {};
  auto newest = state.readers->state.newest();
  auto who = state.rights.access->rights_of(asked.token, *newest);
  if (!who)
    return who.failure();
  return *who ? require(**who, model::resource::node, asked.node,
                        model::access::write)
              : status();
}

certificate_reply signing_reply(const certificate_signer_state& state,
                                const model::mesh_authority_ptr& authority,
                                const std::string& node,
                                const result<http::agent_certificate>& made) {
  if (!made)
    return refused(made.failure());
  auto own = state.own();
  certificate_reply out;
  out.certificate = made->certificate;
  // Who is told of some authorities trusts nobody else. Of a server without any
  // ca_file those of the mesh would be the only ones, and have not signed its
  // certificate.
  if (!own.authorities.empty())
    out.authorities = own.authorities + roots_of(*authority);
  out.root = authority->active()->id;
  out.valid_after = made->valid_after;
  out.valid_before = made->valid_before;
  out.names_servers = own.names_servers;
  log::info("agent.server: signed an auto_encrypt certificate: node={}", node);
  return out;
}

// Calls `done` only if it accepts the request.
status sign(certificate_signer_ptr self, const certificate_request& asked,
            const std::function<void(certificate_reply)>& done) {
  auto& state = self->state;
  if (auto ok = check(state, asked); !ok)
    return ok.failure();
  auto newest = state.readers->state.newest();
  auto authority = storage::mesh_of(*newest).authority();
  auto* root = authority ? authority->active() : nullptr;
  if (!root)
    return fail(errc::unavailable,
                "CA is uninitialized and unable to sign certificates "
                "yet: no root certificate");
  if (!http::ca::can_sign(*authority))
    return fail(errc::unavailable, http::no_intermediate_text);
  auto settings = http::read_authority_settings(authority->config_json);
  if (!settings)
    return settings.failure();
  // `check` has verified the token.
  auto client =
      client_of(state.rights.access ? asked.token : "", {}, asked.node);
  if (auto ok =
          state.limit.take(authority->config_json, client, state.time->now());
      !ok)
    return ok;
  state.provider.run<http::agent_certificate>(
      self, http::ca::uses_vault(*authority),
      [authority, asked, ttl = settings->leaf_ttl,
       now = state.seconds()](auto& providers) {
        return providers.sign_agent({*authority, asked.datacenter, asked.node,
                                     asked.dns_names, asked.addresses,
                                     asked.request, ttl, now});
      },
      [self, authority, done, node = asked.node](auto& certificate) {
        done(signing_reply(self->state, authority, node, certificate));
      });
  return {};
}

} // namespace

certificate_signer_actor::behavior_type
certificate_signer(certificate_signer_ptr self,
                   std::shared_ptr<certificate_signer_parts> parts) {
  auto& state = self->state;
  static_cast<certificate_signer_parts&>(state) = std::move(*parts);
  state.provider = ca_runner(state.ca_config_json);
  PRAETOR_ASSERT(state.readers && state.time);
  PRAETOR_ASSERT(state.use && state.own && state.seconds);
  auto newest = state.readers->state.newest();
  follow_roots(self, *newest);
  // CAF would print each unknown message that a stranger sends.
  self->set_default_handler(caf::drop);
  return {
      [=](const certificate_request& asked) {
        auto promise = self->make_response_promise<certificate_reply>();
        ask_rights(self, self->state.rights, asked.token, [=]() mutable {
          auto deliver = [promise](certificate_reply reply) mutable {
            promise.deliver(std::move(reply));
          };
          if (auto accepted = sign(self, asked, deliver); !accepted)
            deliver(refused(accepted.failure()));
        });
        return promise;
      },
      [=](at::publish, const state_update& news) {
        follow_roots(self, *news.state);
      },
  };
}

} // namespace praetor::actors
