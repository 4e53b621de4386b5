#pragma once

// The policies that every cluster has, and the changes that need the marker
// `by_later_rules`.

#include "protocol/model/acl/acl.hpp"

namespace praetor::model {

struct acl_change;

/// Only enrolled clusters have this policy. Others may replicate their policies
/// to Consul or to an older datacenter, which would reject its name.
inline constexpr const char* viewer_policy_id =
    "00000000-0000-0000-0000-0000000000f0";

/// The built-in policy of this id as it is made, or nothing.
std::optional<acl_policy> builtin_policy(std::string_view id);

/// What is wrong with the name of a policy, by the rules of today: one slash
/// may divide it. Empty: nothing.
std::string policy_name_fault(const acl_policy& of);

/// The command that creates a policy or replaces it.
acl_policy_put put_policy(acl_policy made, bool must_exist);

/// The command that does the same with a binding rule for this type of auth
/// method.
acl_binding_rule_put put_rule(acl_binding_rule made, const std::string& type,
                              bool must_exist);

} // namespace praetor::model
