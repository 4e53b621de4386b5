#pragma once

// The serialization of ACL records and of the commands that change them, as in
// archive.hpp.

#include "protocol/model/acl/acl_fields.hpp"

namespace praetor::model::archive {

template <class Archive, is_a<acl_token_put> T>
void fields(Archive& a, T& x) {
  auto& [token, how, ttl, now, source, policies, roles, reset_index] = x;
  fields(a, token);
  a.small(how, acl_token_put::kind::clone);
  in_order(a, ttl, now, source, policies, roles, reset_index);
}

template <class Archive, is_a<acl_policy_put> T>
void fields(Archive& a, T& x) {
  auto& [policy, must_exist] = x;
  in_order(a, policy, must_exist);
}

template <class Archive, is_a<acl_role_put> T>
void fields(Archive& a, T& x) {
  auto& [role, policies, must_exist] = x;
  in_order(a, role, policies, must_exist);
}

template <class Archive, is_a<acl_binding_rule_put> T>
void fields(Archive& a, T& x) {
  auto& [rule, must_exist] = x;
  in_order(a, rule, must_exist);
}

template <class Archive, is_a<acl_auth_method_put> T>
void fields(Archive& a, T& x) {
  auto& [method, fault] = x;
  in_order(a, method, fault);
}

template <class Archive, is_a<acl_remove> T>
void fields(Archive& a, T& x) {
  auto& [what, id, secret, now] = x;
  a.small(what, acl_remove::kind::expired_tokens);
  in_order(a, id, secret, now);
}

template <class Archive, is_a<acl_begin> T>
void fields(Archive& a, T& x) {
  auto& [secret, accessor, now] = x;
  in_order(a, secret, accessor, now);
}

template <class Archive, is_a<login_home_set> T>
void fields(Archive& a, T& x) {
  auto& [how, methods, rules] = x;
  a.small(how, login_home_set::kind::inherit);
  in_order(a, methods, rules);
}

} // namespace praetor::model::archive
