#include "http/xds/access.hpp"

#include "http/uri.hpp"
#include "http/xds/envoy/core.hpp"
#include "http/xds/envoy/rbac.hpp"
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

} // namespace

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
  if (for_all && for_all->rules.empty())
    usual = for_all->is_allowed;
  message rules;
  rules.varint(envoy::rbac::action,
               usual ? envoy::rbac_action::deny : envoy::rbac_action::allow);
  auto add = [&](const permission& one, const message& who) {
    std::vector<message> what;
    if (!one.rules.empty() && given.sees_requests)
      what = exceptions(one, usual, given.allows_by_default);
    else if ((one.rules.empty() && one.is_allowed) != usual)
      what = {whatever()};
    if (what.empty())
      return;
    message policy;
    for (auto& each : what)
      policy.embed(envoy::rbac_policy::permissions, each);
    rules.map_entry(envoy::rbac::policies, "from " + one.source,
                    policy.embed(envoy::rbac_policy::principals, who));
  };
  std::vector<message> named;
  for (auto* one : exact) {
    named.push_back(client_named(given.trust_domain, one->source));
    add(*one, named.back());
  }
  if (for_all && !for_all->rules.empty())
    add(*for_all, named.empty() ? whatever() : none_of(named));
  return rules;
}

} // namespace praetor::http::xds
