#include "storage/state/migration/fence_plan.hpp"

#include "protocol/model/acl/acl_rules.hpp"
#include "protocol/model/acl/acl_tenants.hpp"
#include "protocol/model/migration/migration.hpp"

#include <algorithm>
#include <set>

namespace praetor::storage {
namespace {

constexpr std::array fenced_resources = {model::resource::key,
                                         model::resource::session};

// The most specific rule wins, so each grant needs a denial of the same name.
// Returns whether the policy may grant a write.
bool deny_granted_writes(const model::acl_policy& policy,
                         model::acl_rules& denials) {
  auto rules = model::parse_rules_without_tenants(policy.rules);
  if (!rules)
    return true;
  bool grants_write = false;
  for (auto resource : fenced_resources)
    for (auto kind :
         {&model::acl_rules::named::exact, &model::acl_rules::named::prefixes})
      for (const auto& [name, level] : rules->of(resource).*kind)
        if (level == model::access::write) {
          (denials.of(resource).*kind)[name] = model::access::deny;
          grants_write = true;
        }
  return grants_write;
}

bool links_to_fence(const model::acl_grants& grants, const acl_table& consul) {
  auto fence = consul.policy_named(model::consul_fence_name);
  return fence && std::ranges::count(grants.policies, fence->id) > 0;
}

// With any update, Consul also drops the links to deleted records.
template <class Record>
auto content_without_fence(const Record& record, const acl_table& consul) {
  std::set<std::string> links;
  auto grants = record.grants;
  for (const auto& id : std::exchange(grants.policies, {}))
    if (auto policy = consul.policy(id);
        policy && policy->name != model::consul_fence_name)
      links.insert(id);
  if constexpr (requires { record.roles; })
    for (const auto& id : record.roles)
      if (consul.role(id))
        links.insert(id);
  return std::tuple(record.name, record.description, grants, links);
}

template <class Record>
bool is_fence_link(const model::change& record, const acl_table& consul,
                   modify_index equal_at) {
  const auto* local = record.old<Record>();
  const auto& theirs = *record.now<Record>();
  if (local && local->modified <= equal_at)
    return content_without_fence(*local, consul) ==
           content_without_fence(theirs, consul);
  return theirs.created <= equal_at && links_to_fence(theirs.grants, consul);
}

} // namespace

acl_fence_plan plan_acl_fence(const acl_table& consul,
                              const std::string& exempt_secret,
                              bool allows_by_default) {
  model::acl_rules denials;
  for (auto resource : fenced_resources)
    denials.of(resource).prefixes[""] = model::access::deny;
  std::set<std::string> harmless; // the IDs of policies and roles
  consul.policies().each("", [&](const auto&, const auto& policy) {
    if (!deny_granted_writes(*policy, denials))
      harmless.insert(policy->id);
    return true;
  });
  auto may_write = [&](const std::vector<std::string>& ids) {
    return allows_by_default || std::ranges::any_of(ids, [&](const auto& id) {
             return !harmless.contains(id);
           });
  };
  acl_fence_plan plan{model::write_acl_rules(denials), {}};
  auto link = [&](const char* kind, const std::string& id,
                  const model::acl_grants& grants, bool is_wanted) {
    if (links_to_fence(grants, consul) != is_wanted)
      plan.links.push_back({kind, id, is_wanted});
  };
  // Roles also cover the tokens of later logins.
  auto exempt = consul.token_of_secret(exempt_secret);
  std::set<std::string> fenced_roles;
  consul.roles().each("", [&](const auto&, const auto& role) {
    if (!may_write(role->grants.policies))
      harmless.insert(role->id);
    else if (!exempt || std::ranges::count(exempt->roles, role->id) == 0)
      fenced_roles.insert(role->id);
    link("role", role->id, role->grants, fenced_roles.contains(role->id));
    return true;
  });
  auto is_fenced_role = [&](const auto& id) {
    return fenced_roles.contains(id);
  };
  consul.tokens().each("", [&](const auto&, const auto& token) {
    // An update would erase the rules of a legacy token.
    if (token->rules.empty() &&
        std::ranges::none_of(token->roles, is_fenced_role))
      link("token", token->accessor, token->grants,
           token != exempt &&
               (may_write(token->grants.policies) || may_write(token->roles)));
    return true;
  });
  return plan;
}

bool follows_from_fence(const model::change& record, const state& consul,
                        modify_index equal_at) {
  using model::change_kind;
  if (!record.after)
    return false;
  if (record.kind == change_kind::token)
    return is_fence_link<model::acl_token>(record, consul.acl, equal_at);
  if (record.kind == change_kind::role)
    return is_fence_link<model::acl_role>(record, consul.acl, equal_at);
  if (record.kind == change_kind::policy)
    return record.now<model::acl_policy>()->name == model::consul_fence_name;
  if (record.kind != change_kind::key)
    return false;
  // A client's plain write leaves the key locked, but resets its lock index.
  const auto& entry = *record.now<model::kv_entry>();
  auto holder = consul.catalog.session(*entry.session);
  return holder && holder->node == model::consul_fence_name &&
         entry.lock_index > 0;
}

} // namespace praetor::storage
