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

/// Other replies have a reserve in the queue, so that one client's large reads
/// cannot cost another the outcome of its write.
inline bool is_large_reply(const caf::type_erased_tuple& message) {
  constexpr std::size_t small_body_bytes_max = 128U << 10;
  return message.match_elements<remote_reply>() &&
         message.get_as<remote_reply>(0).body.size() > small_body_bytes_max;
}

} // namespace praetor::actors::io
