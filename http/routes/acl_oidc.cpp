// The routes of single sign-on. None of them needs a token.

#include "http/auth/oidc_state.hpp"
#include "http/json/read.hpp"
#include "http/records/decode_parts.hpp"
#include "http/routes/acl.hpp"
#include "http/routes/acl_row.hpp"

#include <boost/json/value_from.hpp>

namespace praetor::http::routes {
namespace {

action oidc_login_action(const call& c, std::string method,
                         acl::oidc_step step) {
  acl::login login;
  login.auth_method = std::move(method);
  login.accessor = c.node.make_id();
  login.secret = c.node.make_id();
  login.now = c.node.wall_time();
  login.oidc = std::make_shared<const acl::oidc_step>(std::move(step));
  return acl_action{std::move(login), {}, pretty(c)};
}

action acl_oidc_auth_url(const call& c) {
  std::string method;
  acl::oidc_step step;
  std::optional<std::map<std::string, std::string>> meta;
  auto fields = [&](json_field& f) {
    return f.string("AuthMethod", method) ||
           f.string("RedirectURI", step.redirect_uri) ||
           f.string("ClientNonce", step.client_nonce) ||
           f.string_map("Meta", meta);
  };
  if (auto ok = parts::read_struct(c.from.body, "structs.ACLOIDCAuthURLParams",
                                   "ACLOIDCAuthURLParams", fields);
      !ok)
    return bad_request("Failed to decode request body: " + ok.failure().text);
  if (method.empty() || step.redirect_uri.empty())
    return bad_request("AuthMethod and RedirectURI are required");
  if (meta && !meta->empty())
    step.meta_json = canonical_json(boost::json::value_from(*meta));
  if (step.meta_json.size() > oidc_meta_bytes_max)
    return refuse(413, "Meta has " + std::to_string(step.meta_json.size()) +
                           " bytes; the limit for an OIDC login is " +
                           std::to_string(oidc_meta_bytes_max));
  return oidc_login_action(c, std::move(method), std::move(step));
}

action acl_oidc_callback(const call& c) {
  std::string method;
  acl::oidc_step step;
  step.is_callback = true;
  auto fields = [&](json_field& f) {
    return f.string("AuthMethod", method) || f.string("State", step.state) ||
           f.string("Code", step.code) ||
           f.string("ClientNonce", step.client_nonce) ||
           f.string("Issuer", step.issuer);
  };
  if (auto ok = parts::read_struct(c.from.body, "structs.ACLOIDCCallbackParams",
                                   "ACLOIDCCallbackParams", fields);
      !ok)
    return bad_request("Failed to decode request body: " + ok.failure().text);
  if (method.empty() || step.state.empty() || step.code.empty())
    return bad_request("AuthMethod, State and Code are required");
  return oidc_login_action(c, std::move(method), std::move(step));
}

action ui_oidc_methods(const call& c) {
  return acl_action{acl::oidc_methods{}, {}, pretty(c)};
}

constexpr auto acl_oidc_rows = std::to_array({
    acl_row("/v1/acl/oidc/auth-url", acl_oidc_auth_url,
            preset::acl_api.with(body_class::credentials), "POST",
            "Start an OIDC login"),
    acl_row("/v1/acl/oidc/callback", acl_oidc_callback,
            preset::acl_api.with(body_class::credentials, trait::login), "POST",
            "Exchange an OIDC authorization code for a token"),
    route("/v1/internal/ui/oidc-auth-methods", ui_oidc_methods, preset::acl_api,
          {{"GET", "List the names of the OIDC auth methods", "array", "dc", "",
            "401"}}),
});

} // namespace

const route_rows acl_oidc_routes = acl_oidc_rows;

} // namespace praetor::http::routes
