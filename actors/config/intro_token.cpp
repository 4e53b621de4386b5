#include "actors/config/intro_token.hpp"

#include "http/file.hpp"
#include "http/pattern.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/base/errors.hpp"
#include "protocol/model/interpolation.hpp"
#include "protocol/model/query.hpp"

#include <boost/json.hpp>

namespace praetor::actors {
namespace {

result<bool> evaluate_assertion(const std::string& assertion,
                                const model::acl_identity& claims,
                                const std::string& node) {
  auto pattern = model::interpolation::parse(assertion);
  if (!pattern)
    return pattern.failure();
  model::interpolation_scope scope;
  scope.names = {
      {"node", model::fold(node)}, {"segment", ""}, {"partition", "default"}};
  auto selector = pattern->evaluate(scope);
  if (!selector)
    return selector.failure();
  // An empty selector would match every token.
  if (selector->empty())
    return bad_input("the expression is empty");
  return model::matches_selector(*selector, claims, http::compile_pattern);
}

} // namespace

result<std::string> read_intro_token(const auto_config_settings& settings) {
  if (!settings.intro_token.empty())
    return settings.intro_token;
  auto text = http::read_file(settings.intro_token_file);
  auto token = text ? trimmed(*text, " \t\r\n") : "";
  if (token.empty())
    return bad_input("failed to read auto_config.intro_token_file: " +
                     (text ? settings.intro_token_file + ": the file is empty"
                           : text.failure().text));
  return std::string(token);
}

result<http::jwt_settings>
make_intro_verifier(const intro_token_settings& settings) {
  using boost::json::value_from;
  for (const auto& assertion : settings.claim_assertions)
    if (auto outcome = evaluate_assertion(assertion, {}, "node"); !outcome)
      return bad_input("auto_config.authorization.static.claim_assertions: \"" +
                       assertion + "\" is invalid: " + outcome.failure().text);
  const boost::json::object method{
      {"JWTSupportedAlgs", value_from(settings.jwt_supported_algs)},
      {"JWTValidationPubKeys", value_from(settings.jwt_validation_pub_keys)},
      {"BoundAudiences", value_from(settings.bound_audiences)},
      {"BoundIssuer", settings.bound_issuer},
      {"ClaimMappings", value_from(settings.claim_mappings)},
      {"ListClaimMappings", value_from(settings.list_claim_mappings)},
      {"OIDCDiscoveryURL", settings.oidc_discovery_url},
      {"OIDCDiscoveryCACert", settings.oidc_discovery_ca_cert},
      {"JWKSURL", settings.jwks_url},
      {"JWKSCACert", settings.jwks_ca_cert},
      {"ExpirationLeeway", settings.expiration_leeway.count()},
      {"NotBeforeLeeway", settings.not_before_leeway.count()},
      {"ClockSkewLeeway", settings.clock_skew_leeway.count()}};
  auto verifier = http::read_jwt_settings(boost::json::serialize(method));
  if (!verifier)
    return bad_input(
        "auto_config.authorization.static has invalid configuration: " +
        verifier.failure().text);
  return verifier;
}

status check_claim_assertions(const std::vector<std::string>& assertions,
                              const model::acl_identity& claims,
                              const std::string& node) {
  // The name is pasted into the assertions, where quotes or spaces would let
  // the client rewrite them (CVE-2021-41803).
  constexpr std::size_t name_bytes_max = 255;
  if (node.empty() || node.size() > name_bytes_max || !consists_of(node, "-_."))
    return bad_input("auto_config requires a node_name of 1 to 255 letters, "
                     "digits, '-', '_' and '.'");
  for (const auto& assertion : assertions)
    if (auto holds = evaluate_assertion(assertion, claims, node);
        !holds || !*holds)
      return permission_denied("Failed JWT claim assertion");
  return {};
}

} // namespace praetor::actors
