#pragma once

// The fields of ACL records, in the words of fields.hpp. Points in time are
// nanoseconds since 1970; JSON has them as text.

#include "protocol/model/acl/acl.hpp"
#include "protocol/model/later_fields.hpp"

namespace praetor::model {

// Links to other records. The records hold ids; JSON has names as well, and
// clients may give either.
template <class T>
struct policy_links {
  T& ids;
};
template <class T>
struct role_links {
  T& ids;
};

template <class Archive, class T>
void describe(archive::plain<Archive>& v, role_links<T>& x) {
  v.value(x.ids);
}

template <class V, is_a<acl_link> T>
void describe(V& v, T& x) {
  auto& [id, name] = x;
  v.field("ID", id, blank::shown);
  v.field("Name", name, blank::shown);
}

template <class V, is_a<service_identity> T>
void describe(V& v, T& x) {
  auto& [service, datacenters] = x;
  v.field("ServiceName", service, blank::shown);
  v.field("Datacenters", datacenters, blank::left_out);
}

template <class V, is_a<node_identity> T>
void describe(V& v, T& x) {
  auto& [node, datacenter] = x;
  v.field("NodeName", node, blank::shown);
  v.field("Datacenter", datacenter, blank::shown);
}

template <class V, is_a<template_variables> T>
void describe(V& v, T& x) {
  auto& [name, others] = x;
  // Consul's API and its snapshots spell this field differently.
  if constexpr (requires { v.json; }) {
    v.field("name", name, blank::left_out);
    for (const auto& [variable, value] : others) {
      v.json.key_text(variable);
      v.json.string(value);
    }
  } else {
    v.field("Name", name, blank::left_out); // see `packed_variables`
  }
}

template <class V, is_a<templated_policy> T>
void describe(V& v, T& x) {
  auto& [name, variables, datacenters, id] = x;
  v.field("TemplateID", id, blank::left_out);
  v.field("TemplateName", name, blank::left_out);
  v.field("TemplateVariables", variables, blank::left_out);
  v.field("Datacenters", datacenters, blank::left_out);
}

/// The log and snapshots store templated policies among the policy IDs.
void stored_policies(archive::plain<archive::writer>& out,
                     const acl_grants& grants);
void stored_policies(archive::plain<archive::reader>& in, acl_grants& grants);

/// The log and snapshots store the bind variables after the bind name.
void stored_bind_name(archive::plain<archive::writer>& out,
                      const acl_binding_rule& rule);
void stored_bind_name(archive::plain<archive::reader>& in,
                      acl_binding_rule& rule);

template <class V, is_a<acl_grants> T>
void describe_policies(V& v, T& x) {
  if constexpr (requires { V::is_in_log_order; })
    stored_policies(v, x);
  else
    v.field("Policies", policy_links{x.policies}, blank::left_out);
}

/// The grants of a token or role, without its policies.
template <class V, is_a<acl_grants> T>
void describe_identities(V& v, T& x) {
  auto& [policies, services, nodes, templates] = x;
  v.field("ServiceIdentities", services, blank::left_out);
  v.field("NodeIdentities", nodes, blank::left_out);
  if constexpr (!requires { V::is_in_log_order; })
    v.field("TemplatedPolicies", templates, blank::left_out);
}

template <class V, class Hash, class Index>
void describe_end(V& v, Hash& hash, Index& created, Index& modified) {
  v.field("Hash", binary_text{hash}, blank::shown);
  v.field("CreateIndex", created, blank::shown);
  v.field("ModifyIndex", modified, blank::shown);
}

template <class V, is_a<acl_token> T>
void describe(V& v, T& x) {
  auto& [accessor, secret, description, grants, roles, local, method, expires,
         made, type, rules, hash, created, modified, title, datacenter, user] =
      x;
  v.field("AccessorID", accessor, blank::shown);
  v.field("SecretID", secret_text{secret}, blank::shown);
  field_with_later(v, "Description", description, blank::shown, title,
                   datacenter, user);
  if constexpr (!requires { V::is_in_log_order; })
    v.field("Name", title, blank::left_out);
  describe_policies(v, grants);
  swapped(
      v, [&] { describe_identities(v, x.grants); },
      [&] { v.field("Roles", role_links{x.roles}, blank::left_out); });
  swapped(
      v,
      [&] {
        v.field("Local", x.local, blank::shown);
        v.field("AuthMethod", x.auth_method, blank::left_out);
        v.field("ExpirationTime", x.expires, blank::left_out);
        v.field("CreateTime", x.made, blank::shown);
        v.unseen("Type", x.type);
      },
      [&] { v.detail("Rules", x.rules, blank::left_out); });
  describe_end(v, hash, created, modified);
}

template <class V, is_a<acl_policy> T>
void describe(V& v, T& x) {
  auto& [id, name, description, rules, datacenters, hash, created, modified] =
      x;
  v.field("ID", id, blank::shown);
  v.field("Name", name, blank::shown);
  v.field("Description", description, blank::shown);
  v.detail("Rules", rules, blank::shown);
  v.field("Datacenters", datacenters, blank::null_in_lists);
  describe_end(v, hash, created, modified);
}

template <class V, is_a<acl_role> T>
void describe(V& v, T& x) {
  auto& [id, name, description, grants, hash, created, modified] = x;
  v.field("ID", id, blank::shown);
  v.field("Name", name, blank::shown);
  v.field("Description", description, blank::shown);
  describe_policies(v, grants);
  describe_identities(v, grants);
  describe_end(v, hash, created, modified);
}

template <class V, is_a<acl_binding_rule> T>
void describe(V& v, T& x) {
  auto& [id, description, method, selector, type, name, created, modified,
         variables] = x;
  v.field("ID", id, blank::shown);
  v.field("Description", description, blank::shown);
  v.field("AuthMethod", method, blank::shown);
  v.field("Selector", selector, blank::shown);
  v.field("BindType", type, blank::shown);
  if constexpr (requires { V::is_in_log_order; }) {
    stored_bind_name(v, x);
  } else {
    v.field("BindName", name, blank::shown);
    v.field("BindVars", variables, blank::left_out);
  }
  v.field("CreateIndex", created, blank::shown);
  v.field("ModifyIndex", modified, blank::shown);
}

template <class V, is_a<acl_auth_method> T>
void describe(V& v, T& x) {
  auto& [name, type, display_name, description, max_ttl, locality, config,
         created, modified, state_key] = x;
  swapped(
      v,
      [&] {
        v.field("Name", x.name, blank::shown);
        v.field("Type", x.type, blank::shown);
        v.field("DisplayName", x.display_name, blank::left_out);
        v.field("Description", x.description, blank::left_out);
      },
      [&] { v.field("MaxTokenTTL", x.max_token_ttl, blank::left_out); });
  v.field("TokenLocality", locality, blank::left_out);
  if constexpr (requires { V::is_in_log_order; })
    later::field(v, config, state_key);
  else
    v.detail("Config", object_text{config}, blank::shown);
  v.field("CreateIndex", created, blank::shown);
  v.field("ModifyIndex", modified, blank::shown);
}

} // namespace praetor::model
