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

/// The backup's ACLs, with the tokens of exactly the running cluster's hosts.
acl_table acl_with_current_hosts(const state& backup, const state& running);

/// The IDs of all enrolled hosts' tokens and policies.
std::vector<std::string> host_acl_ids(const state& current);

/// Rejects a request that would lock a host or its local administrator out.
status check_host_tokens_remain(const state& current,
                                const model::acl_change& change);

} // namespace praetor::storage
