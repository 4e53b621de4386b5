#pragma once

// Messages from a socket's callback to an actor. `caf::anon_send` would take
// two allocations: one for the values, and one for the place in the mailbox.

#include <caf/abstract_actor.hpp>
#include <caf/actor_cast.hpp>
#include <caf/mailbox_element.hpp>

namespace praetor::actors::io {

template <class Handle, class... Ts>
void tell(const Handle& whom, Ts&&... what) {
  caf::actor_cast<caf::abstract_actor*>(whom)->enqueue(
      caf::make_mailbox_element(nullptr, caf::make_message_id(), {},
                                std::forward<Ts>(what)...),
      nullptr);
}

} // namespace praetor::actors::io
