#include "storage/consul/log_records.hpp"

#include "protocol/base/ascii.hpp"
#include "protocol/base/assert.hpp"
#include "protocol/model/query.hpp"
#include "storage/consul/fields.hpp"
#include "storage/consul/mesh.hpp"
#include "storage/consul/records.hpp"

#include <algorithm>

namespace praetor::storage {
namespace {

template <class Record>
status restore_all(acl_table& table,
                   const std::map<std::string, Record>& records) {
  for (auto& [key, one] : records)
    if (auto ok = table.restore(one); !ok)
      return ok;
  return {};
}

} // namespace

consul_acl_log::consul_acl_log(const acl_table& begin)
    : indexes_(begin.indexes()) {
  using model::acl_kind;
  for (auto& one : begin.all(acl_kind::token).tokens)
    tokens_[one->secret] = *one;
  for (auto& one : begin.all(acl_kind::policy).policies)
    policies_[model::fold(one->id)] = *one;
  for (auto& one : begin.all(acl_kind::role).roles)
    roles_[model::fold(one->id)] = *one;
  for (auto& one : begin.all(acl_kind::binding_rule).binding_rules)
    binding_rules_[model::fold(one->id)] = *one;
  for (auto& one : begin.all(acl_kind::auth_method).auth_methods)
    auth_methods_[model::fold(one->name)] = *one;
}

template <class Record>
void consul_acl_log::put(by_key<Record>& into, const std::string& key,
                         Record made, modify_index& changed) {
  PRAETOR_ASSERT(at_ > 0 && changed <= at_);
  auto old = into.find(key);
  made.created = old == into.end() ? at_ : old->second.created;
  made.modified = at_;
  changed = at_;
  into[key] = std::move(made);
}

template <class Record>
void consul_acl_log::remove(by_key<Record>& from,
                            const std::vector<std::string>& keys,
                            modify_index& changed) {
  PRAETOR_ASSERT(changed <= at_);
  for (auto& key : keys)
    if (from.erase(model::fold(key)) > 0)
      changed = at_;
}

void consul_acl_log::put_token(model::acl_token made) {
  auto secret = made.secret;
  put(tokens_, secret, std::move(made), indexes_.tokens);
}

// A reset needs the index of the last bootstrap.
void consul_acl_log::bootstrap(const value& request) {
  if (indexes_.bootstrap != 0 &&
      request.number("ResetIndex") != indexes_.bootstrap)
    return;
  put_token(consul_token(part(request, "Token")));
  PRAETOR_ASSERT(indexes_.bootstrap < at_);
  indexes_.bootstrap = at_;
}

// The interface before release 1.4, which knows tokens by their secrets.
void consul_acl_log::apply_legacy(const value& request) {
  auto& from = part(request, "ACL");
  auto what = request.text("Op");
  auto secret = from.text("ID");
  if (what == "delete") {
    if (tokens_.erase(secret) > 0)
      indexes_.tokens = at_;
    return;
  }
  if (what != "set" && what != "force-set" && what != "bootstrap-now")
    return;
  auto old = tokens_.find(secret);
  model::acl_token made;
  made.secret = secret;
  made.accessor =
      old == tokens_.end() ? uuid_from(secret) : old->second.accessor;
  made.description = from.text("Name");
  made.type = from.text("Type");
  made.rules = from.text("Rules");
  put_token(std::move(made));
  if (what == "bootstrap-now")
    indexes_.bootstrap = at_;
}

void consul_acl_log::remove_tokens(const std::vector<std::string>& accessors) {
  auto count = std::erase_if(tokens_, [&](auto& one) {
    return std::any_of(accessors.begin(), accessors.end(), [&](auto& id) {
      return model::equal_folded(id, one.second.accessor);
    });
  });
  if (count > 0)
    indexes_.tokens = at_;
}

// Its rules and the tokens that it has issued go with a method.
void consul_acl_log::remove_methods(const std::vector<std::string>& names) {
  remove(auth_methods_, names, indexes_.auth_methods);
  auto is_of_method = [&](auto& one) {
    return std::any_of(names.begin(), names.end(), [&](auto& name) {
      return model::equal_folded(name, one.second.auth_method);
    });
  };
  if (std::erase_if(binding_rules_, is_of_method) > 0)
    indexes_.binding_rules = at_;
  if (std::erase_if(tokens_, is_of_method) > 0)
    indexes_.tokens = at_;
}

bool consul_acl_log::apply(modify_index at, consul_kind kind,
                           const value& request) {
  PRAETOR_ASSERT(at > at_);
  at_ = at;
  switch (kind) {
  case consul_kind::legacy_acl:
    apply_legacy(request);
    return true;
  case consul_kind::acl_bootstrap:
    bootstrap(request);
    return true;
  case consul_kind::acl_token:
    for (auto& one : request.items("Tokens"))
      put_token(consul_token(one));
    return true;
  case consul_kind::acl_policy:
    for (auto& one : request.items("Policies"))
      put(policies_, model::fold(one.text("ID")), consul_policy(one),
          indexes_.policies);
    return true;
  case consul_kind::acl_role:
    for (auto& one : request.items("Roles"))
      put(roles_, model::fold(one.text("ID")), consul_role(one),
          indexes_.roles);
    return true;
  case consul_kind::acl_binding_rule:
    for (auto& one : request.items("BindingRules"))
      put(binding_rules_, model::fold(one.text("ID")), consul_binding_rule(one),
          indexes_.binding_rules);
    return true;
  case consul_kind::acl_auth_method:
    for (auto& one : request.items("AuthMethods"))
      put(auth_methods_, model::fold(one.text("Name")), consul_auth_method(one),
          indexes_.auth_methods);
    return true;
  case consul_kind::acl_token_removal:
    remove_tokens(texts(request, "TokenIDs"));
    return true;
  case consul_kind::acl_policy_removal:
    remove(policies_, texts(request, "PolicyIDs"), indexes_.policies);
    return true;
  case consul_kind::acl_role_removal:
    remove(roles_, texts(request, "RoleIDs"), indexes_.roles);
    return true;
  case consul_kind::acl_binding_rule_removal:
    remove(binding_rules_, texts(request, "BindingRuleIDs"),
           indexes_.binding_rules);
    return true;
  case consul_kind::acl_auth_method_removal:
    remove_methods(texts(request, "AuthMethodNames"));
    return true;
  default:
    return false;
  }
}

result<acl_table>
consul_acl_log::finish(std::map<std::string, std::uint64_t>& left_out) && {
  auto count = std::erase_if(binding_rules_, [&](auto& one) {
    return !auth_methods_.contains(model::fold(one.second.auth_method));
  });
  if (count > 0)
    left_out[lone_rules] += count;
  acl_table made;
  made.restore(indexes_);
  // A binding rule comes after its method.
  for (auto ok : {restore_all(made, tokens_), restore_all(made, policies_),
                  restore_all(made, roles_), restore_all(made, auth_methods_),
                  restore_all(made, binding_rules_)})
    if (!ok)
      return ok.failure();
  return made;
}

// -- the certificate authority -----------------------------------------------

consul_authority_log::consul_authority_log(model::mesh_authority_ptr begin) {
  if (!begin)
    return;
  made_ = *begin;
  for (auto& root : made_.roots)
    keys_[root.certificate] = root.private_key;
}

void consul_authority_log::set_configuration(modify_index at,
                                             const value& from) {
  auto expected = from.number("ModifyIndex");
  if (expected != 0 && expected != made_.modified)
    return;
  consul_authority read;
  read.take_configuration(from);
  auto given = std::move(read).taken();
  made_.provider = given.provider;
  made_.config_json = given.config_json;
  made_.without_cross_signing = given.without_cross_signing;
  if (!given.cluster_id.empty())
    made_.cluster_id = given.cluster_id;
  if (made_.created == 0)
    made_.created = at;
  made_.modified = at;
}

// The new list replaces the old one if that is the one which it was made from.
void consul_authority_log::set_roots(modify_index at, const value& request) {
  if (request.number("Index") != made_.roots_changed)
    return;
  consul_authority read;
  for (auto& one : request.items("Roots"))
    read.take_root(one);
  auto next = std::move(read).taken().roots;
  for (auto& root : next) {
    root.created = root.modified = at;
    for (auto& old : made_.roots)
      if (old.id == root.id)
        root.created = old.created;
  }
  made_.roots = std::move(next);
  made_.roots_changed = at;
}

void consul_authority_log::apply(modify_index at, const value& request) {
  PRAETOR_ASSERT(at > made_.modified && at > made_.roots_changed);
  auto what = request.text("Op");
  if (what == "set-config" || what == "set-roots-config")
    set_configuration(at, part(request, "Config"));
  if (what == "set-roots" || what == "set-roots-config")
    set_roots(at, request);
  auto& keys = part(request, "ProviderState");
  if (what == "set-provider-state" && !keys.text("PrivateKey").empty())
    keys_[keys.text("RootCert")] = keys.text("PrivateKey");
}

model::mesh_authority_ptr consul_authority_log::finish() && {
  for (auto& root : made_.roots)
    for (const auto& [certificate, key] : keys_)
      if (trimmed(certificate) == trimmed(root.certificate))
        root.private_key = key;
  std::sort(made_.roots.begin(), made_.roots.end(),
            [](auto& a, auto& b) { return a.id < b.id; });
  auto* active = made_.active();
  if (made_.cluster_id.empty() || made_.modified == 0 || !active ||
      (active->private_key.empty() && made_.provider != "vault"))
    return nullptr;
  return std::make_shared<const model::mesh_authority>(std::move(made_));
}

} // namespace praetor::storage
