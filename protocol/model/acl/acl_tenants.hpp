#pragma once

// The `namespace` and `partition` blocks in policies that come from Consul.
// Enterprise applies them and the community edition ignores them, so here they
// can restrict access, but never grant it.

#include "protocol/hcl/hcl.hpp"
#include "protocol/model/acl/authorizer.hpp"

namespace praetor::model {

/// The rules as the community edition reads them. Not for authorization.
result<acl_rules> parse_rules_without_tenants(std::string_view text);

/// The bodies of the blocks that match the default partition and namespace.
std::vector<std::vector<hcl_item>>
default_tenant_blocks(const std::vector<hcl_item>& policy);

/// Adds the block's deny rules. Its rules that narrow a prefix of `rules` also
/// deny, since any other level could override a denial in another policy.
void add_restrictions(acl_rules& rules, const result<acl_rules>& block);

/// Whether an invalid block was added to these rules, or to any merged into
/// them. Their token must be denied everything. This is not a parse error,
/// because log entries with such policies must still apply.
bool has_invalid_block(const acl_rules& rules);

/// Stands in for rules that cannot be read, which may have contained a denial.
acl_rules deny_everything();

} // namespace praetor::model
