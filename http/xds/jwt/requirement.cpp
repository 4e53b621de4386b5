#include "http/xds/jwt/requirement.hpp"

#include "http/xds/envoy/jwt.hpp"
#include "http/xds/envoy/listener.hpp"
#include "http/xds/envoy/rbac.hpp"
#include "http/xds/envoy/route.hpp"
#include "http/xds/jwt/provider.hpp"
#include "http/xds/plan.hpp"
#include "http/xds/strict_json.hpp"

namespace praetor::http::xds::jwt {

using protobuf::message;

namespace {

constexpr const char* jwt_filter = "envoy.filters.http.jwt_authn";

message payload_matcher(const std::string& provider,
                        std::vector<std::string> path, const message& value) {
  path.insert(path.begin(), payload_key(provider));
  auto metadata = message()
                      .string(envoy::metadata_matcher::filter, jwt_filter)
                      .embed(envoy::metadata_matcher::value, value);
  for (auto& key : path)
    metadata.embed(envoy::metadata_matcher::path,
                   message().string(envoy::path_segment::key, key));
  return message().embed(
      envoy::permission::sourced_metadata,
      message().embed(envoy::sourced_metadata::metadata_matcher, metadata));
}

std::set<std::string>
provider_names(const std::vector<permission>& intentions) {
  std::set<std::string> names;
  for (auto& intention : intentions) {
    for (auto& token : intention.tokens)
      names.insert(token.name);
    for (auto& rule : intention.rules)
      for (auto& token : rule.tokens)
        names.insert(token.name);
  }
  return names;
}

result<provider> usable_provider(mesh& source, const std::string& name) {
  if (name.empty())
    return bad_input("the JWT requirement of an intention is invalid");
  auto* entry = source.find(model::entry_kind::jwt_provider, name);
  if (!entry)
    return bad_input("the config entry does not exist");
  auto translated =
      read_provider(name, std::get<model::jwt_provider>(entry->body));
  if (translated && translated->lacks_keys)
    return bad_input("JSONWebKeySet.Local.JWKS: contains no keys");
  return translated;
}

// A JwtRequirement that tries the provider and always succeeds.
message attempt(const std::string& name) {
  auto either =
      message()
          .embed(envoy::jwt_or_list::requirements,
                 message().string(envoy::jwt_requirement::provider_name, name))
          .embed(
              envoy::jwt_or_list::requirements,
              message().embed(envoy::jwt_requirement::allow_missing_or_failed,
                              message()));
  return message().embed(envoy::jwt_requirement::requires_any, either);
}

message rule_for_all_requests(const std::vector<message>& attempts) {
  message list;
  for (auto& requirement : attempts)
    list.embed(envoy::jwt_and_list::requirements, requirement);
  return message()
      .embed(envoy::requirement_rule::match,
             message().explicit_string(envoy::route_match::prefix, ""))
      // Envoy rejects a list of one.
      .embed(envoy::requirement_rule::requires_,
             attempts.size() == 1
                 ? attempts.front()
                 : message().embed(envoy::jwt_requirement::requires_all, list));
}

} // namespace

accepted_jwts read_requirement(const model::jwt_requirement& field) {
  // No token is valid for a provider without a name.
  return check_requirement(field) ? field.providers : accepted_jwts(1);
}

status check_requirement(const model::jwt_requirement& field) {
  const strict_json root;
  for (std::size_t i = 0; i < field.providers.size(); ++i) {
    auto& [name, claims] = field.providers[i];
    auto at = root.item("JWT.Providers", i);
    if (name.empty())
      at.field("Name").reject("JWT provider name is required");
    for (std::size_t j = 0; j < claims.size(); ++j) {
      auto& path = claims[j].path;
      auto gap =
          static_cast<std::size_t>(std::ranges::find(path, "") - path.begin());
      if (path.empty())
        at.item("VerifyClaims", j).field("Path").required();
      else if (gap < path.size())
        at.item("VerifyClaims", j).item("Path", gap).required();
    }
  }
  return root.outcome();
}

std::string payload_key(const std::string& provider) {
  return "jwt_payload_" + provider;
}

std::vector<message> conditions_of(const model::jwt_provider_reference& token) {
  std::vector<message> conditions = {payload_matcher(
      token.name, {},
      message().boolean(envoy::value_matcher::present_match, true))};
  for (auto& [path, value] : token.verify_claims)
    conditions.push_back(payload_matcher(
        token.name, path,
        message().embed(envoy::value_matcher::string_match,
                        matcher({text_pattern::form::exact, value}))));
  return conditions;
}

message add_verification(plan& to, const std::vector<permission>& intentions) {
  message config;
  std::vector<message> attempts;
  for (auto& name : provider_names(intentions)) {
    auto usable = usable_provider(to.mesh, name);
    if (!usable) {
      to.fail_closed("jwt-provider \"" + name + "\": " + usable.failure().text,
                     "requests that need its tokens are denied");
      continue;
    }
    if (!usable->cluster_name.empty())
      to.add(kind::cluster, usable->cluster_name, usable->cluster);
    config.map_entry(envoy::jwt_authentication::providers, name,
                     usable->config);
    attempts.push_back(attempt(name));
  }
  if (attempts.empty())
    return {};
  config.embed(envoy::jwt_authentication::rules,
               rule_for_all_requests(attempts));
  to.listener_guard += config.bytes();
  return message().embed(envoy::http_connection_manager::http_filters,
                         filter(jwt_filter,
                                "filters.http.jwt_authn.v3.JwtAuthentication",
                                config));
}

} // namespace praetor::http::xds::jwt
