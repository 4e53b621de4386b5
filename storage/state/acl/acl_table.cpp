#include "storage/state/acl/acl_table.hpp"

#include "protocol/base/blake2b.hpp"
#include "protocol/model/acl/acl_templates.hpp"

#include <algorithm>
#include <set>

namespace praetor::storage {

using model::acl_kind;
using model::acl_selector;
using model::fold;
using model::query_kind;

namespace {

// The key of a token in `by_end_`, which is sorted by expiry.
std::string end_key(const model::acl_token& of) {
  PRAETOR_ASSERT(of.expires > 0);
  std::string key;
  for (int shift = 56; shift >= 0; shift -= 8)
    key += static_cast<char>((of.expires >> shift) & 0xff);
  return key + fold(of.accessor);
}

// Adds the roles of the tokens, and the policies of both.
void add_links(const acl_table& from, model::acl_records& to) {
  std::set<std::string> seen;
  auto add_policies = [&](const model::acl_grants& grants) {
    for (auto& id : grants.policies)
      if (auto found = from.policy(id); found && seen.insert(found->id).second)
        to.policies.push_back(found);
    for (auto& link : grants.templates)
      if (auto found = from.template_of(link))
        to.linked_templates[link.id] = found;
  };
  for (auto& one : to.tokens) {
    add_policies(one->grants);
    for (auto& id : one->roles)
      if (auto found = from.role(id)) {
        to.roles.push_back(found);
        add_policies(found->grants);
      }
  }
}

bool has(const std::vector<std::string>& ids, const std::string& wanted) {
  return std::any_of(ids.begin(), ids.end(), [&](auto& one) {
    return model::equal_folded(one, wanted);
  });
}

bool grants_service(const model::acl_grants& grants, const std::string& name) {
  auto is_identity = [&](auto& identity) { return identity.service == name; };
  auto is_template = [&](auto& link) {
    return link.name == model::service_template && variable_of(link) == name;
  };
  return std::ranges::any_of(grants.services, is_identity) ||
         std::ranges::any_of(grants.templates, is_template);
}

// Which tokens and roles a list is about.
struct linked_to {
  const model::read_query& query;

  bool operator()(const model::acl_token& one) const {
    switch (query.linked) {
    case acl_selector::any:
      return query.acl != acl_kind::legacy_token || !one.type.empty();
    case acl_selector::policy:
      return has(one.grants.policies, query.name);
    case acl_selector::role:
      return has(one.roles, query.name);
    case acl_selector::auth_method:
      return model::equal_folded(one.auth_method, query.name);
    case acl_selector::service:
      return grants_service(one.grants, fold(query.name));
    }
    return false;
  }
  bool operator()(const model::acl_role& one) const {
    return query.linked == acl_selector::any ||
           has(one.grants.policies, query.name);
  }
  bool operator()(const model::acl_binding_rule& one) const {
    return query.linked == acl_selector::any ||
           model::equal_folded(one.auth_method, query.name);
  }
  bool operator()(const model::acl_policy& policy) const {
    return query.acl == acl_kind::policy_or_template ||
           !is_template_record(policy);
  }
  template <class Other>
  bool operator()(const Other&) const {
    return true;
  }
};

template <class T>
std::vector<T> list_of(T one) {
  std::vector<T> out;
  if (one)
    out.push_back(std::move(one));
  return out;
}

} // namespace

model::acl_token_ptr acl_table::token(std::string_view accessor) const {
  return tokens_.get(fold(accessor));
}
model::acl_token_ptr acl_table::token_of_secret(std::string_view secret) const {
  return secret.empty() ? nullptr : tokens_.get_other(secret);
}
model::acl_policy_ptr acl_table::policy(std::string_view id) const {
  return policies_.get(fold(id));
}
model::acl_policy_ptr acl_table::policy_named(std::string_view name) const {
  return policies_.get_other(fold(name));
}
model::acl_policy_ptr
acl_table::linkable_policy(const model::acl_link& link) const {
  auto found = link.id.empty() ? policy_named(link.name) : policy(link.id);
  return found && !is_template_record(*found) ? found : nullptr;
}
model::acl_policy_ptr acl_table::custom_template(std::string_view name) const {
  return policy_named(model::template_record_name(name));
}
model::acl_policy_ptr
acl_table::template_of(const model::templated_policy& link) const {
  auto found = model::is_custom_template(link.name) ? policy(link.id) : nullptr;
  return found && is_template_record(*found) ? found : nullptr;
}
std::vector<model::acl_policy_ptr> acl_table::custom_templates() const {
  return policies_.by_other().values(model::template_record_prefix);
}
model::acl_role_ptr acl_table::role(std::string_view id) const {
  return roles_.get(fold(id));
}
model::acl_role_ptr acl_table::role_named(std::string_view name) const {
  return roles_.get_other(fold(name));
}
model::acl_binding_rule_ptr acl_table::binding_rule(std::string_view id) const {
  return binding_rules_.get(fold(id));
}
model::acl_auth_method_ptr acl_table::auth_method(std::string_view name) const {
  return auth_methods_.get(fold(name));
}

std::vector<model::acl_binding_rule_ptr>
acl_table::rules_of(std::string_view auth_method) const {
  return binding_rules_.all([&](auto& one) {
    return model::equal_folded(one.auth_method, auth_method);
  });
}

bool acl_table::has_expired(wall_ns now) const {
  bool found = false;
  by_end_.each("", [&](auto&, auto& one) {
    PRAETOR_ASSERT(one->expires > 0);
    found = one->expires <= now;
    return false;
  });
  return found;
}

std::vector<model::acl_token_ptr> acl_table::expired_tokens(wall_ns now) const {
  std::vector<model::acl_token_ptr> expired;
  by_end_.each("", [&](auto&, auto& token) {
    if (token->expires > now)
      return false;
    expired.push_back(token);
    return true;
  });
  return expired;
}

model::acl_records acl_table::all(model::acl_kind kind) const {
  return find({.kind = query_kind::acl_list, .acl = kind});
}

model::acl_records acl_table::find(const model::read_query& query) const {
  model::acl_records out;
  out.kind = query.acl;
  bool is_list = query.kind == query_kind::acl_list;
  linked_to wanted{query};
  auto& name = query.name;
  switch (query.acl) {
  case acl_kind::token:
    out.tokens = is_list ? tokens_.all(wanted) : list_of(token(name));
    break;
  case acl_kind::token_of_secret:
  case acl_kind::legacy_token:
    out.tokens = is_list ? tokens_.all(wanted) : list_of(token_of_secret(name));
    break;
  case acl_kind::policy:
    out.policies =
        is_list ? policies_.all(wanted) : list_of(linkable_policy({name, ""}));
    break;
  case acl_kind::policy_or_template:
    out.policies = is_list ? policies_.all(wanted) : list_of(policy(name));
    break;
  case acl_kind::custom_template:
    out.policies = list_of(custom_template(name));
    break;
  case acl_kind::policy_of_name:
    out.policies = list_of(linkable_policy({"", name}));
    break;
  case acl_kind::role:
    out.roles = is_list ? roles_.all(wanted) : list_of(role(name));
    break;
  case acl_kind::role_of_name:
    out.roles = list_of(role_named(name));
    break;
  case acl_kind::binding_rule:
    out.binding_rules =
        is_list ? binding_rules_.all(wanted) : list_of(binding_rule(name));
    break;
  case acl_kind::auth_method:
    out.auth_methods =
        is_list ? auth_methods_.all(wanted) : list_of(auth_method(name));
    break;
  }
  if (query.with_links)
    add_links(*this, out);
  auto name_policies = [&](const model::acl_grants& grants) {
    for (auto& id : grants.policies)
      if (auto found = policy(id))
        out.policy_names[id] = found->name;
  };
  for (auto& one : out.tokens) {
    name_policies(one->grants);
    for (auto& id : one->roles)
      if (auto found = role(id))
        out.role_names[id] = found->name;
  }
  for (auto& one : out.roles)
    name_policies(one->grants);
  return out;
}

modify_index acl_table::index_of(const model::read_query& query) const {
  switch (query.acl) {
  case acl_kind::token:
  case acl_kind::token_of_secret:
  case acl_kind::legacy_token:
    return std::max({indexes_.tokens, indexes_.policies, indexes_.roles});
  case acl_kind::policy:
  case acl_kind::policy_of_name:
  case acl_kind::custom_template:
  case acl_kind::policy_or_template:
    return indexes_.policies;
  case acl_kind::role:
  case acl_kind::role_of_name:
    return std::max(indexes_.roles, indexes_.policies);
  case acl_kind::binding_rule:
    return indexes_.binding_rules;
  case acl_kind::auth_method:
    return indexes_.auth_methods;
  }
  return 0;
}

modify_index acl_table::changed() const {
  return std::max({indexes_.tokens, indexes_.policies, indexes_.roles,
                   indexes_.binding_rules, indexes_.auth_methods,
                   indexes_.bootstrap});
}

// -- adding and removing records ----------------------------------------------

void acl_table::put(model::acl_token_ptr record) {
  if (auto old = token(record->accessor))
    drop(*old);
  tokens_.put(fold(record->accessor), record->secret, record);
  if (record->expires > 0)
    by_end_.put(end_key(*record), record);
}
void acl_table::put(model::acl_policy_ptr record) {
  if (auto old = policy(record->id))
    drop(*old);
  policies_.put(fold(record->id), fold(record->name), record);
}
void acl_table::put(model::acl_role_ptr record) {
  if (auto old = role(record->id))
    drop(*old);
  roles_.put(fold(record->id), fold(record->name), record);
}
void acl_table::put(model::acl_binding_rule_ptr record) {
  binding_rules_.put(fold(record->id), "", record);
}
void acl_table::put(model::acl_auth_method_ptr record) {
  auth_methods_.put(fold(record->name), "", record);
}

void acl_table::drop(const model::acl_token& record) {
  PRAETOR_ASSERT(token(record.accessor));
  if (record.expires > 0)
    by_end_.erase(end_key(record));
  tokens_.erase(fold(record.accessor), std::string(record.secret));
}
void acl_table::drop(const model::acl_policy& record) {
  PRAETOR_ASSERT(policy(record.id));
  policies_.erase(fold(record.id), fold(record.name));
}
void acl_table::drop(const model::acl_role& record) {
  PRAETOR_ASSERT(role(record.id));
  roles_.erase(fold(record.id), fold(record.name));
}
void acl_table::drop(const model::acl_binding_rule& record) {
  PRAETOR_ASSERT(binding_rule(record.id));
  binding_rules_.erase(fold(record.id), "");
}
void acl_table::drop(const model::acl_auth_method& record) {
  PRAETOR_ASSERT(auth_method(record.name));
  auth_methods_.erase(fold(record.name), "");
}

// -- hashes -------------------------------------------------------------------

namespace {

std::string text_of(const model::acl_grants& grants,
                    const std::vector<std::string>& roles) {
  std::string text;
  for (auto& id : grants.policies)
    text += id;
  for (auto& id : roles)
    text += id;
  for (auto& one : grants.services) {
    text += one.service;
    for (auto& name : one.datacenters)
      text += name;
  }
  for (auto& one : grants.nodes)
    text += one.node + one.datacenter;
  for (auto& link : grants.templates) {
    text += link.id + link.name + packed_variables(link.variables);
    for (auto& name : link.datacenters)
      text += name;
  }
  return text;
}

} // namespace

std::string hash_of(const model::acl_token& of) {
  return blake2b_256(of.description + of.type + of.rules +
                     (of.local ? "local" : "global") +
                     text_of(of.grants, of.roles));
}

std::string hash_of(const model::acl_policy& of) {
  auto text = of.name + of.description + of.rules;
  for (auto& name : of.datacenters)
    text += name;
  return blake2b_256(text);
}

std::string hash_of(const model::acl_role& of) {
  return blake2b_256(of.name + of.description + text_of(of.grants, {}));
}

} // namespace praetor::storage
