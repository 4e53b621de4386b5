#include "http/auth/oidc_exchange.hpp"

#include "http/auth/jwt_check.hpp"
#include "http/json/members.hpp"
#include "http/json/read.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/base/errors.hpp"
#include "protocol/base/public_text.hpp"
#include "protocol/model/acl/denial.hpp"

#include <algorithm>
#include <array>

namespace praetor::http {
namespace {

// The limit of OpenID Connect for `sub`, which also fits any email address.
constexpr std::size_t oidc_name_bytes_max = 255;

boost::json::value oauth_body(const api_answer& response) {
  auto body = parse_json(response.body);
  return body ? *std::move(body) : boost::json::value();
}

// Providers may repeat the code or the secret in an error, so only the error
// codes of RFC 6749 are passed on.
std::string oauth_failure(const api_answer& response) {
  constexpr std::array codes = {"invalid_request",        "invalid_client",
                                "invalid_grant",          "unauthorized_client",
                                "unsupported_grant_type", "invalid_scope",
                                "access_denied"};
  if (!response.failure.empty())
    return response.failure;
  auto text = "status " + std::to_string(response.status);
  if (response.status == 200 && !oauth_body(response).is_object())
    return "the response is not a JSON object";
  auto code = text_of(oauth_body(response), "error");
  return std::ranges::count(codes, code) == 0 ? text : text + " (" + code + ")";
}

bool is_client_rejected(const api_answer& response) {
  auto code = text_of(oauth_body(response), "error");
  return code == "invalid_client" || code == "unauthorized_client" ||
         (response.status == 401 && code != "invalid_grant");
}

error code_exchange_error(const api_answer& response) {
  auto text = "Provider login failed: failed to exchange the code: " +
              oauth_failure(response);
  if (is_client_rejected(response))
    return bad_input(text +
                     "; check OIDCClientID and the client's credentials");
  // Anyone can submit a code that a provider or its firewall rejects.
  if ((response.status / 100 == 4 && response.status != 404 &&
       response.status != 405) ||
      text_of(oauth_body(response), "error") == "invalid_grant")
    return permission_denied(text);
  return fail(errc::unavailable, text);
}

error id_token_error(const std::string& cause) {
  return bad_input("Token verification failed: " + cause);
}

// What an ID token needs beyond a valid JWT.
status check_id_claims(const boost::json::value& claims,
                       const std::string& client_id, const std::string& nonce) {
  if (member_of(claims, "nonce").is_null())
    return permission_denied(
        "Token verification failed: the ID token has no nonce claim");
  if (text_of(claims, "nonce") != nonce)
    return permission_denied(
        "Token verification failed: Invalid ID token nonce");
  auto audiences = strings_of(member_of(claims, "aud"));
  if (text_of(claims, "aud") != client_id &&
      std::ranges::count(audiences, client_id) == 0)
    return id_token_error("the aud claim does not contain OIDCClientID");
  if ((audiences.size() > 1 || !member_of(claims, "azp").is_null()) &&
      text_of(claims, "azp") != client_id)
    return id_token_error("the azp claim is not OIDCClientID");
  if (whole_number(member_of(claims, "exp")) <= 0)
    return id_token_error("the exp claim is missing");
  auto subject = text_of(claims, "sub");
  if (subject.empty() || subject.size() > oidc_name_bytes_max)
    return id_token_error("the sub claim is missing or too long");
  return {};
}

} // namespace

oidc_exchange::oidc_exchange(oidc_settings settings, oidc_provider provider,
                             oidc_login login, std::string code, wall_ns now)
    : settings_(std::move(settings)), provider_(std::move(provider)),
      login_(std::move(login)), code_(std::move(code)), now_(now) {}

result<check_step> oidc_exchange::begin() {
  auto call = code_request(settings_, provider_, login_, code_, now_);
  if (!call)
    return call.failure();
  return check_step(*std::move(call));
}

result<check_step> oidc_exchange::on_answer(const api_answer& response) {
  if (stage_ == stage::code)
    return on_tokens(response);
  if (stage_ == stage::keys)
    return on_verification(id_token_check_->on_answer(response));
  return on_userinfo(response);
}

result<check_step> oidc_exchange::on_tokens(const api_answer& response) {
  // Discovery does not say which authentication this client has registered.
  if (is_client_rejected(response) && !provider_.needs_secret_in_body &&
      !settings_.client_secret.empty()) {
    provider_.needs_secret_in_body = true;
    return begin();
  }
  auto tokens = oauth_body(response);
  if (response.status != 200 || !tokens.is_object() ||
      !text_of(tokens, "error").empty())
    return code_exchange_error(response);
  auto id_token = text_of(tokens, "id_token");
  // A user can cause this by removing the scope "openid" from the URL.
  if (id_token.empty())
    return permission_denied("Token verification failed: "
                             "the provider returned no id_token");
  access_token_ = printable(text_of(tokens, "access_token"));
  claims_ = unverified_claims(id_token);
  id_token_check_ = make_jwt_check(settings_.jwt, std::move(id_token), now_);
  stage_ = stage::keys;
  return on_verification(id_token_check_->begin());
}

result<check_step> oidc_exchange::on_verification(result<check_step> step) {
  if (!step)
    return id_token_error(step.failure().text);
  if (std::holds_alternative<api_call>(*step))
    return step;
  if (auto ok = check_id_claims(claims_, settings_.client_id, login_.nonce);
      !ok)
    return ok.failure();
  claims_.get_object().erase("nonce");
  if (provider_.userinfo_endpoint.empty() || access_token_.empty())
    return step;
  stage_ = stage::userinfo;
  api_call call;
  call.url = provider_.userinfo_endpoint;
  call.authority = settings_.jwt.authority;
  call.bearer = access_token_;
  return check_step(std::move(call));
}

result<check_step> oidc_exchange::on_userinfo(const api_answer& response) {
  // These describe the authentication, not the user.
  constexpr std::array signed_claims = {"iss", "aud", "azp", "acr", "amr"};
  auto userinfo = oauth_body(response);
  bool has_userinfo = response.status == 200 && userinfo.is_object();
  if (has_userinfo) {
    if (text_of(userinfo, "sub") != text_of(claims_, "sub"))
      return id_token_error("the userinfo endpoint returned another sub claim");
    // The ID token has verified only its own address.
    if (!member_of(userinfo, "email").is_null() &&
        !member_of(claims_, "email_verified").is_null() &&
        !equals_ignoring_case(text_of(userinfo, "email"),
                              text_of(claims_, "email")))
      claims_.get_object()["email_verified"] = false;
    // A claim that the ID token withholds stays unknown unless it is here.
    auto references = fields_of(member_of(claims_, "_claim_names"));
    for (const auto& entry : fields_of(member_of(userinfo, "_claim_names")))
      references[entry.key()] = entry.value();
    if (!references.empty())
      userinfo.get_object()["_claim_names"] = references;
    for (const auto& claim : fields_of(userinfo))
      if (!claim.value().is_null() &&
          std::ranges::count(signed_claims, std::string_view(claim.key())) == 0)
        claims_.get_object()[claim.key()] = claim.value();
  }
  auto identity = map_claims(settings_.jwt, claims_);
  if (!identity)
    return id_token_error(identity.failure().text);
  // A missing claim would satisfy a selector with "not in".
  bool is_complete = identity->absent_values.empty() &&
                     identity->lists.size() == settings_.jwt.list_claims.size();
  if (!has_userinfo && !is_complete)
    return fail(errc::unavailable, "Provider login failed: failed to read JSON "
                                   "claims from the userinfo endpoint: " +
                                       oauth_failure(response));
  return check_step(*std::move(identity));
}

std::string oidc_user(const std::string& method,
                      const boost::json::value& claims) {
  auto subject = printable(method + "/" + text_of(claims, "sub"));
  const auto& verified = member_of(claims, "email_verified");
  bool trusts_email = verified.is_null() ||
                      truth_of(claims, "email_verified") || verified == "true";
  for (std::string_view claim : {"email", "preferred_username", "name"}) {
    auto name = text_of(claims, claim);
    // With parentheses, a name could imitate the subject of another user.
    std::erase_if(name, [](char c) { return c == '(' || c == ')'; });
    if (!trimmed(name).empty() && name.size() <= oidc_name_bytes_max &&
        (claim != "email" || trusts_email))
      return printable(trimmed(name)) + " (" + subject + ")";
  }
  return subject;
}

} // namespace praetor::http
