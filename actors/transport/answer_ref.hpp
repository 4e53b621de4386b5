#pragma once

// The handle by which replies return to a peer of `link`.

#include "actors/messages/remote.hpp"

#include <caf/actor_control_block.hpp>

namespace praetor::actors::io {

/// Shorter bodies take about as much memory as the record of a queued reply.
inline constexpr std::size_t queued_body_bytes_min = 2U << 10;

/// Whether the reply to this sender of a request must have its body in
/// `remote_reply::queued_body`. False for local actors and for other carriers,
/// which ignore that field. Any thread.
bool queues_body(const caf::strong_actor_ptr& requester,
                 const remote_reply& head, std::size_t body_bytes);

} // namespace praetor::actors::io
