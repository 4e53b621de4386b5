#pragma once

// A whole snapshot may exceed the storage quota, so that every backup stays
// restorable. Only memory limits it.

#include "actors/messages/shared_state.hpp"

namespace praetor::actors {

/// Fails once a large state that is being decoded has nearly used up the
/// memory.
status check_decoding_memory(const storage::state& partial);

/// Each server must hold its current state, the restored one and the archive.
status check_restore_memory(const shared_state& server,
                            std::uint64_t state_bytes,
                            std::uint64_t archive_bytes);

} // namespace praetor::actors
