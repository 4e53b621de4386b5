#include "actors/node/auto_config_server.hpp"

#include "actors/base/log_line.hpp"
#include "actors/base/random.hpp"
#include "actors/base/wall_clock.hpp"
#include "actors/config/auto_config_data.hpp"
#include "actors/config/intro_token.hpp"
#include "actors/gossip/member_tags.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "actors/writes/submit.hpp"
#include "http/auth/jwt_check.hpp"
#include "http/options.hpp"
#include "protocol/base/errors.hpp"

#include <boost/json.hpp>

namespace praetor::actors {
namespace {

/// One request in progress. Every step either continues or calls `reject`.
struct intro_call {
  auto_config_server_ptr self = nullptr;
  certificate_request request;
  std::function<void(const error&)> reject;

  on_failure reject_if_lost() const {
    return [reject = reject](caf::error&) {
      reject(fail(errc::unavailable, "the server is shutting down"));
    };
  }
};

template <class Reply>
intro_call make_intro_call(auto_config_server_ptr self,
                           const certificate_request& request,
                           caf::typed_response_promise<Reply> promise) {
  return {.self = self,
          .request = request,
          .reject = [promise](const error& cause) mutable {
            Reply reply;
            reply.failure = cause;
            promise.deliver(std::move(reply));
          }};
}

status check_intro_claims(const intro_call& call,
                          const model::acl_identity& claims) {
  const auto& config = call.self->state.config;
  if (auto ok = check_claim_assertions(
          config.tls.auto_config.authorization.claim_assertions, claims,
          call.request.node);
      !ok)
    return ok;
  if (call.request.datacenter != config.datacenter)
    return bad_input("the agent's datacenter must be that of the server, \"" +
                     config.datacenter + "\"");
  if (config.acl.enabled && !model::is_identity_name(call.request.node))
    return bad_input("node_name is not valid in a node identity: use only "
                     "lowercase letters, digits, '-' and '_'");
  return {};
}

void continue_intro_check(const intro_call& call,
                          const http::credential_check_ptr& check,
                          const result<http::check_step>& step,
                          const std::function<void()>& on_authorized) {
  if (!step) {
    call.reject(
        permission_denied("Failed JWT authorization: " + step.failure().text));
  } else if (const auto* key_request = std::get_if<http::api_call>(&*step)) {
    request(call.self, call.self->state.caller, at::call::value, *key_request)
        .then(
            [=](const http::api_answer& keys) {
              continue_intro_check(call, check, check->on_answer(keys),
                                   on_authorized);
            },
            call.reject_if_lost());
  } else if (auto ok =
                 check_intro_claims(call, std::get<model::acl_identity>(*step));
             !ok) {
    call.reject(ok.failure());
  } else {
    on_authorized();
  }
}

void authorize_intro(const intro_call& call,
                     const std::function<void()>& on_authorized) {
  auto check = http::make_jwt_check(call.self->state.verifier,
                                    call.request.token, wall_now());
  continue_intro_check(call, check, check->begin(), on_authorized);
}

// For a secondary datacenter that does not store its local tokens yet.
void create_token_in_primary(const intro_call& call,
                             const model::acl_token& token,
                             const std::function<void(const error&)>& done) {
  auto& state = call.self->state;
  boost::json::object body{{"SecretID", token.secret},
                           {"Description", token.description},
                           {"Local", true}};
  body["NodeIdentities"].emplace_array().emplace_back(
      boost::json::object{{"NodeName", call.request.node},
                          {"Datacenter", state.config.datacenter}});
  ask_keeper(call.self, state.rights,
             {.method = "PUT",
              .target = "/v1/acl/token",
              .token = replication_secret(*state.tokens->now()),
              .body = boost::json::serialize(body),
              .headers = {{http::datacenter_header, state.config.datacenter}}},
             [done](const http::api_response& response) {
               done(response.is_ok() ? error{errc::ok, {}}
                                     : fail(errc::unavailable, response.body));
             });
}

void create_agent_token(const intro_call& call, const std::string& secret,
                        const std::function<void()>& on_created) {
  auto& state = call.self->state;
  auto done = [=](const error& failure) {
    if (failure.code == errc::ok)
      on_created();
    else
      call.reject(fail(failure.code,
                       "failed to create the agent token: " + failure.text));
  };
  model::acl_token_put change;
  change.now = wall_now();
  auto& token = change.token;
  token.accessor = make_uuid();
  token.secret = secret;
  token.description =
      "Auto Config Token for Node \"" + call.request.node + "\"";
  token.local = true;
  token.grants.nodes.push_back({call.request.node, state.config.datacenter});
  if (state.config.datacenter != state.config.primary_datacenter &&
      !state.shared->state.newest().shared()->acl.owns_logins()) {
    create_token_in_primary(call, token, done);
    return;
  }
  submit(
      call.self, state.rights.cluster,
      admit(model::acl_change{std::move(change)}, command_origin::server,
            *state.shared),
      [done](const model::outcome& outcome) { done(outcome.failure); },
      call.reject_if_lost());
}

void enroll_client(const intro_call& call, const gossip_members& pool,
                   caf::typed_response_promise<remote_reply> promise) {
  auto& state = call.self->state;
  if (!state.limit.take(state.time->now())) {
    call.reject(fail(errc::unavailable,
                     "the rate limit of " +
                         std::to_string(enrollments_per_second) +
                         " auto_config requests per second is exceeded"));
    return;
  }
  client_enrollment client;
  client.node = call.request.node;
  client.gossip_key = pool.primary_key;
  for (const auto& [name, member] : pool.members)
    if (gossip::is_present(member) &&
        is_server_of(member, state.config.datacenter))
      client.join_addresses.push_back(record_of(member).lan_address);
  if (state.config.acl.enabled)
    client.agent_token = make_uuid();
  auto current = state.config;
  current.tls = state.tls();
  remote_reply reply;
  reply.body = encode_auto_settings(current, client);
  auto respond = [promise, reply, node = client.node]() mutable {
    log::info("agent.server: sent auto_config settings: node={}", node);
    promise.deliver(reply);
  };
  if (state.config.acl.enabled)
    create_agent_token(call, client.agent_token, respond);
  else
    respond();
}

} // namespace

auto_config_server_actor::behavior_type
auto_config_server(auto_config_server_ptr self,
                   const std::shared_ptr<auto_config_server_parts>& parts) {
  static_cast<auto_config_server_parts&>(self->state) = std::move(*parts);
  PRAETOR_ASSERT(self->state.caller && self->state.signer && self->state.lan);
  // CAF would print every unknown message that an anonymous peer sends.
  self->set_default_handler(caf::drop);
  return {
      [=](const certificate_request& client) {
        auto promise = self->make_response_promise<certificate_reply>();
        auto call = make_intro_call(self, client, promise);
        auto respond = [promise](const certificate_reply& reply) mutable {
          promise.deliver(reply);
        };
        authorize_intro(call, [=] {
          request(self, self->state.signer, call.request)
              .then(respond, call.reject_if_lost());
        });
        return promise;
      },
      [=](at::join, const certificate_request& client) {
        auto promise = self->make_response_promise<remote_reply>();
        auto call = make_intro_call(self, client, promise);
        authorize_intro(call, [=] {
          request(self, self->state.lan, at::read::value)
              .then(
                  [=](const gossip_members_ptr& pool) {
                    enroll_client(call, *pool, promise);
                  },
                  call.reject_if_lost());
        });
        return promise;
      },
  };
}

} // namespace praetor::actors
