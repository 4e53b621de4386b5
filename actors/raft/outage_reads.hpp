#pragma once

#include "actors/messages/interfaces.hpp"

namespace praetor::actors {

/// Like `read_mode::lease`, but fails with `errc::no_leader` as soon as there
/// has been no leader for `replica_grace` and this server can serve stale
/// reads. It is only for the local `leader_client`, and not part of the wire
/// format.
inline constexpr read_mode lease_unless_outage{2};

} // namespace praetor::actors
