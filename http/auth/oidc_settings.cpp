#include "http/auth/oidc_settings.hpp"

#include "http/auth/method_config.hpp"
#include "http/json/members.hpp"
#include "http/json/read.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/base/duration.hpp"
#include "protocol/model/filter/filter_text.hpp"

#include <algorithm>

namespace praetor::http {
namespace {

// One member of a configuration object.
struct oidc_setting {
  std::string_view name;
  const boost::json::value& value;
  std::string problem = {};

  bool is(std::string_view known) const {
    return equals_ignoring_case(name, known);
  }

  void require(bool is_valid, const char* expected) {
    if (!is_valid && !value.is_null())
      problem = "'" + std::string(name) + "' must be " + expected;
  }

  bool read(std::string_view known, std::string& out) {
    if (!is(known))
      return false;
    require(!value.is_structured(), "a string");
    out = scalar_text(value).value_or("");
    return true;
  }

  bool read(std::string_view known, bool& out) {
    if (!is(known))
      return false;
    auto text = scalar_text(value);
    require(text == "true" || text == "false", "a boolean");
    out = text ? *text == "true" : out;
    return true;
  }

  bool read(std::string_view known, std::vector<std::string>& out) {
    if (!is(known))
      return false;
    out = strings_of(value);
    if (!value.is_string())
      require(value.is_array() && value.get_array().size() == out.size(),
              "a list of strings");
    else if (!value.get_string().empty())
      out.emplace_back(value.get_string());
    return true;
  }

  // Reads the members of a nested object.
  bool read(std::string_view known,
            const std::function<bool(oidc_setting&)>& read_member) {
    if (!is(known))
      return false;
    require(value.is_object(), "an object");
    for (const auto& entry : fields_of(value)) {
      oidc_setting member{entry.key(), entry.value()};
      if (!read_member(member))
        problem = "'" + std::string(name) +
                  "' has invalid keys: " + std::string(member.name);
      else if (!member.problem.empty())
        problem = member.problem;
    }
    return true;
  }
};

bool read_client_assertion(oidc_setting& setting, oidc_settings& out) {
  auto read_key = [&](oidc_setting& member) {
    return member.read("PemKey", out.assertion_key);
  };
  auto read_member = [&](oidc_setting& member) {
    if (!member.is("KeyAlgorithm"))
      return member.read("Audience", out.assertion_audiences) ||
             member.read("PrivateKey", read_key);
    member.require(member.value == "RS256" || is_zero_value(member.value),
                   "RS256");
    return true;
  };
  if (!setting.read("OIDCClientAssertion", read_member))
    return false;
  if (setting.problem.empty())
    setting.require(!out.assertion_key.empty(), "set with 'PrivateKey.PemKey'");
  return true;
}

bool read_leeway(oidc_setting& setting, boost::json::object& shared) {
  if (!setting.is("ExpirationLeeway") && !setting.is("NotBeforeLeeway") &&
      !setting.is("ClockSkewLeeway"))
    return false;
  if (is_zero_value(setting.value))
    return true;
  const auto text = scalar_text(setting.value).value_or("");
  auto length = parse_duration(text);
  if (!length)
    length = parse_duration(text + "ns");
  setting.require(static_cast<bool>(length),
                  "a duration or a number of nanoseconds");
  if (length)
    shared[setting.name] = length->count();
  return true;
}

// Collects the settings that are those of the type "jwt".
bool read_shared_setting(oidc_setting& setting, boost::json::object& shared) {
  for (const char* name :
       {"JWKSURL", "JWKSCACert", "JWTValidationPubKeys", "BoundIssuer"})
    if (setting.is(name)) {
      if (!is_zero_value(setting.value))
        setting.problem =
            "'" + std::string(name) + "' must not be set for type \"oidc\"";
      return true;
    }
  // These only check the types, which `read_jwt_settings` does not.
  std::string text;
  std::vector<std::string> list;
  auto mapping = [](oidc_setting& member) {
    member.require(member.value.is_string(), "a string");
    return true;
  };
  if (!setting.read("OIDCDiscoveryCACert", text) &&
      !setting.read("JWTSupportedAlgs", list) &&
      !setting.read("BoundAudiences", list) &&
      !setting.read("ClaimMappings", mapping) &&
      !setting.read("ListClaimMappings", mapping))
    return false;
  shared[setting.name] = setting.value;
  return true;
}

status check_oidc_settings(const oidc_settings& settings) {
  for (auto [name, is_missing] :
       {std::pair{"OIDCDiscoveryURL", settings.jwt.url.empty()},
        {"OIDCClientID", settings.client_id.empty()},
        {"AllowedRedirectURIs", settings.redirect_uris.empty()}})
    if (is_missing)
      return bad_input("'" + std::string(name) +
                       "' must be set for type \"oidc\"");
  if (settings.client_secret.empty() == settings.assertion_key.empty())
    return bad_input("exactly one of 'OIDCClientSecret' and "
                     "'OIDCClientAssertion' must be set for type \"oidc\"");
  for (const auto& uri : settings.redirect_uris)
    if (uri.find(":/") == std::string::npos ||
        uri.find_first_of("#* ") != std::string::npos)
      return bad_input(
          "Invalid AllowedRedirectURIs provided: " + model::quoted(uri) +
          " must be an absolute URI without a fragment or wildcard");
  return {};
}

} // namespace

result<oidc_settings> read_oidc_settings(std::string_view config_json) {
  oidc_settings out;
  boost::json::object shared;
  auto read = [&](std::string_view name, const boost::json::value& value) {
    oidc_setting setting{name, value};
    bool is_known =
        setting.read("OIDCDiscoveryURL", out.jwt.url) ||
        setting.read("OIDCClientID", out.client_id) ||
        setting.read("OIDCClientSecret", out.client_secret) ||
        setting.read("OIDCClientUsePKCE", out.uses_pkce) ||
        setting.read("OIDCScopes", out.scopes) ||
        setting.read("OIDCACRValues", out.acr_values) ||
        setting.read("AllowedRedirectURIs", out.redirect_uris) ||
        setting.read("VerboseOIDCLogging", out.logs_claims) ||
        setting.read("OIDCAllowMissingIssuer", out.allows_missing_issuer) ||
        read_leeway(setting, shared) || read_client_assertion(setting, out) ||
        read_shared_setting(setting, shared);
    return is_known ? std::optional(setting.problem) : std::nullopt;
  };
  if (auto ok = read_method_config(config_json, read); !ok)
    return ok.failure();
  if (auto ok = check_oidc_settings(out); !ok)
    return ok.failure();
  shared["OIDCDiscoveryURL"] = out.jwt.url;
  auto jwt = read_jwt_settings(canonical_json(shared));
  if (!jwt)
    return jwt.failure();
  out.jwt = *std::move(jwt);
  out.jwt.is_for_sign_on = true;
  return out;
}

} // namespace praetor::http
