#include "actors/serving/oidc_logins.hpp"

#include "actors/base/log_line.hpp"
#include "actors/serving/logins.hpp"
#include "http/auth/jwt_check.hpp"
#include "http/auth/oidc_exchange.hpp"
#include "http/json/read.hpp"
#include "http/json/write.hpp"
#include "protocol/base/errors.hpp"
#include "protocol/model/acl/denial.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

constexpr job_kind oidc_provider_job{
    .name = "oidc-provider",
    .problem = "Failed to use the OIDC provider",
    .advice = "Check that the servers can reach the provider, and compare its "
              "client settings with: praetor acl auth-method read -name=NAME",
    .grace = {},
    .expiry = std::chrono::minutes(10)};

// One request of a login. Its pending provider call owns it.
class oidc_request : public std::enable_shared_from_this<oidc_request> {
public:
  oidc_request(open_request to, const serving_parts& with,
               http::acl::login request, model::acl_auth_method_ptr method,
               http::oidc_settings settings, bool pretty)
      : to_(to), with_(&with), request_(std::move(request)),
        method_(std::move(method)), settings_(std::move(settings)),
        pretty_(pretty) {}

  void start() {
    auto login = request_.oidc->is_callback ? resume_login() : begin_login();
    if (!login)
      return refuse(to_, login.failure());
    login_ = *std::move(login);
    call_provider(
        to_, *with_,
        http::discovery_request(settings_.jwt, http::cache_mode::prefer),
        [self = shared_from_this()](const http::api_answer& response) {
          self->on_discovery(response);
        });
  }

private:
  result<http::oidc_login> begin_login() const {
    const auto& step = *request_.oidc;
    const auto& allowed = settings_.redirect_uris;
    auto uri = std::ranges::find(allowed, step.redirect_uri);
    if (uri == allowed.end())
      return permission_denied(
          "unauthorized redirect_uri: " + step.redirect_uri +
          " is not in the auth method's AllowedRedirectURIs");
    return http::sign_oidc_state(
        *method_,
        {.expires = request_.now + http::oidc_state_lifetime.count(),
         .random = request_.accessor,
         .redirect_index = static_cast<std::uint64_t>(uri - allowed.begin()),
         .meta_json = step.meta_json},
        step.client_nonce);
  }

  result<http::oidc_login> resume_login() const {
    const auto& step = *request_.oidc;
    if (!step.issuer.empty() && step.issuer != settings_.jwt.url)
      return permission_denied(
          "the Issuer of the code is not the auth method's provider");
    auto login = http::verify_oidc_state(*method_, step.state,
                                         step.client_nonce, request_.now);
    auto newest = with_->readers->newest();
    // Applying the log checks this again, for concurrent callbacks.
    if (login && newest->acl.is_used_login(login->id))
      return permission_denied("the OAuth state has already been used");
    return login;
  }

  // A mix-up needs a second provider, and Consul's clients send no Issuer.
  bool has_other_provider() const {
    auto newest = with_->readers->newest();
    return std::ranges::any_of(
        newest->acl.all(model::acl_kind::auth_method).auth_methods,
        [&](const auto& method) {
          if (method->type != model::oidc_method_type)
            return false;
          const auto other = http::read_oidc_settings(method->config_json);
          return !other || other->jwt.url != settings_.jwt.url;
        });
  }

  // An empty cause reports success.
  void report(const char* stage, const std::string& cause) const {
    auto& jobs = with_->readers->source().jobs;
    auto instance = method_->name + "/" + stage;
    if (cause.empty())
      jobs.succeed(oidc_provider_job, instance);
    else
      jobs.fail(oidc_provider_job,
                "auth method \"" + method_->name + "\": " + cause, instance);
  }

  void on_discovery(const http::api_answer& response) {
    auto provider = http::read_oidc_provider(settings_, response);
    if (!provider) {
      report("discovery", provider.failure().text);
      return refuse(to_, fail(errc::unavailable, "Provider login failed: " +
                                                     provider.failure().text));
    }
    if (!response.is_cached || !response.refresh_failure.empty())
      report("discovery", response.refresh_failure);
    if (!request_.oidc->is_callback)
      return respond_with_url(*provider);
    if (provider->sends_issuer && request_.oidc->issuer.empty() &&
        !settings_.allows_missing_issuer && has_other_provider())
      return refuse(to_,
                    permission_denied(
                        "the callback has no Issuer, although the provider "
                        "announces the iss parameter (RFC 9207) and another "
                        "auth method has another provider; for a client "
                        "that cannot pass it on, set OIDCAllowMissingIssuer"));
    auto exchange = std::make_shared<http::oidc_exchange>(
        settings_, *std::move(provider), login_, request_.oidc->code,
        request_.now);
    run_credential_check(to_, *with_, exchange,
                         [self = shared_from_this(), exchange](
                             const result<model::acl_identity>& identity) {
                           if (identity)
                             return self->create_token(*identity,
                                                       exchange->claims());
                           if (identity.failure().code != errc::denied)
                             self->report("exchange", identity.failure().text);
                           refuse(self->to_, identity.failure());
                         });
  }

  void respond_with_url(const http::oidc_provider& provider) const {
    std::string body;
    http::json_writer json(body, pretty_);
    json.begin_object();
    json.field("AuthURL", http::authorization_url(settings_, provider, login_));
    json.end_object();
    to_.answer(http::json_reply(std::move(body), pretty_));
  }

  void create_token(const model::acl_identity& identity,
                    const boost::json::value& claims) {
    report("exchange", "");
    if (settings_.logs_claims)
      log::debug(
          "agent.server.acl: OIDC provider response: method={} claims={}",
          method_->name, http::canonical_json(claims));
    auto current =
        with_->readers->newest().shared()->acl.auth_method(method_->name);
    if (!current || *current != *method_)
      return refuse(to_,
                    permission_denied(
                        "the auth method has changed; start the login again"));
    request_.description = "token created via OIDC login";
    if (!login_.meta_json.empty())
      request_.description += ": " + login_.meta_json;
    auto write =
        login_write(to_, *with_, request_, *method_, identity, pretty_);
    if (!write)
      return refuse(to_, write.failure());
    auto& put = std::get<model::acl_token_put>(
        std::get<model::acl_change>(write->command).what);
    put.source = login_.id;
    put.token.user = http::oidc_user(method_->name, claims);
    send_write(to_, *with_, *std::move(write));
  }

  open_request to_;
  const serving_parts* with_;
  http::acl::login request_;
  model::acl_auth_method_ptr method_;
  http::oidc_settings settings_;
  bool pretty_;
  http::oidc_login login_;
};

} // namespace

void log_in_with_oidc(const open_request& to, const serving_parts& with,
                      const http::acl::login& login,
                      const model::acl_auth_method_ptr& method, bool pretty) {
  if (method->type != model::oidc_method_type)
    return to.answer(http::error_reply(400, "auth method \"" + method->name +
                                                "\" does not have type oidc"));
  auto settings = http::read_oidc_settings(method->config_json);
  if (!settings)
    return refuse(to, settings.failure());
  std::make_shared<oidc_request>(to, with, login, method, *std::move(settings),
                                 pretty)
      ->start();
}

void list_oidc_methods(const open_request& to, const serving_parts& with,
                       bool pretty) {
  auto newest = with.readers->newest();
  std::string body;
  http::json_writer json(body, pretty);
  json.begin_array();
  for (const auto& method :
       newest->acl.all(model::acl_kind::auth_method).auth_methods) {
    if (method->type != model::oidc_method_type)
      continue;
    json.begin_object();
    json.field("Name", method->name);
    json.field("DisplayName", method->display_name);
    json.field("Kind", "oidc"); // selects a logo in Consul's web UI
    json.end_object();
  }
  json.end_array();
  to.answer(http::json_reply(std::move(body), pretty));
}

} // namespace praetor::actors
