#pragma once

// Converts an ACL record of the primary datacenter, as its API returns it, into
// the commands that store it in a secondary.

#include "storage/state/acl/acl_table.hpp"

namespace praetor::actors {

using acl_changes = std::vector<model::acl_change>;

result<acl_changes> copy_acl_policy(const storage::acl_table& ours,
                                    const std::string& body);
result<acl_changes> copy_acl_role(const storage::acl_table& ours,
                                  const std::string& body);
result<acl_changes> copy_acl_token(const storage::acl_table& ours,
                                   const std::string& body,
                                   const std::string& datacenter);

} // namespace praetor::actors
