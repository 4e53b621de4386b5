#pragma once

// A rollback restores an archive into Consul. Consul cannot make a restore
// conditional, and checks the token before it reads the body. The restore of a
// stalled, deposed leader can therefore take effect at any later time, and
// would then erase acknowledged writes. So each restore is recorded in the log
// before it is sent, and leaves a marker in Consul. No further restore starts,
// and Consul does not become the home, until that marker has been seen.

#include "actors/migration/mover/replica.hpp"
#include "actors/migration/mover/rescue.hpp"

namespace praetor::actors {

/// Takes the record from `rolling_back` to `coexisting`. After a failure, the
/// local state is complete and can remain the home.
status run_rollback(mover_round& round, consul_replica& replica);

/// What clients have written directly to Consul since the cut-over.
lost_data list_direct_writes(const mover_round& round,
                             const storage::consul_state& consul);
/// A sentence that names those writes; empty if there are none.
std::string describe_direct_writes(const mover_round& round,
                                   const storage::consul_state& consul);

} // namespace praetor::actors
