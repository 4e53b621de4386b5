#pragma once

// The ACL records that belong to an enrolled host.

#include "protocol/model/enrollment/records.hpp"
#include "storage/state/store.hpp"

namespace praetor::storage {

/// Creates those that are missing. An error may leave some of them created.
status create_host_tokens(acl_table& acl, modify_index at,
                          const model::host_record& host);
void delete_host_tokens(acl_table& acl, modify_index at,
                        const model::host_record& host);

/// Rejects a request that would lock a host or its local administrator out.
status check_host_tokens_remain(const state& current,
                                const model::acl_change& change);

} // namespace praetor::storage
