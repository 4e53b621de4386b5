#pragma once

// Decides which messages may use the reserve of a link's full queue.

#include "actors/messages/remote_interfaces.hpp"

namespace praetor::actors::io {

/// Renewals have a reserve in the queue, so that large writes cost no locks.
inline bool renews_session(const caf::type_erased_tuple& message) {
  if (message.match_elements<caf::atom_value, remote_request>())
    return policy_of(message.get_as<remote_request>(1))
        .has(http::trait::renewal);
  return !message.empty() && message.match_element<caf::atom_value>(0) &&
         message.get_as<caf::atom_value>(0) == at::renew::value;
}

} // namespace praetor::actors::io
