#include "http/auth/oidc_provider.hpp"

#include "http/auth/jwt_check.hpp"
#include "http/auth/jwt_signature.hpp"
#include "http/json/base64.hpp"
#include "http/json/members.hpp"
#include "http/json/read.hpp"
#include "http/uri.hpp"
#include "protocol/base/public_text.hpp"
#include "protocol/base/strings.hpp"

#include <algorithm>

namespace praetor::http {
namespace {

void add_oauth_parameter(std::string& query, const char* name,
                         std::string_view value) {
  if (!value.empty())
    query += (query.empty() ? "" : "&") + std::string(name) + "=" +
             encode_query(value);
}

result<std::string> client_assertion(const oidc_settings& settings,
                                     const std::string& id, wall_ns now) {
  constexpr std::int64_t lifetime_seconds = 300;
  auto seconds = now / 1'000'000'000;
  boost::json::array audiences;
  for (const auto& audience : settings.assertion_audiences)
    audiences.emplace_back(audience);
  if (audiences.empty())
    audiences.emplace_back(settings.jwt.url);
  boost::json::object claims{{"iss", settings.client_id},
                             {"sub", settings.client_id},
                             {"jti", id + "-" + std::to_string(now)},
                             {"iat", seconds},
                             {"exp", seconds + lifetime_seconds}};
  claims["aud"] =
      audiences.size() == 1 ? audiences[0] : boost::json::value(audiences);
  auto assertion =
      sign_rs256_jwt(canonical_json(claims), settings.assertion_key);
  if (!assertion)
    return bad_input("'OIDCClientAssertion.PrivateKey.PemKey' is not a "
                     "PEM-encoded private RSA key");
  return *std::move(assertion);
}

// Adds the endpoints to what is checked for a method of type "jwt".
class oidc_provider_check final : public credential_check {
public:
  explicit oidc_provider_check(oidc_settings settings)
      : settings_(std::move(settings)),
        keys_(make_source_check(settings_.jwt)) {}

  result<check_step> begin() override { return keys_->begin(); }

  result<check_step> on_answer(const api_answer& response) override {
    if (!has_endpoints_)
      if (auto provider = read_oidc_provider(settings_, response); !provider)
        return bad_input("error checking OIDCDiscoveryURL: " +
                         provider.failure().text);
    has_endpoints_ = true;
    return keys_->on_answer(response);
  }

private:
  oidc_settings settings_;
  credential_check_ptr keys_;
  bool has_endpoints_ = false;
};

} // namespace

result<oidc_provider> read_oidc_provider(const oidc_settings& settings,
                                         const api_answer& response) {
  auto document = read_discovery(settings.jwt, response);
  if (!document)
    return document.failure();
  // A browser opens the first of these, so no other scheme is acceptable.
  bool allows_http = settings.jwt.url.starts_with("http://");
  for (std::string_view name : {"authorization_endpoint", "token_endpoint",
                                "jwks_uri", "userinfo_endpoint"}) {
    auto url = text_of(*document, name);
    bool is_valid = url.starts_with("https://") ||
                    (allows_http && url.starts_with("http://")) ||
                    (url.empty() && name == "userinfo_endpoint");
    if (!is_valid || printable(url) != url)
      return bad_input("the discovery document has no " + std::string(name) +
                       " with an HTTPS URL");
  }
  auto methods =
      strings_of(member_of(*document, "token_endpoint_auth_methods_supported"));
  return oidc_provider{
      text_of(*document, "authorization_endpoint"),
      text_of(*document, "token_endpoint"),
      text_of(*document, "userinfo_endpoint"),
      !methods.empty() &&
          std::ranges::count(methods, "client_secret_basic") == 0,
      truth_of(*document, "authorization_response_iss_parameter_supported")};
}

std::string authorization_url(const oidc_settings& settings,
                              const oidc_provider& provider,
                              const oidc_login& login) {
  auto scopes = settings.scopes;
  std::erase(scopes, "openid");
  scopes.insert(scopes.begin(), "openid");
  std::string query = "response_type=code";
  add_oauth_parameter(query, "client_id", settings.client_id);
  add_oauth_parameter(query, "redirect_uri",
                      settings.redirect_uris.at(login.redirect_index));
  add_oauth_parameter(query, "scope", join_with(scopes, " "));
  add_oauth_parameter(query, "acr_values", join_with(settings.acr_values, " "));
  add_oauth_parameter(query, "state", login.encoded);
  add_oauth_parameter(query, "nonce", login.nonce);
  if (settings.uses_pkce) {
    add_oauth_parameter(query, "code_challenge", login.code_challenge);
    add_oauth_parameter(query, "code_challenge_method", "S256");
  }
  const auto& url = provider.authorization_endpoint;
  return url + (url.find('?') == std::string::npos ? "?" : "&") + query;
}

result<api_call> code_request(const oidc_settings& settings,
                              const oidc_provider& provider,
                              const oidc_login& login, const std::string& code,
                              wall_ns now) {
  if (login.redirect_index >= settings.redirect_uris.size())
    return bad_input("the OAuth state has no valid redirect URI");
  api_call call;
  call.method = "POST";
  call.url = provider.token_endpoint;
  call.authority = settings.jwt.authority;
  call.is_form = true;
  call.body = "grant_type=authorization_code";
  add_oauth_parameter(call.body, "code", code);
  add_oauth_parameter(call.body, "redirect_uri",
                      settings.redirect_uris[login.redirect_index]);
  if (settings.uses_pkce)
    add_oauth_parameter(call.body, "code_verifier", login.code_verifier);
  if (!settings.client_secret.empty() && !provider.needs_secret_in_body) {
    call.basic = encode_base64(encode_query(settings.client_id) + ":" +
                               encode_query(settings.client_secret));
    return call;
  }
  add_oauth_parameter(call.body, "client_id", settings.client_id);
  add_oauth_parameter(call.body, "client_secret", settings.client_secret);
  if (settings.assertion_key.empty())
    return call;
  auto assertion = client_assertion(settings, login.random, now);
  if (!assertion)
    return assertion.failure();
  add_oauth_parameter(call.body, "client_assertion_type",
                      "urn:ietf:params:oauth:client-assertion-type:jwt-bearer");
  add_oauth_parameter(call.body, "client_assertion", *assertion);
  return call;
}

result<credential_check_ptr> make_provider_check(std::string_view config_json) {
  auto settings = read_oidc_settings(config_json);
  if (!settings)
    return settings.failure();
  if (!settings->assertion_key.empty())
    if (auto assertion = client_assertion(*settings, "", 0); !assertion)
      return assertion.failure();
  return credential_check_ptr(
      std::make_shared<oidc_provider_check>(*std::move(settings)));
}

} // namespace praetor::http
