#pragma once

// Binding rules: the rights of a login whose credentials an auth method has
// accepted. Selectors are filter expressions over `value.NAME` and `list.NAME`.
// Bind names may contain values: "${value.NAME}".

#include "protocol/base/result.hpp"
#include "protocol/model/acl/acl.hpp"
#include "protocol/model/text_pattern.hpp"

namespace praetor::model {

/// The identity of a login: the values and lists that its auth method reports,
/// by the names in the method's configuration.
struct acl_identity {
  std::map<std::string, std::string> values;
  std::map<std::string, std::vector<std::string>> lists;
  /// Whether the values are those of an account of Kubernetes, which rules know
  /// as "serviceaccount.NAME".
  bool is_service_account = false;
  /// Mapped names whose claim the login lacks. Selectors do not see them; bind
  /// names interpolate them as empty strings, as in Consul.
  std::vector<std::string> absent_values;
  /// Fields such as "list.groups" whose content is unknown, with the reason. A
  /// rule that uses one fails the login, since it might exclude the user.
  std::map<std::string, std::string> unknown_fields = {};
};

/// An identity with all names that the method can provide, and no values.
acl_identity blank_identity(const acl_auth_method& method);

/// Errors are worded as Consul's. Regular expressions in the selector are not
/// checked: applying the log uses this.
status check_binding(const acl_binding_rule& rule, const acl_identity& blank);
/// Checks a rule of `template_bind_type` before it is proposed. Applying the
/// log must not depend on the templates that a release knows.
status check_template_binding(const acl_binding_rule& rule, acl_identity blank);
/// The link that such a rule gives to a login.
result<templated_policy> template_for(const acl_binding_rule& rule,
                                      const acl_identity& who);
/// Checks a selector with its regular expressions, before its rule enters the
/// log.
status check_selector(const std::string& selector, pattern_compiler compile);
/// Evaluates a selector; fails if it is invalid.
result<bool> matches_selector(std::string_view expression,
                              const acl_identity& identity,
                              pattern_compiler compile);

/// The rights of a login. Roles and policies are given by name, and may not
/// exist.
struct bound_rights {
  std::vector<service_identity> services;
  std::vector<node_identity> nodes;
  std::vector<std::string> roles;
  std::vector<std::string> policies;
  std::vector<templated_policy> templates = {};
  friend bool operator==(const bound_rights&, const bound_rights&) = default;
};

/// The rights from all rules that select the login. Node identities are for
/// this datacenter.
result<bound_rights> bind(const std::vector<acl_binding_rule_ptr>& rules,
                          const acl_identity& who,
                          const std::string& datacenter,
                          pattern_compiler compile);

/// Whether the text has 1 to `most` letters, digits, '-' and '_'.
bool is_acl_name(std::string_view text, std::size_t most);
inline constexpr std::size_t acl_policy_name_max = 128;
inline constexpr std::size_t acl_role_name_max = 256;
inline constexpr std::size_t acl_auth_method_name_max = 128;
/// Whether a service or node identity may have this name: lower-case letters,
/// digits, '-' and '_', with a letter or digit at both ends.
bool is_identity_name(std::string_view text);

} // namespace praetor::model
