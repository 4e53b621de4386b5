#include "storage/state/acl/unknown_claims.hpp"

#include "protocol/model/acl/acl_rules.hpp"
#include "storage/state/acl/token_rules.hpp"

#include <algorithm>

namespace praetor::storage {
namespace {

result<model::acl_rules> rules_of_binding(const acl_table& table,
                                          const model::bound_rights& bound,
                                          const std::string& datacenter) {
  model::acl_token token;
  token.grants.services = bound.services;
  token.grants.nodes = bound.nodes;
  token.grants.templates = bound.templates;
  for (const auto& name : bound.policies)
    if (auto policy = table.policy_named(name))
      token.grants.policies.push_back(policy->id);
  for (const auto& name : bound.roles)
    if (auto role = table.role_named(name))
      token.roles.push_back(role->id);
  auto sources = rules_of(table, token, datacenter);
  for (const auto& policy : sources.policies) {
    auto parsed = model::parse_acl_rules(policy->rules);
    if (!parsed)
      return parsed.failure();
    merge(sources.own, *parsed);
  }
  return std::move(sources.own);
}

// Besides a denial, a more specific rule with less access restricts a token.
bool restricts_granted(model::acl_rules added, const model::acl_rules& granted,
                       bool allows_by_default) {
  using model::access;
  using model::resource;
  merge(added, granted);
  const model::authorizer before(granted, allows_by_default);
  const model::authorizer after(added, allows_by_default);
  for (std::size_t index = 0; index < model::resources; ++index) {
    const auto type = static_cast<resource>(index);
    auto is_lost = [&](const std::string& name) {
      return std::ranges::any_of(
          std::array{access::read, access::list, access::write},
          [&](access level) {
            return before.allows(type, name, level) &&
                   !after.allows(type, name, level);
          });
    };
    // The longer name stands for those that only a prefix rule covers.
    auto is_lost_at = [&](const std::string& name, access /*level*/) {
      return is_lost(name) || is_lost(name + '\1');
    };
    using named = model::acl_rules::named;
    if (index >= model::named_resources
            ? is_lost("")
            : after.has_rule(type, &named::exact, is_lost_at) ||
                  after.has_rule(type, &named::prefixes, is_lost_at))
      return true;
  }
  return false;
}

} // namespace

std::vector<model::acl_binding_rule_ptr> without_undecided_rules(
    const acl_table& table, std::vector<model::acl_binding_rule_ptr> rules,
    const model::acl_identity& identity, const login_scope& scope) {
  if (identity.unknown_fields.empty())
    return rules;
  const auto& home = scope.datacenters.front();
  auto as_received = identity;
  as_received.unknown_fields.clear();
  // This also bounds the cost of the selectors' patterns.
  const auto granted = model::bind(rules, as_received, home, scope.compile);
  if (!granted || *granted == model::bound_rights())
    return rules;
  std::vector<model::acl_binding_rule_ptr> kept;
  std::vector<model::bound_rights> undecided;
  for (const auto& rule : rules) {
    const auto matches =
        matches_selector(rule->selector, as_received, scope.compile);
    if (!matches || *matches ||
        matches_selector(rule->selector, identity, scope.compile).has_value()) {
      kept.push_back(rule);
      continue;
    }
    auto unconditional = std::make_shared<model::acl_binding_rule>(*rule);
    unconditional->selector.clear();
    auto bound = model::bind({unconditional}, identity, home, scope.compile);
    if (!bound)
      return rules;
    undecided.push_back(*std::move(bound));
  }
  for (const auto& datacenter : scope.datacenters) {
    const auto certain = rules_of_binding(table, *granted, datacenter);
    for (const auto& bound : undecided)
      if (auto added = rules_of_binding(table, bound, datacenter);
          !certain || !added ||
          restricts_granted(*added, *certain, scope.allows_by_default))
        return rules;
  }
  return kept;
}

} // namespace praetor::storage
