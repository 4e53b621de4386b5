#pragma once

// The built-in policy templates, which tokens, roles and binding rules link to.

#include "protocol/base/result.hpp"
#include "protocol/model/acl/acl.hpp"

#include <span>

namespace praetor::model {

inline constexpr const char* service_template = "builtin/service";
inline constexpr const char* node_template = "builtin/node";

struct policy_template {
  std::string_view name;
  std::string_view id;
  std::string_view description;
  std::string_view rules;

  /// Whether the rules contain the variable `name`.
  bool has_variable() const;
};

/// Sorted by name.
std::span<const policy_template> policy_templates();
/// Null if no template has this name.
const policy_template* find_policy_template(std::string_view name);

/// The value of the variable `name`, or an empty string.
std::string variable_of(const templated_policy& link);

/// The rules that a link grants. Fails for an unknown template and for a
/// missing or invalid variable, so a stored link can never inject rules.
result<std::string> render_template(const templated_policy& link);

/// Validates new links, sets their IDs and removes duplicates.
status normalize_templates(std::vector<templated_policy>& links);

} // namespace praetor::model
