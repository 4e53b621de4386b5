#pragma once

// The way of a message into an actor's mailbox, and from there to its handler.
// For each message, CAF's own way also looks after streams, priorities and
// timeouts, which takes more instructions than most of our handlers do. These
// functions take the short way, and leave to CAF what needs the long one.

#include <caf/scheduled_actor.hpp>

namespace praetor::actors::io {

/// As `scheduled_actor::enqueue`. Any thread; `is_near` if no other looks into
/// the mailbox while the actor waits.
void put_in_mailbox(caf::scheduled_actor& self, caf::mailbox_element_ptr what,
                    caf::execution_unit* unit, bool is_near);

/// As `scheduled_actor::resume`.
caf::resumable::resume_result handle_mailbox(caf::scheduled_actor& self,
                                             caf::execution_unit* unit,
                                             std::size_t messages_max);

} // namespace praetor::actors::io
