// Access control that is valid, but almost never intended.

#include "protocol/model/acl/acl_rules.hpp"
#include "storage/state/acl/token_rules.hpp"
#include "storage/state/mesh/mesh_table.hpp"
#include "storage/state/review/review.hpp"

#include <algorithm>

namespace praetor::storage {
namespace access_review {
namespace {

using health::severity;
using model::access;
using model::resource;
using names = std::set<std::string>;

model::authorizer permissions_of(const acl_table& table,
                                 const model::acl_token& token,
                                 const std::string& datacenter) {
  auto sources = rules_of(table, token, datacenter);
  for (const auto& policy : sources.policies)
    if (auto rules = model::parse_acl_rules(policy->rules))
      merge(sources.own, *rules);
  return {std::move(sources.own), false};
}

// This needs no permission, because every caller can use that token.
void review_anonymous(const acl_table& table, const review_context& context,
                      review_findings& out) {
  const auto token = table.token(model::anonymous_token_id);
  if (!token)
    return;
  const auto rights = permissions_of(table, *token, context.datacenter);
  names grants;
  if (rights.allows(resource::acl, access::write)) {
    grants.insert("manage ACLs");
  } else {
    if (rights.allows_any_write())
      grants.insert("write");
    if (rights.allows(resource::keyring, access::read))
      grants.insert("read the gossip keys");
    if (rights.allows_reading_tree(""))
      grants.insert("read all keys");
  }
  add_listing({severity::warning, "acl-setup",
               "The anonymous token lets every caller",
               std::string("Give clients their own tokens, and then unlink the "
                           "policy. To find it, run: praetor acl token read "
                           "-accessor-id=") +
                   model::anonymous_token_id},
              grants, out);
}

bool has_literal_wildcard(const model::acl_policy& policy) {
  if (policy.rules.find("*\"") == std::string::npos)
    return false;
  auto rules = model::parse_acl_rules(policy.rules);
  if (!rules)
    return false;
  for (const auto& named : rules->of_names)
    for (const auto* kind : {&named.exact, &named.prefixes})
      for (const auto& [name, level] : *kind)
        if (name.ends_with('*'))
          return true;
  return false;
}

void review_policies(const acl_table& table, review_findings& out) {
  names policies;
  for (const auto& policy : table.policies().values(""))
    if (has_literal_wildcard(*policy))
      policies.insert(policy->name);
  add_listing({severity::warning, "acl-setup",
               "Policies with a \"*\" in a name, where it is not a wildcard",
               "Use a prefix rule without it, such as key_prefix \"app/\"."},
              policies, out);
}

void review_tokens(const acl_table& table, review_findings& out) {
  names orphans;
  for (const auto& token : table.tokens().values("")) {
    const auto& grants = token->grants;
    if (grants.policies.size() + token->roles.size() > 0 &&
        grants.services.empty() && grants.nodes.empty() &&
        grants.templates.empty() &&
        std::ranges::none_of(grants.policies,
                             [&](auto& id) { return !!table.policy(id); }) &&
        std::ranges::none_of(token->roles,
                             [&](auto& id) { return !!table.role(id); }))
      orphans.insert(token->accessor);
  }
  add_listing({severity::note, "acl-setup",
               "Tokens whose policies and roles were all deleted",
               "Delete them, or link them again: a new policy with the same "
               "name does not apply to them."},
              orphans, out);
}

void review_binding_rules(const acl_table& table, const review_context& context,
                          review_findings& out) {
  names open;
  names dangling;
  for (const auto& rule : table.binding_rules().values("")) {
    const bool is_role = rule->bind_type == "role";
    if ((!is_role && rule->bind_type != "policy") ||
        rule->bind_name.find('$') != std::string::npos)
      continue;
    model::acl_token login;
    if (auto role = table.role_named(rule->bind_name); role && is_role)
      login.roles = {role->id};
    else if (auto policy = table.policy_named(rule->bind_name);
             policy && !is_role)
      login.grants.policies = {policy->id};
    else
      dangling.insert(rule->bind_name + " (" + rule->auth_method + ")");
    if (rule->selector.empty() &&
        permissions_of(table, login, context.datacenter)
            .allows(resource::acl, access::write))
      open.insert(rule->auth_method);
  }
  add_listing({severity::warning, "acl-setup",
               "Auth methods that let every login manage ACLs",
               "Add a selector to the binding rule. To find it, run: praetor "
               "acl binding-rule list"},
              open, out);
  add_listing({severity::note, "acl-setup",
               "Binding rules name roles or policies that do not exist",
               "Create them, or correct the rules."},
              dangling, out);
}

void review_intentions(const state& current, review_findings& out) {
  const model::intention_end all{"default", "*"};
  for (const auto& intention : mesh_of(current).intentions_for(all, all))
    if (intention->action == "allow")
      out.push_back({severity::note, "acl-setup",
                     "An intention allows every service to call every other.",
                     "Allow the calls that are needed, and then run: praetor "
                     "intention delete '*' '*'"});
}

} // namespace
} // namespace access_review

void review_access(const state& current, const review_context& context,
                   review_findings& out) {
  using namespace access_review;
  if (!context.has_acls)
    return;
  review_anonymous(current.acl, context, out);
  if (context.may_read(resource::intention, "*"))
    review_intentions(current, out);
  if (!context.may_read(resource::acl))
    return;
  review_policies(current.acl, out);
  review_tokens(current.acl, out);
  review_binding_rules(current.acl, context, out);
}

} // namespace praetor::storage
