#include "http/auth/credentials.hpp"

#include "http/auth/jwt_check.hpp"
#include "http/auth/oidc_provider.hpp"
#include "http/auth/service_accounts.hpp"
#include "protocol/base/errors.hpp"

namespace praetor::http {

result<credential_check_ptr> make_check(const model::acl_auth_method& by,
                                        std::string credentials, wall_ns now) {
  // An ID token proves nothing without the nonce of its own login.
  if (by.type == model::oidc_method_type)
    return permission_denied(
        "auth method \"" + by.name +
        "\" has type oidc and accepts no bearer token; use the web "
        "UI or 'praetor login -type=oidc'");
  if (by.type == "kubernetes") {
    auto settings = read_kubernetes_settings(by.config_json);
    if (!settings)
      return settings.failure();
    return make_account_check(*std::move(settings), std::move(credentials));
  }
  auto settings = read_jwt_settings(by.config_json);
  if (!settings)
    return settings.failure();
  return make_jwt_check(*std::move(settings), std::move(credentials), now);
}

result<credential_check_ptr> check_method(const model::acl_auth_method& what) {
  if (what.type == model::oidc_method_type)
    return make_provider_check(what.config_json);
  if (what.type == "kubernetes") {
    auto settings = read_kubernetes_settings(what.config_json);
    return settings ? result<credential_check_ptr>(nullptr)
                    : settings.failure();
  }
  auto settings = read_jwt_settings(what.config_json);
  if (!settings)
    return settings.failure();
  return make_source_check(*std::move(settings));
}

} // namespace praetor::http
