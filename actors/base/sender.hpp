#pragma once

// Lets callbacks of probes, programs and sockets send messages to an actor,
// which may have ended before they are called.

#include <caf/actor_cast.hpp>
#include <caf/actor_control_block.hpp>
#include <caf/message.hpp>
#include <caf/message_id.hpp>

#include <utility>

namespace praetor::actors {

/// Returns a function that sends its arguments to the actor as one message, if
/// the actor still lives. Any thread may call it.
template <class Self>
auto sender_to(const Self& self) {
  return [me = caf::actor_cast<caf::weak_actor_ptr>(self)](auto... what) {
    if (auto alive = caf::actor_cast<caf::strong_actor_ptr>(me))
      alive->enqueue(nullptr, caf::make_message_id(),
                     caf::make_message(std::move(what)...), nullptr);
  };
}

} // namespace praetor::actors
