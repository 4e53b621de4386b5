#pragma once

// Reads ACLs through Consul's HTTP API. Tokens change too often to take a
// snapshot each time, and Consul 1.8.7 omits auth methods from its snapshots.

#include "actors/migration/mover/round.hpp"
#include "storage/consul/skipped_acls.hpp"

namespace praetor::actors {

/// Makes `table` equal to Consul's ACLs. It fetches only changed records. It
/// omits those that it cannot use, and returns them.
result<storage::skipped_acls> read_consul_acls(const mover_round& round,
                                               storage::acl_table& table);

/// Updates only the auth methods and their binding rules.
status read_consul_auth_methods(const mover_round& round,
                                storage::acl_table& table,
                                storage::skipped_acls& skipped);

} // namespace praetor::actors
