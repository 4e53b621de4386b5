// Logins by auth methods. What is to be asked of other services, and what the
// answers mean, `http::credential_check` decides.

#include "actors/serving/logins.hpp"

#include "actors/base/log_line.hpp"
#include "actors/serving/api_caller.hpp"
#include "actors/serving/oidc_logins.hpp"
#include "http/auth/method_config.hpp"
#include "http/grpc/calls.hpp"
#include "http/pattern.hpp"
#include "http/records/acl/render_acl.hpp"
#include "protocol/base/errors.hpp"
#include "storage/state/acl/unknown_claims.hpp"

namespace praetor::actors {
namespace {

void take_step(const open_request& to, const serving_parts& with,
               http::credential_check_ptr check, result<http::check_step> step,
               on_identity done) {
  if (!step)
    return done(step.failure());
  if (auto* who = std::get_if<model::acl_identity>(&*step))
    return done(std::move(*who));
  call_provider(to, with, std::get<http::api_call>(*std::move(step)),
                [=, &with](const http::api_answer& got) {
                  take_step(to, with, check, check->on_answer(got), done);
                });
}

void reject_credentials(const open_request& to, const error& cause) {
  auto response = std::make_shared<http::rendered>(
      *http::error_reply(http::status_of(cause.code), cause.text));
  if (cause.code != errc::unavailable)
    response->headers.push_back({http::grpc::bad_credentials_header, "true"});
  to.answer(response);
}

// Clients match the text of this rejection, so only the log has the name.
void log_missing_bindings(const model::acl_token_put& put,
                          const storage::acl_table& table) {
  std::string missing;
  for (const auto& link : put.roles) {
    if (table.role_named(link.name))
      return;
    missing = "role=" + link.name;
  }
  for (const auto& link : put.policies) {
    if (table.policy_named(link.name))
      return;
    missing = "policy=" + link.name;
  }
  if (!missing.empty() && put.token.grants == model::acl_grants())
    log::warn("agent.server.acl: rejecting a login, because its binding rule "
              "names a record that does not exist: method={} {}",
              put.token.auth_method, missing);
}

} // namespace

void call_provider(const open_request& to, const serving_parts& with,
                   http::api_call call,
                   const std::function<void(const http::api_answer&)>& done) {
  call.client = to.client();
  // All users behind a reverse proxy have one address. Their pending code
  // exchanges must not exhaust its share for other providers.
  if (call.is_form)
    call.client = client_at(
        call.url, std::to_string(static_cast<std::uint64_t>(call.client)));
  auto caller = caf::actor_cast<api_caller_actor>(with.access->caller());
  if (!caller)
    return done({0, "", "this agent cannot send requests to " + call.url});
  request(to.actor(), caller, at::call::value, std::move(call))
      .then(if_awaited<http::api_answer>(to, done), answer_failure(to));
}

void run_credential_check(const open_request& to, const serving_parts& with,
                          const http::credential_check_ptr& check,
                          on_identity done) {
  take_step(to, with, check, check->begin(), std::move(done));
}

result<http::write_action>
login_write(const open_request& to, const serving_parts& with,
            const http::acl::login& login, const model::acl_auth_method& method,
            const model::acl_identity& identity, bool pretty) {
  auto newest = with.readers->newest();
  auto datacenter = to.acl_datacenter();
  if (datacenter.empty())
    datacenter = with.node_context->datacenter;
  storage::login_scope scope{.datacenters = {datacenter},
                             .allows_by_default =
                                 !with.access ||
                                 with.access->rules().allows_by_default,
                             .compile = http::compile_pattern};
  if (method.token_locality == "global")
    std::ranges::copy(*with.readers->source().gossip.datacenters(),
                      std::back_inserter(scope.datacenters));
  const auto rules = without_undecided_rules(
      newest->acl, newest->acl.rules_of(method.name), identity, scope);
  auto write =
      http::accept_login(login, method, rules, identity, datacenter, pretty);
  if (!write)
    return write;
  // Binding rules may name policies that do not exist.
  auto& change = std::get<model::acl_change>(write->command).what;
  auto& put = std::get<model::acl_token_put>(change);
  log_missing_bindings(put, newest->acl);
  std::erase_if(put.policies, [&](auto& link) {
    return !newest->acl.policy_named(link.name);
  });
  return write;
}

void log_in(const open_request& to, const serving_parts& with,
            const http::acl::login& asked, bool pretty) {
  auto now = with.readers->newest();
  auto method = now->acl.auth_method(asked.auth_method);
  if (!method)
    return refuse(to, token_not_found("auth method \"" + asked.auth_method +
                                      "\" not found"));
  if (asked.oidc)
    return log_in_with_oidc(to, with, asked, method, pretty);
  auto check = http::make_check(*method, asked.bearer, asked.now);
  if (!check)
    return reject_credentials(to, check.failure());
  run_credential_check(
      to, with, *check, [=, &with](const result<model::acl_identity>& who) {
        if (!who)
          return reject_credentials(to, who.failure());
        auto made = login_write(to, with, asked, *method, *who, pretty);
        if (!made)
          return refuse(to, made.failure());
        send_write(to, with, *std::move(made));
      });
}

void with_sources(const open_request& to, const serving_parts& with,
                  http::write_action&& asked,
                  std::function<void(http::write_action&&)> act) {
  auto* change = std::get_if<model::acl_change>(&asked.command);
  auto* put =
      change ? std::get_if<model::acl_auth_method_put>(&change->what) : nullptr;
  // An update may leave the type out.
  if (put && put->method.type.empty())
    if (auto newest = with.readers->newest();
        auto old = newest->acl.auth_method(put->method.name)) {
      put->method.type = old->type;
      auto again = http::check_method(put->method);
      put->fault = again ? "" : again.failure().text;
    }
  if (put && put->method.type == model::oidc_method_type)
    put->method.state_key =
        with.node_context->make_id() + with.node_context->make_id();
  if (put && put->method.type == "jwt")
    put->method.config_json =
        http::without_oidc_settings(put->method.config_json);
  auto check = put && put->fault.empty()
                   ? http::check_method(put->method)
                   : result<http::credential_check_ptr>(nullptr);
  if (!check || !*check)
    return act(std::move(asked));
  auto kept = std::make_shared<http::write_action>(std::move(asked));
  run_credential_check(
      to, with, *check, [=](const result<model::acl_identity>& found) {
        auto& made = std::get<model::acl_change>(kept->command).what;
        if (!found)
          std::get<model::acl_auth_method_put>(made).fault =
              found.failure().text;
        act(std::move(*kept));
      });
}

} // namespace praetor::actors
