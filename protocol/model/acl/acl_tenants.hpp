#pragma once

// The `namespace` and `partition` blocks in policies that come from Consul.
// Enterprise applies them and the community edition ignores them, so here they
// can restrict access, but never grant it.

#include "protocol/hcl/hcl.hpp"
#include "protocol/model/acl/authorizer.hpp"

namespace praetor::model {

/// The bodies of the blocks that match the default partition and namespace.
std::vector<std::vector<hcl_item>>
default_tenant_blocks(const std::vector<hcl_item>& policy);

/// Adds the block's deny rules, and its rules that narrow a prefix of `rules`.
/// An invalid block denies everything.
void add_restrictions(acl_rules& rules, const result<acl_rules>& block);

/// Stands in for rules that cannot be read, which may have contained a denial.
acl_rules deny_everything();

} // namespace praetor::model
