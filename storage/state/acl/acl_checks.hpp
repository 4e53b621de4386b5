#pragma once

// Checks of ACL changes before they are proposed. Unlike those in
// acl_apply.cpp, they may differ between releases.

#include "storage/state/acl/acl_table.hpp"

namespace praetor::storage {

status check_acl_change(const model::acl_change& change,
                        const acl_table& table);

} // namespace praetor::storage
