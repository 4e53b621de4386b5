#pragma once

// The ACL records that belong to an enrolled host.

#include "protocol/model/enrollment/records.hpp"
#include "storage/state/acl/acl_table.hpp"

namespace praetor::storage {

/// Creates those that are missing. An error may leave some of them created.
status create_host_tokens(acl_table& acl, modify_index at,
                          const model::host_record& host);
void delete_host_tokens(acl_table& acl, modify_index at,
                        const model::host_record& host);

} // namespace praetor::storage
