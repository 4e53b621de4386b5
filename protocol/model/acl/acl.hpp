#pragma once

// ACL records: tokens, the policies and roles that they link to, and auth
// methods, which exchange other credentials for tokens. Links are ids, because
// names may change. Texts are those of Consul's API.

#include "protocol/base/ids.hpp"
#include "protocol/base/time.hpp"
#include "protocol/base/wall_time.hpp"

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace praetor::model {

/// A link to another record, as clients give it: by id, or else by name.
struct acl_link {
  std::string id;
  std::string name;
  friend bool operator==(const acl_link&, const acl_link&) = default;
};

/// Grants the rights that an instance of this service needs, in some
/// datacenters or in all.
struct service_identity {
  std::string service;
  std::vector<std::string> datacenters;
  friend bool operator==(const service_identity&,
                         const service_identity&) = default;
};

/// Grants the rights that the agent of this node needs.
struct node_identity {
  std::string node;
  std::string datacenter;
  friend bool operator==(const node_identity&, const node_identity&) = default;
};

struct template_variables {
  std::string name;
  /// The other variables of a custom template, by lower-case name.
  std::map<std::string, std::string> others = {};
  friend bool operator==(const template_variables&,
                         const template_variables&) = default;
};

/// Grants the rules of a template (acl_templates.hpp).
struct templated_policy {
  std::string name;
  std::optional<template_variables> variables = {};
  std::vector<std::string> datacenters = {}; // empty: all
  std::string id = {};                       // of the template
  friend bool operator==(const templated_policy&,
                         const templated_policy&) = default;
};

/// The sources of the rights of a token or role.
struct acl_grants {
  std::vector<std::string> policies; // ids
  std::vector<service_identity> services;
  std::vector<node_identity> nodes;
  std::vector<templated_policy> templates = {};
  friend bool operator==(const acl_grants&, const acl_grants&) = default;
};

struct acl_token {
  std::string accessor; // public id, by which the token is managed
  std::string secret;   // the secret that requests carry
  std::string description;
  acl_grants grants;
  std::vector<std::string> roles; // ids
  bool local = false;             // valid in one datacenter only
  std::string auth_method;        // the auth method that issued it, or empty
  wall_ns expires = 0;            // 0: never
  wall_ns made = 0;
  std::string type;  // legacy API: "client", "management" or empty
  std::string rules; // legacy API: the rules of a client token
  std::string hash;  // of the fields that may change
  modify_index created = 0;
  modify_index modified = 0;
  std::string name; // for people, as the description
  /// The datacenter of a local token. Empty: the one that stores the token.
  std::string datacenter = {};
  /// The person whom an OIDC provider has authenticated. No request can set it.
  std::string user = {};
  friend bool operator==(const acl_token&, const acl_token&) = default;
};

/// In a secondary datacenter, all other tokens are replicas.
inline bool is_own_token(const acl_token& token) {
  return token.local && token.datacenter.empty();
}

/// Also stores a custom template, under a reserved name (acl_templates.hpp).
struct acl_policy {
  std::string id;
  std::string name;
  std::string description;
  std::string rules;
  std::vector<std::string> datacenters; // empty: all
  std::string hash;
  modify_index created = 0;
  modify_index modified = 0;
  friend bool operator==(const acl_policy&, const acl_policy&) = default;
};

struct acl_role {
  std::string id;
  std::string name;
  std::string description;
  acl_grants grants;
  std::string hash;
  modify_index created = 0;
  modify_index modified = 0;
  friend bool operator==(const acl_role&, const acl_role&) = default;
};

inline constexpr const char* template_bind_type = "templated-policy";

/// Gives rights to logins whose credentials an auth method has accepted.
struct acl_binding_rule {
  std::string id;
  std::string description;
  std::string auth_method;
  std::string selector; // filter expression over the login's identity
  std::string bind_type;
  std::string bind_name; // may refer to the identity
  modify_index created = 0;
  modify_index modified = 0;
  /// Only with `template_bind_type`. The values may refer to the identity.
  std::optional<template_variables> bind_variables = {};
  friend bool operator==(const acl_binding_rule&,
                         const acl_binding_rule&) = default;
};

inline constexpr const char* oidc_method_type = "oidc";

struct acl_auth_method {
  std::string name;
  std::string type;
  std::string display_name;
  std::string description;
  span max_token_ttl{}; // 0: 12 hours for `oidc`, else no limit
  std::string token_locality;
  std::string config_json;
  modify_index created = 0;
  modify_index modified = 0;
  /// Signs the `state` of OIDC logins. The API never returns it. It is empty
  /// for other types, and for a method that was imported from Consul.
  std::string state_key = {};
  friend bool operator==(const acl_auth_method&,
                         const acl_auth_method&) = default;
};

/// Built-in records, which always exist.
inline constexpr const char* management_policy_id =
    "00000000-0000-0000-0000-000000000001";
inline constexpr const char* read_only_policy_id =
    "00000000-0000-0000-0000-000000000002";
inline constexpr const char* anonymous_token_id =
    "00000000-0000-0000-0000-000000000002";
inline constexpr const char* reserved_id_prefix =
    "00000000-0000-0000-0000-0000000000";
/// The secret of the anonymous token, whose rights apply to requests without a
/// token.
inline constexpr const char* anonymous_secret = "anonymous";

/// The shortest and the longest lifetime of a token that expires. See also
/// `token_ttl_limit`.
inline constexpr span token_ttl_min = std::chrono::minutes(1);
inline constexpr span token_ttl_max = std::chrono::hours(24);

// -- changes ------------------------------------------------------------------

/// The `modified` of a policy or binding rule that needs the wider rules of
/// builtin_policies.hpp. The same text without it stays refused, so that a
/// stored log replays to the same state.
inline constexpr modify_index by_later_rules = ~modify_index{0};
/// The `modified` of a token, auth method or binding rule that is written
/// under the current rules (acl_markers.hpp).
inline constexpr modify_index by_current_rules = by_later_rules - 1;
/// The `modified` of a policy that is written as a custom template.
inline constexpr modify_index by_template_rules = by_later_rules - 8;

/// The longest token lifetime in a command whose record has this `modified`.
/// 200 years keep expiration times within the range of `wall_ns`.
constexpr span token_ttl_limit(modify_index modified) {
  return modified == by_current_rules ? std::chrono::hours(200 * 365 * 24)
                                      : token_ttl_max;
}

/// Creates a token, or replaces the one with its accessor. The node that
/// proposes the command sets its times.
struct acl_token_put {
  enum class kind : std::uint8_t {
    create,
    update,
    login,     // by an auth method: must have some rights
    bootstrap, // the first token, or another one with `reset_index`
    legacy,    // by the legacy API, which identifies tokens by secret
    clone,     // with the rights of another token
  };
  acl_token token;
  kind how = kind::create;
  span ttl{}; // lifetime of a new token; not with `token.expires`
  wall_ns now = 0;
  /// The accessor of the token to clone, the old secret, or the ID of an OIDC
  /// login, which is accepted only once.
  std::string source;
  /// Links to policies and roles. They are resolved when the command is
  /// applied, so `token` itself has none.
  std::vector<acl_link> policies;
  std::vector<acl_link> roles;
  modify_index reset_index = 0;
  friend bool operator==(const acl_token_put&, const acl_token_put&) = default;
};

/// Removes a record of any kind.
struct acl_remove {
  enum class kind : std::uint8_t {
    token,
    login_token,  // logout: by its secret, which the holder knows
    legacy_token, // by its secret
    policy,
    role,
    binding_rule,
    auth_method,
    expired_tokens, // as of `now`
  };
  kind what = kind::token;
  std::string id;     // or name
  std::string secret; // of the requester, who cannot remove its own token
  wall_ns now = 0;
  friend bool operator==(const acl_remove&, const acl_remove&) = default;
};

struct acl_policy_put {
  acl_policy policy;
  bool must_exist = false;
  friend bool operator==(const acl_policy_put&,
                         const acl_policy_put&) = default;
};

struct acl_role_put {
  acl_role role;
  std::vector<acl_link> policies; // like those of a token
  bool must_exist = false;
  friend bool operator==(const acl_role_put&, const acl_role_put&) = default;
};

struct acl_binding_rule_put {
  acl_binding_rule rule;
  bool must_exist = false;
  friend bool operator==(const acl_binding_rule_put&,
                         const acl_binding_rule_put&) = default;
};

struct acl_auth_method_put {
  acl_auth_method method;
  /// An error in the method's configuration. It is reported only if everything
  /// else is valid.
  std::string fault;
  friend bool operator==(const acl_auth_method_put&,
                         const acl_auth_method_put&) = default;
};

/// Creates the records that a cluster starts with: the management policy, the
/// anonymous token, and the master token if one is configured.
struct acl_begin {
  std::string master_secret;
  std::string master_accessor;
  wall_ns now = 0;
  friend bool operator==(const acl_begin&, const acl_begin&) = default;
};

/// Where a secondary datacenter's auth methods, binding rules and local tokens
/// are stored. Until that is decided, they are in the primary.
enum class login_home : std::uint8_t { undecided, primary, local };

/// Changes the `login_home` of a secondary datacenter, unless it is `local`.
struct login_home_set {
  enum class kind : std::uint8_t {
    use_primary,
    start,   // ignored if the datacenter may have used the primary's methods
    inherit, // also stores these records of the primary
  };
  kind how = kind::use_primary;
  std::vector<acl_auth_method> methods = {};
  std::vector<acl_binding_rule> rules = {};
  bool operator==(const login_home_set&) const = default;
};

// -- reads --------------------------------------------------------------------

using acl_token_ptr = std::shared_ptr<const acl_token>;
using acl_policy_ptr = std::shared_ptr<const acl_policy>;
using acl_role_ptr = std::shared_ptr<const acl_role>;
using acl_binding_rule_ptr = std::shared_ptr<const acl_binding_rule>;
using acl_auth_method_ptr = std::shared_ptr<const acl_auth_method>;

/// Which records to read.
enum class acl_kind : std::uint8_t {
  token,
  token_of_secret, // by its secret, for its holder
  legacy_token,    // the same in the legacy form, for everybody
  policy,
  policy_of_name,
  role,
  role_of_name,
  binding_rule,
  auth_method,
  custom_template,    // by name
  policy_or_template, // for replication and restores
};

/// The kind of record that the listed tokens and roles must link to.
enum class acl_selector : std::uint8_t {
  any,
  policy,
  role,
  auth_method,
  service, // by an identity of that name
};

/// Records of one kind, with the names of the records that they link to. A link
/// without a name leads to a record that was removed.
struct acl_records {
  acl_kind kind = acl_kind::token;
  std::vector<acl_token_ptr> tokens;
  std::vector<acl_policy_ptr> policies;
  std::vector<acl_role_ptr> roles;
  std::vector<acl_binding_rule_ptr> binding_rules;
  std::vector<acl_auth_method_ptr> auth_methods;
  std::map<std::string, std::string> policy_names; // by id
  std::map<std::string, std::string> role_names;
  bool hides_secrets = false;
  std::map<std::string, acl_policy_ptr> linked_templates = {}; // by id
};

} // namespace praetor::model
