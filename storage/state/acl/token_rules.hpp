#pragma once

// Collects the rules of a token from its policies, roles, identities and
// templates.

#include "protocol/model/acl/acl_explain.hpp"
#include "storage/state/acl/acl_access.hpp"

namespace praetor::storage {

/// Also adds each source to `explainer`, if there is one.
token_rules rules_of(const acl_table& table, const model::acl_token& token,
                     const std::string& datacenter,
                     model::access_explainer* explainer = nullptr);

} // namespace praetor::storage
