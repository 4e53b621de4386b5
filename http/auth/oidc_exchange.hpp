#pragma once

// Completes an OIDC login: exchanges the authorization code, verifies the ID
// token (OpenID Connect Core, section 3.1.3.7) and adds the UserInfo claims.

#include "http/auth/oidc_provider.hpp"

namespace praetor::http {

/// Fails with `errc::denied` if the client may have caused the failure. Other
/// errors concern the provider or the configuration.
class oidc_exchange final : public credential_check {
public:
  oidc_exchange(oidc_settings settings, oidc_provider provider,
                oidc_login login, std::string code, wall_ns now);

  result<check_step> begin() override;
  result<check_step> on_answer(const api_answer& response) override;

  /// The verified claims, after a successful exchange.
  const boost::json::value& claims() const { return claims_; }

private:
  enum class stage : std::uint8_t { code, keys, userinfo };

  result<check_step> on_tokens(const api_answer& response);
  result<check_step> on_verification(result<check_step> step);
  result<check_step> on_userinfo(const api_answer& response);

  oidc_settings settings_;
  oidc_provider provider_;
  oidc_login login_;
  std::string code_;
  wall_ns now_;
  stage stage_ = stage::code;
  credential_check_ptr id_token_check_;
  std::string access_token_;
  boost::json::value claims_;
};

/// "NAME (METHOD/SUBJECT)". Some providers let users choose their names, so
/// only the part in parentheses is unique.
std::string oidc_user(const std::string& method,
                      const boost::json::value& claims);

} // namespace praetor::http
