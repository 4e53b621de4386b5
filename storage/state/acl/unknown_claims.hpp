#pragma once

#include "protocol/model/acl/acl_binding.hpp"
#include "storage/state/acl/acl_table.hpp"

namespace praetor::storage {

struct login_scope {
  /// Where the token will be valid. The first is the datacenter of the login.
  std::vector<std::string> datacenters;
  bool allows_by_default = false;
  model::pattern_compiler compile = nullptr;
};

/// Omits the rules that would need an unknown claim to match, if none of them
/// could take a permission away and the others grant something. Otherwise
/// returns all rules, for which `model::bind` names the claim.
std::vector<model::acl_binding_rule_ptr> without_undecided_rules(
    const acl_table& table, std::vector<model::acl_binding_rule_ptr> rules,
    const model::acl_identity& identity, const login_scope& scope);

} // namespace praetor::storage
