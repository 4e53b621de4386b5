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
  a.time(ttl);
  a.wide(now);
  a.text(source);
  a.list(policies, as_fields);
  a.list(roles, as_fields);
  a.number(reset_index);
}

template <class Archive, is_a<acl_policy_put> T>
void fields(Archive& a, T& x) {
  auto& [policy, must_exist] = x;
  fields(a, policy);
  a.flag(must_exist);
}

template <class Archive, is_a<acl_role_put> T>
void fields(Archive& a, T& x) {
  auto& [role, policies, must_exist] = x;
  fields(a, role);
  a.list(policies, as_fields);
  a.flag(must_exist);
}

template <class Archive, is_a<acl_binding_rule_put> T>
void fields(Archive& a, T& x) {
  auto& [rule, must_exist] = x;
  fields(a, rule);
  a.flag(must_exist);
}

template <class Archive, is_a<acl_auth_method_put> T>
void fields(Archive& a, T& x) {
  auto& [method, fault] = x;
  fields(a, method);
  a.text(fault);
}

template <class Archive, is_a<acl_remove> T>
void fields(Archive& a, T& x) {
  auto& [what, id, secret, now] = x;
  a.small(what, acl_remove::kind::expired_tokens);
  a.text(id);
  a.text(secret);
  a.wide(now);
}

template <class Archive, is_a<acl_begin> T>
void fields(Archive& a, T& x) {
  auto& [secret, accessor, now] = x;
  a.text(secret);
  a.text(accessor);
  a.wide(now);
}

} // namespace praetor::model::archive
