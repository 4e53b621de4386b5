#pragma once

// The built-in policy templates, and the links of tokens, roles and binding
// rules to built-in and custom templates (acl_custom_template.hpp).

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

/// Whether this is one of the built-in templates that Consul lacks.
bool is_program_template(std::string_view name);

/// Whether this name is outside "builtin/".
bool is_custom_template(std::string_view name);

/// A custom template is stored as a policy whose name has this prefix, so that
/// it shares the snapshots, history and replication of policies. The name of an
/// ordinary policy cannot have a colon.
inline constexpr std::string_view template_record_prefix = "template:";
bool is_template_record(const acl_policy& record);
std::string template_record_name(std::string_view template_name);
std::string template_name_of(const acl_policy& record);

/// All variables by lower-case name.
using variable_map = std::map<std::string, std::string>;
variable_map all_variables(const std::optional<template_variables>& variables);
/// The stored form of the variables: the value of `name`, then the others.
std::string
packed_variables(const std::optional<template_variables>& variables);
template_variables unpacked_variables(std::string_view packed);
/// For example "app (env=prod, name=web)".
std::string link_label(const templated_policy& link);

/// The rules that a link to a built-in template grants. Fails for an unknown
/// template and for a missing or invalid variable, so a stored link can never
/// inject rules.
result<std::string> render_template(const templated_policy& link);

/// Removes duplicates. Validates the links to built-in templates, and sets
/// their IDs.
status normalize_templates(std::vector<templated_policy>& links);

} // namespace praetor::model
