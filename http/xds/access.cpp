#include "http/xds/access.hpp"

#include "http/uri.hpp"
#include "http/xds/envoy/core.hpp"
#include "http/xds/envoy/rbac.hpp"
#include "http/xds/jwt/requirement.hpp"
#include "http/xds/parts.hpp"

#include <set>

namespace praetor::http::xds {

using protobuf::message;

namespace {

// The next four functions build both principals and permissions, which have the
// same field numbers for their logical operators.
static_assert(envoy::principal::and_ids == envoy::permission::and_rules);
static_assert(envoy::principal::or_ids == envoy::permission::or_rules);
static_assert(envoy::principal::any == envoy::permission::any);
static_assert(envoy::principal::not_id == envoy::permission::not_rule);
static_assert(envoy::principal_set::ids == envoy::permission_set::rules);

message all_of(const std::vector<message>& some) {
  message set;
  for (auto& one : some)
    set.embed(envoy::permission_set::rules, one);
  return message().embed(envoy::permission::and_rules, set);
}

message any_of(const std::vector<message>& some) {
  message set;
  for (auto& one : some)
    set.embed(envoy::permission_set::rules, one);
  return message().embed(envoy::permission::or_rules, set);
}

message whatever() {
  return message().boolean(envoy::permission::any, true);
}

message none_of(const std::vector<message>& some) {
  return message().embed(envoy::permission::not_rule, any_of(some));
}

message client_named(const std::string& trust_domain,
                     const std::string& service) {
  auto pattern = "^spiffe://" + regex_escaped(trust_domain) +
                 "/ns/default/dc/[^/]+/svc/" +
                 regex_escaped(encode_path(service)) + "$";
  auto name =
      message().embed(envoy::string_matcher::safe_regex, regex(pattern));
  return message().embed(
      envoy::principal::authenticated,
      message().embed(envoy::authenticated::principal_name, name));
}

// Matches a header with exactly one identity. The service reads the header too,
// so a peer must not be able to add another identity to it.
message client_in_header(const std::string& trust_domain,
                         const std::string& service) {
  const std::string segment = R"([^/;,="\s]+)";
  auto pattern =
      "By=[^;,]*;Hash=[0-9a-f]*;URI=spiffe://" + regex_escaped(trust_domain) +
      "/ns/default/dc/" + segment + "/svc/" +
      (service == "*" ? segment : regex_escaped(encode_path(service)));
  return message().embed(
      envoy::principal::header,
      header_matcher(
          {client_certificate_header, {text_pattern::form::regex, pattern}}));
}

message request_like(const request_pattern& what) {
  std::vector<message> all = {whatever()};
  if (what.path.how != text_pattern::form::any)
    all.push_back(message().embed(
        envoy::permission::url_path,
        message().embed(envoy::path_matcher::path, matcher(what.path))));
  for (auto& one : what.headers)
    all.push_back(
        message().embed(envoy::permission::header, header_matcher(one)));
  if (!what.methods.empty())
    all.push_back(message().embed(envoy::permission::header,
                                  method_matcher(what.methods)));
  return all_of(all);
}

// The requests for which the first rule that matches, or the default, decides
// otherwise than `usual`.
std::vector<message> exceptions(const permission& from, bool usual,
                                bool default_allows) {
  std::vector<message> out;
  std::vector<message> decided; // by earlier rules, as usual
  std::vector<message> named;
  for (auto& one : from.rules) {
    auto what = request_like(one.what);
    named.push_back(what);
    if (one.is_allowed == usual)
      decided.push_back(what);
    else
      out.push_back(decided.empty() ? what : all_of({what, none_of(decided)}));
  }
  if (default_allows != usual)
    out.push_back(named.empty() ? whatever() : none_of(named));
  return out;
}

// Matches a request that has one of the tokens, or any if there are none.
message bearer_of(const accepted_jwts& tokens) {
  std::vector<message> alternatives;
  for (auto& token : tokens)
    alternatives.push_back(all_of(jwt::conditions_of(token)));
  return tokens.empty() ? whatever() : any_of(alternatives);
}

// The requests that an intention with JWT requirements allows. The first rule
// whose HTTP criteria match decides, and denies if its token is missing.
message allowed_with_tokens(const permission& intention, bool default_allows) {
  std::vector<message> allowed;
  std::vector<message> earlier = {
      none_of({whatever()})}; // Envoy rejects an empty set
  for (auto& rule : intention.rules) {
    auto criteria = request_like(rule.what);
    if (rule.is_allowed)
      allowed.push_back(
          all_of({criteria, bearer_of(rule.tokens), none_of(earlier)}));
    if (!rule.is_allowed || !rule.tokens.empty())
      earlier.push_back(criteria);
  }
  if (intention.rules.empty() ? intention.is_allowed : default_allows)
    allowed.push_back(none_of(earlier));
  return allowed.empty()
             ? none_of({whatever()})
             : all_of({bearer_of(intention.tokens), any_of(allowed)});
}

// Each claim repeats the name of its provider.
std::size_t token_rule_bytes(const accepted_jwts& tokens) {
  constexpr std::size_t condition_bytes = 80;
  constexpr std::size_t segment_bytes = 4;
  std::size_t bytes = 0;
  for (auto& token : tokens) {
    bytes += (condition_bytes + token.name.size()) *
             (1 + token.verify_claims.size());
    for (auto& [path, value] : token.verify_claims) {
      bytes += value.size();
      for (auto& segment : path)
        bytes += segment_bytes + segment.size();
    }
  }
  return bytes;
}

} // namespace

std::size_t request_rule_bytes(const std::vector<permission>& intentions) {
  std::size_t total = 0;
  for (auto& intention : intentions) {
    total += token_rule_bytes(intention.tokens);
    // Envoy gets either the allowed or the denied requests. Each of its rules
    // excludes the earlier permissions that may decide otherwise.
    std::size_t allowing = 0, denying = 0, as_allowed = 0, as_denied = 0;
    for (auto& rule : intention.rules) {
      auto bytes = request_like(rule.what).bytes().size();
      total += 2 * bytes + token_rule_bytes(rule.tokens);
      as_allowed += rule.is_allowed ? denying : 0;
      as_denied += rule.is_allowed ? 0 : allowing;
      allowing += rule.is_allowed ? bytes : 0;
      denying += !rule.is_allowed || !rule.tokens.empty() ? bytes : 0;
    }
    total += std::max(as_allowed, as_denied);
  }
  return total;
}

// What holds for everybody whom no intention names is the rule, and Envoy is
// told the exceptions: those that it allows, or those that it denies.
message access_rules(const access& given) {
  bool usual = given.allows_by_default;
  const permission* for_all = nullptr;
  std::vector<const permission*> exact;
  std::set<std::string> seen;
  for (auto& one : *given.permissions) {
    if (one.source == "*") {
      for_all = &one;
      break; // nothing after it counts
    }
    if (seen.insert(one.source).second)
      exact.push_back(&one);
  }
  if (for_all && !for_all->depends_on_request())
    usual = for_all->is_allowed;
  message rules;
  rules.varint(envoy::rbac::action,
               usual ? envoy::rbac_action::deny : envoy::rbac_action::allow);
  auto add = [&](const permission& one, const message& who) {
    std::vector<message> what;
    if (one.requires_jwt && given.sees_requests) {
      auto allowed = allowed_with_tokens(one, given.allows_by_default);
      what = {usual ? none_of({allowed}) : allowed};
    } else if (!one.rules.empty() && given.sees_requests) {
      what = exceptions(one, usual, given.allows_by_default);
    } else if ((!one.depends_on_request() && one.is_allowed) != usual) {
      what = {whatever()};
    }
    if (what.empty())
      return;
    message policy;
    for (auto& each : what)
      policy.embed(envoy::rbac_policy::permissions, each);
    rules.map_entry(envoy::rbac::policies, "from " + one.source,
                    policy.embed(envoy::rbac_policy::principals, who));
  };
  std::vector<message> named;
  if (given.reads_header) {
    named.push_back(none_of({client_in_header(given.trust_domain, "*")}));
    add({.source = "an invalid/unknown identity"}, named.back());
  }
  auto* client = given.reads_header ? client_in_header : client_named;
  for (auto* one : exact) {
    named.push_back(client(given.trust_domain, one->source));
    add(*one, named.back());
  }
  if (for_all && for_all->depends_on_request())
    add(*for_all, named.empty() ? whatever() : none_of(named));
  return rules;
}

} // namespace praetor::http::xds
